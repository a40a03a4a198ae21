import {current} from '../cluster/sample.ts';
import {ruleText} from '../cluster/setup/access-rules.ts';
import {rulesOpenToNetwork, rulesOpenToRouters} from '../cluster/setup/open-rules.ts';
import type {HostSnapshot} from '../cluster/snapshot.ts';
import {fewNames} from '../text/words.ts';

/** Warns of the rules that would let every client of a router on the application's machine in without a password. pgaf does not know that address. */
export function openRuleNotes(hosts: readonly HostSnapshot[]): readonly string[] {
  const nodes = hosts.flatMap(({node, nodeSetup}) =>
    node === undefined ? [] : [{name: node.container, rules: current(nodeSetup)?.server?.access}],
  );
  const open = nodes.flatMap(({name, rules = []}) => rulesOpenToNetwork(rules).map(rule => ({name, rule})));
  const unread = nodes.filter(({rules}) => rules === undefined).map(({name}) => name);
  return [
    ...(open.length === 0
      ? []
      : [
          'Warning: pg_hba.conf lets these addresses in without a password:',
          ...[...Map.groupBy(open, ({rule}) => ruleText(rule))].map(
            ([text, same]) => `  ${fewNames([...new Set(same.map(({name}) => name))])}: ${text}`,
          ),
          "If the application's machine has one of them, every client of the router gets in that way.",
          'Then write scram-sha-256 as the method of that line, and reload the node, before you start the router.',
        ]),
    ...(unread.length === 0
      ? []
      : [
          `pgaf could not read pg_hba.conf of ${fewNames(unread)}. Check that no line there has \`trust\` for the application's machine.`,
        ]),
  ];
}

/** Warns of a rule that lets the clients of a tunnel in without a password. They arrive on the loopback interface of the node. */
export function loopbackNotes(hosts: readonly HostSnapshot[]): readonly string[] {
  const source = {addresses: ['127.0.0.1'], names: ['localhost'], hasNoOtherName: true};
  const open = hosts
    .flatMap(({name: host, nodeSetup}) =>
      rulesOpenToRouters(current(nodeSetup)?.server?.access ?? [], [{host, source}]),
    )
    .find(({isCertain}) => isCertain);
  return open === undefined
    ? []
    : [`Warning: every account of this machine gets in without a password, by \`${ruleText(open.rule)}\`.`];
}
