import {nobodyThere} from '../../bootstrap/checks/lost-node-checks.ts';
import {nodeOf, serves} from '../../bootstrap/survey/membership.ts';
import {namedBy} from '../../cluster/analysis/nodes/match-nodes.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import {machineMistake} from '../../config/address.ts';
import type {HostConfiguration} from '../../config/configuration.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {untilAborted} from '../../scheduling/timer.ts';
import {knownHostsName} from '../../ssh/host-keys/known-hosts.ts';
import {removeKnownHost} from '../../ssh/host-keys/known-hosts-files.ts';
import {answerMs} from '../../watch/settled.ts';
import {draftEdit, type FileEdits} from './draft-edit.ts';
import {type ChangeProgram, presentConfiguration} from './prepare-change.ts';

/** If nobody answers at the address of a lost node's VM, asks for that of the new VM. The file gets it once pgaf has logged in there. */
export async function findNewVm(
  node: string,
  preparing: PreparationContext,
  program: ChangeProgram,
): Promise<Outcome<undefined>> {
  const present = await presentConfiguration(preparing, program);
  if (!present.ok) return present;
  const {collector, signal, warn} = preparing;
  const withNodes = present.value.hosts.filter(each => each.node !== undefined);
  const [host, other] = namedBy(node, withNodes, each => [each.node?.container ?? '']);
  // A recovery comes first for the monitor's VM, and needs its old address.
  if (host === undefined || other !== undefined || host.monitor !== undefined) return good(undefined);
  const link = () => collector.host(host.name)?.link();
  await collector.settled(answerMs, () => link() !== undefined);
  const {cluster, monitor} = collector.snapshot();
  if (cluster.readOnly || serves(nodeOf(current(monitor), host.node?.container ?? ''))) return good(undefined);

  // A connection to a VM that was just lost still looks open.
  const tried = await collector.host(host.name)?.run(['true'], {deadlineMs: 5000, signal});
  let problem = problemOf(link()) ?? (tried?.ok === false ? tried.problem : undefined);
  if (problem?.kind === 'host-key-changed') return replaceHostKey(host, problem, preparing);
  while (problem !== undefined && nobodyThere.includes(problem.kind) && !signal.aborted) {
    const asked = await askForAddresses(host, problem, preparing);
    if (!asked.ok) return asked;
    if (asked.value === undefined) {
      collector.retryNow(true);
      return good(undefined);
    }
    const draft = await draftEdit(asked.value, present.value.name, program);
    if (!draft.ok) return draft;
    const {file, changed, write} = draft.value;
    await untilAborted(presentConfiguration(preparing, {readAgain: async () => good(changed)}), signal);
    problem = problemOf(link());
    if (current(link()) !== undefined && !signal.aborted && write()) {
      warn(`${file} has the new address of ${host.name}`);
      return good(undefined);
    }
    void collector.follow?.(present.value);
    if (problem === undefined) return bad('configuration', `${file} has just been edited, or cannot be written`);
    if (!nobodyThere.includes(problem.kind)) return {ok: false, problem};
  }
  return good(undefined);
}

/** A new VM at the old address has another host key. The old one is removed on request, and the usual question then shows the new one. */
async function replaceHostKey(
  {name, ssh}: HostConfiguration,
  problem: Problem,
  {askText, collector, signal}: PreparationContext,
): Promise<Outcome<undefined>> {
  const question = 'Type yes to remove the old key from known_hosts.';
  const warning = 'A new VM has a new key. If you have not replaced it, somebody may intercept the connection.';
  const typed = await askText?.(`The new VM of ${name}`, problem.message, warning, question);
  if (typed?.trim().toLowerCase() !== 'yes') return {ok: false, problem};
  const removed = await removeKnownHost(ssh.knownHostsFiles, knownHostsName(ssh.address, ssh.port, ssh.hostKeyAlias));
  if (!removed.ok) return removed;
  const connection = collector.host(name);
  const before = connection?.link();
  const {promise, resolve} = Promise.withResolvers<void>();
  const unsubscribe = connection?.subscribe(() => connection.link() !== before && resolve());
  connection?.retryNow();
  await untilAborted(promise, signal).finally(unsubscribe);
  return good(undefined);
}

/** Undefined if the VM keeps its address. */
async function askForAddresses(
  {name, ssh, clusterAddress}: HostConfiguration,
  problem: Problem,
  {askText, cluster}: PreparationContext,
): Promise<Outcome<FileEdits | undefined>> {
  const others = cluster.hosts.filter(each => each.ssh.name !== ssh.name);
  async function ask(old: string, why: string, question: string): Promise<string | undefined> {
    const typed = await askText?.(`The new VM of ${name}`, why, `${question} Enter alone keeps ${old}.`);
    const address = typed?.trim() === '' ? old : typed?.trim();
    if (address === undefined || address === old) return address;
    const owner = others.find(each => [each.ssh.address, each.clusterAddress].includes(address));
    const mistake = owner === undefined ? machineMistake(address) : `that is the address of ${owner.name}`;
    return mistake === undefined ? address : ask(old, `${address}: ${mistake}.`, question);
  }
  const address = await ask(ssh.address, problem.message, 'Type the address of the new VM, for SSH.');
  if (address === ssh.address) return good(undefined);
  const isSeparate = address !== undefined && clusterAddress !== undefined && clusterAddress !== ssh.address;
  const inside = isSeparate
    ? await ask(
        clusterAddress,
        `${name} has a clusterAddress.`,
        'Type the address at which the other VMs reach the new one.',
      )
    : address;
  if (inside === undefined) return bad('cancelled', 'no address was given, so nothing was changed');
  const edits = [
    {path: ['address'], value: address},
    ...(clusterAddress === undefined ? [] : [{path: ['clusterAddress'], value: inside}]),
  ];
  return good({host: ssh.name, what: `write the new address of ${name}`, edits});
}
