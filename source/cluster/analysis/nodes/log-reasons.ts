import {typedWord} from '../../../text/quoting.ts';
import type {FindingCode} from '../../codes/finding-code.ts';
import {divergedFix} from '../../fixes/diverged-fix.ts';
import {containerWord, execCommand} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix, fixAction, fixCommand, inspectionCommand} from '../../fixes/fix.ts';
import {portOptions} from '../../fixes/psql-command.ts';
import type {Evidence, NodeEvidence} from '../evidence.ts';

/** Replaces the name of the primary in messages when no primary is known. */
export const somePrimary = 'the primary';

/** What an error in a log means, and what to do. `primary` is the name of the primary, or `somePrimary`. */
type LogReason = {
  code: FindingCode;
  pattern: RegExp;
  /** This error keeps a standby from following the primary. In the log of the primary, the same words mean something else. */
  ofStandby?: true;
  title(name: string, found: readonly (string | undefined)[]): string;
  remedy(node: NodeEvidence, primary: string, found: readonly (string | undefined)[], evidence: Evidence): Fix;
};

/** The role with which every node logs in to the monitor. */
const monitorUser = 'autoctl_node';
const replicationUser = 'pgautofailover_replicator';

/**
 * A script that sets the password of the replication role to the one that this node has stored, without showing or logging it. The commit must not
 * wait for a standby, because no standby can connect until the password is set.
 */
function passwordScript(node: NodeEvidence): string {
  const kept = `p=$(pg_autoctl config get replication.password 2>/dev/null); p=\${p:-$(sed -n "s/.*:${replicationUser}://p" ~/.pgpass)}`;
  const psql = [
    'psql',
    ...portOptions(node),
    '-d postgres -c "set synchronous_commit=local" -c "set lock_timeout=2000"',
  ].join(' ');
  return `${kept}; printf "%s\\n" "\${p:?}" "$p" | ${psql} -c "\\password ${replicationUser}"`;
}

/** Errors of pg_autoctl and PostgreSQL that name the reason why a node does not start, or does not follow. */
export const logReasons: readonly LogReason[] = [
  {
    code: 'R15',
    pattern: /This node .*has been dropped from the monitor/,
    title: name => `${name} was dropped from the monitor, and Docker starts it again and again`,
    remedy: node => {
      const stop = `docker update --restart=no ${containerWord(node)} && docker stop ${containerWord(node)}`;
      return advice`Bring it back: ${fixAction('rejoin', node.name)}. If it left for good, keep it from starting, ${asConditional(fixCommand(node.host?.name, stop))}`;
    },
  },
  {
    code: 'R16',
    pattern:
      /Failed to read configuration file|Unrecognized configuration file|Expected configuration file does not exist|node_(?:formationid_nodename|nodehost_nodeport)_key/,
    title: name => `pg_autoctl of ${name} has lost its configuration, which was not on a volume`,
    // A primary that was not replaced may be the only node with the newest commits.
    remedy: ({name}, primary) =>
      [name, somePrimary].includes(primary)
        ? `Do not drop ${name}, and do not delete its data: it may have commits that no other node has. Restore its home directory from a backup`
        : advice`Create it again as a copy of ${primary}: ${fixAction('reclone', name)}`,
  },
  {
    code: 'R17',
    pattern: /no pg_hba\.conf entry for .*?host "([^"]*)"(?:, user "([^"]*)")?/,
    title: (name, [address]) => `${name} is refused: pg_hba.conf has no line for ${address ?? 'its address'}`,
    remedy: ({name, row}, primary, [, user]) =>
      advice`Add a line for this address to pg_hba.conf of ${user === monitorUser ? 'the monitor, then in its container: pg_autoctl reload' : advice`${primary}, then: ${asConditional(fixAction('reload', primary))}`}. If the refused address is not ${row?.host ?? `that of ${name}`}, Docker changes addresses: use \`network_mode: host\` for the containers`,
  },
  {
    code: 'R25',
    pattern: /requested WAL segment \S+ has already been removed/,
    ofStandby: true,
    title: name => `${name} needs WAL that the primary no longer has`,
    remedy: ({name}, primary) => advice`Copy the data of ${primary} again: ${fixAction('reclone', name)}`,
  },
  {
    code: 'R28',
    pattern:
      /is not (?:a child of|in) this server's history|does not contain minimum recovery point|is behind recovery timeline|forked off current database system/,
    ofStandby: true,
    title: name => `the data of ${name} has diverged from the primary`,
    remedy: (node, primary, _found, evidence) => divergedFix(evidence, node, primary),
  },
  {
    code: 'R31',
    pattern: /Unknown PostgreSQL system identifier|database system identifier differs/,
    title: name => `the data of ${name} belongs to another cluster`,
    remedy: wrongDataFix,
  },
  {
    code: 'R33',
    pattern:
      /requires monitor extension version|library version differs from|database files are incompatible with server|initialized by PostgreSQL version/,
    title: name => `the version of ${name} does not fit its data or the monitor`,
    remedy: node =>
      `Compare the images on all hosts: docker ps. If PostgreSQL of ${node.name} has another major version than its data, put the old image back. Otherwise change the image of the monitor first, then those of the nodes`,
  },
  {
    code: 'R35',
    pattern: /expected to run on port (\d+), found to be running on port (\d+)/,
    title: (name, [expected, found]) => `PostgreSQL of ${name} uses port ${found}, and pg_autoctl expects ${expected}`,
    remedy: () =>
      'Remove the changed port from postgresql.conf, postgresql.auto.conf and the environment of its container',
  },
  {
    code: 'R43',
    pattern: /password authentication failed for user "([^"]*)"|no password supplied/,
    title: (name, [user]) => `${name} is refused: wrong password${user === undefined ? '' : ` of ${user}`}`,
    remedy: (_node, primary, [user], {nodes}) => {
      const server = nodes.find(({name}) => name === primary);
      if (user !== replicationUser || server === undefined)
        return 'Give the role the password that the nodes use. :explain R43 shows how';
      const command = fixCommand(server.host?.name, `${execCommand(server)} sh -c '${passwordScript(server)}'`);
      return advice`Give the role the password that the nodes use, ${asConditional(command)}. If it is still refused after that: :explain R43`;
    },
  },
  {
    code: 'R44',
    pattern: /server does not support SSL, but SSL was required|SSL (?:connection|is) (?:is )?required/,
    title: name => `${name} is refused: one side requires TLS, and the other does not offer it`,
    remedy: () => 'Use the same TLS setting on the monitor and on every node. :explain R44 shows how',
  },
  {
    code: 'R45',
    pattern: /auto-detect the hostname|discover this machine hostname|find IP address for hostname/,
    title: name => `pg_autoctl of ${name} does not find the address of its host`,
    remedy: node => `Add --hostname ${typedWord(node.host?.address ?? 'ADDRESS')} to the command of its container`,
  },
];

/** Finds the newest error that matches a known reason, and returns the error with that reason. */
export function reasonIn(
  errors: readonly string[],
  isPrimary: boolean,
): {reason: LogReason; line: string; found: readonly (string | undefined)[]} | undefined {
  for (const line of errors.toReversed()) {
    for (const reason of logReasons) {
      if (isPrimary && reason.ofStandby === true) continue;
      const match = reason.pattern.exec(line);
      if (match !== null) return {reason, line, found: match.slice(1)};
    }
  }
  return undefined;
}

export function wrongDataFix(node: NodeEvidence): Fix {
  return advice`See which volume its container uses, ${inspectionCommand(node.host?.name, `docker inspect ${containerWord(node)}`)}. If it is the wrong one, correct the Compose file. Delete no data before you know to which cluster it belongs`;
}
