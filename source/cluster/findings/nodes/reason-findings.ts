import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {reasonIn, somePrimary} from '../../analysis/nodes/log-reasons.ts';
import {restartLoop} from '../../analysis/nodes/restart-loop.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {errorsOf} from '../../causes/node-errors.ts';
import {startFailureAmong} from '../../causes/start-failure.ts';
import type {ExplainedCode} from '../../codes/explained-code.ts';
import type {FindingCode} from '../../codes/finding-code.ts';
import {containerWord} from '../../fixes/exec-command.ts';
import type {Fix} from '../../fixes/fix.ts';
import {advice, asConditional, fixAction} from '../../fixes/fix.ts';
import {formatPsqlExample} from '../../fixes/psql-command.ts';
import {disableLine, formatFilePosition} from '../../setup/flaw.ts';
import {serverOf} from '../../setup/flaws.ts';
import {reportLine} from '../../verdict/node-facts.ts';
import {stoppedFix} from '../hosts/container-findings.ts';

/** No setting makes a server with these errors start. */
const ofDamagedWal =
  /according to history file|could not locate (?:a valid|required) checkpoint|WAL contains references to invalid pages/;

/** Reports why a node does not start or follow, as far as its log says it. */
export function reasonFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  return evidence.nodes.flatMap((node): readonly RuleFinding[] => {
    if (node.copyError !== undefined) return [failedCopy(node, node.copyError)];
    const errors = errorsOf(evidence, node);
    if (errors === undefined) return [];
    const situation = situations.find(({group}) => group.nodes.some(({name}) => name === node.name));
    const primary = situation?.group.primary?.name;
    const isDown = node.problem?.kind === 'postgres-down' || node.problem?.kind === 'container-not-running';
    const [fatal, ...more] = isDown ? startFailureAmong(errors.lines) : [];
    // Errors that were logged before the fatal one are not why the server is down.
    const known = reasonIn(fatal === undefined ? errors.lines : errors.lines.slice(-1), primary === node.name);
    const failure = {kind: 'start-failure', severity: primary === node.name ? 'critical' : 'warning'} as const;
    if (known !== undefined) {
      const {reason, found, line} = known;
      return [
        {
          code: reason.code,
          node: node.name,
          // The error may be one that was repaired since.
          ...(fatal === undefined ? {kind: 'logged-reason', severity: 'warning', isGuess: true} : failure),
          title: reason.title(node.name, found),
          evidence: [`${errors.source}: ${line}`],
          remedy: reason.remedy(node, primary ?? somePrimary, found, evidence),
        },
      ];
    }
    if (fatal === undefined) return [];
    const isDamaged = primary !== undefined && primary !== node.name && ofDamagedWal.test(fatal);
    return [
      {
        code: failureCode(evidence, node),
        node: node.name,
        ...failure,
        title: `PostgreSQL of ${node.name} does not start: ${fatal.replace(/^\w+: /, '')}`,
        evidence: [`${errors.source}: ${fatal}`, ...more, ...reportLine(node)],
        remedy: isDamaged
          ? advice`Its WAL is damaged or incomplete. Copy the data of ${primary} again: ${fixAction('reclone', node.name)}`
          : advice`${correction(node, [fatal, ...more])}. ${afterCorrection(evidence, node, situation)}`,
      },
    ];
  });
}

function failedCopy(node: NodeEvidence, error: string): RuleFinding {
  const {name} = node;
  return {
    code: 'R23',
    kind: 'failed-copy',
    node: name,
    severity: 'warning',
    title: `pg_basebackup has failed on ${name}, and starts again: ${error}`,
    evidence: [`log of ${containerWord(node)}: ${error}`, ...reportLine(node)],
    remedy: 'Correct what this error names: the next copy then succeeds',
  };
}

/** PostgreSQL logs the file and the line that it refuses. Somebody may have edited the file since. */
function correction(node: NodeEvidence, logged: readonly string[]): Fix {
  const server = serverOf(node);
  const entry = logged.find(each => /\bline \d+ of configuration file "|\bin file ".*" line \d+/.test(each)) ?? '';
  const [file, line] = [/file "([^"]+\.conf)"/.exec(entry)?.[1], Number(/\bline (\d+)/.exec(entry)?.[1])];
  const where = `in the container ${containerWord(node)} on ${node.host?.name ?? 'its host'}, or in its volume`;
  if (file === undefined) return `Correct what this error names, ${where}`;
  const correct = `Correct ${formatFilePosition({file, line})}`;
  return server === undefined
    ? `${correct}, ${where}`
    : advice`${correct}. If it is not needed, disable it, ${asConditional(disableLine(server, {file, line}))}`;
}

function failureCode(evidence: Evidence, {container}: NodeEvidence): FindingCode {
  if (restartLoop(evidence, container, false) !== undefined) return 'R12';
  return container?.state === 'exited' ? 'R37' : 'postgres-down';
}

function afterCorrection(evidence: Evidence, node: NodeEvidence, situation: GroupSituation | undefined): Fix {
  const {host, container} = node;
  if (host === undefined || container?.state !== 'exited') return 'pg_autoctl then starts PostgreSQL automatically';
  return advice`Then: ${asConditional(stoppedFix(evidence, host, {...node, container}, situation))}`;
}

export const reasonCodes = [
  {
    code: 'R15',
    topic: 'nodes',
    symptoms: ['wrongMembers'],
    name: 'Docker keeps starting a dropped node',
    meaning:
      'Docker starts the container of a dropped node again. It then restarts again and again, or joins the cluster as a new node with its old data.',
    effect: 'Writes continue on the other nodes. There is one standby fewer.',
    whatToDo: [
      'To have it back: `:rejoin NODE`',
      'To keep it out, on its host: `docker update --restart=no CONTAINER` and `docker stop CONTAINER`',
    ],
    avoid: ['Do not let it register again with its old data. `:rejoin` checks the data first'],
  },
  {
    code: 'R28',
    topic: 'nodes',
    symptoms: ['standbyBehind'],
    name: 'the data of a standby has diverged from the primary',
    meaning:
      'The standby has WAL that the primary never had, usually because it was the primary before. It cannot follow with this data. If it was replaced without a new timeline, it may even stream, and still lack commits.',
    effect: 'Writes continue on the primary. The primary lacks the commits that only this standby has.',
    whatToDo: ['Copy the data of the primary again: `:reclone NODE`. The old data is kept if it has such commits'],
    avoid: ['Do not promote this standby'],
  },
  {
    code: 'R17',
    topic: 'starts',
    symptoms: ['nodesApart'],
    name: 'pg_hba.conf does not let a node in',
    meaning:
      'A node is refused by the PostgreSQL of another one. Usually its connection comes from another address than the one that the monitor knows, because Docker or a router changes it.',
    effect: 'Writes work as long as another standby acknowledges them. This node does not follow the primary.',
    whatToDo: [
      'Compare the address in the finding with the one in the table',
      'If Docker changes it: let the containers use the network of the host, `network_mode: host`',
      'Otherwise add a line for that address to pg_hba.conf of the node that refuses, then: `:reload NODE`',
    ],
  },
  {
    code: 'R33',
    topic: 'starts',
    symptoms: ['containerStopped'],
    name: 'the versions of the nodes do not fit',
    meaning:
      'pg_autoctl works only with a monitor of its own version, and PostgreSQL only with data of its own major version. Usually somebody has changed the image on one host.',
    effect: 'The node is down. Its data is not changed.',
    whatToDo: [
      'Compare the images on all hosts with `docker ps`. Put the old image back where it has changed',
      'A bootstrap refuses an image with another version of PostgreSQL or pg_auto_failover. To upgrade pg_auto_failover manually, change the image of the monitor first, then those of the nodes',
    ],
    avoid: ['Do not run pg_upgrade on one node: the others could not follow it'],
  },
  {
    code: 'R35',
    topic: 'starts',
    symptoms: ['nodeUnhealthy'],
    name: 'PostgreSQL runs on another port than pg_autoctl expects',
    meaning:
      'Somebody has changed the port in postgresql.conf, with ALTER SYSTEM or in the environment of the container.',
    effect: 'The node is down until both agree.',
    whatToDo: [
      'Remove the changed port from postgresql.conf and postgresql.auto.conf in PGDATA, and PGPORT from the environment',
      'Or tell pg_autoctl the new port, in its container: `pg_autoctl config set postgresql.port PORT`',
    ],
  },
  {
    code: 'R43',
    topic: 'starts',
    symptoms: ['nodesApart'],
    name: 'a node has the wrong password',
    meaning:
      'The nodes log in to each other and to the monitor with passwords. One of them was changed in one place only, or is missing.',
    effect: 'Writes work as long as another standby acknowledges them. This node does not follow the primary.',
    whatToDo: [
      'See which password a node uses, in its container: `cat ~/.pgpass`. If it is not there: `pg_autoctl config get replication.password`, and for autoctl_node `pg_autoctl config get pg_autoctl.monitor`',
      `Give it to the replication role, on the primary's host: ${formatPsqlExample('-it CONTAINER psql -d postgres', 'set synchronous_commit=local', '\\password pgautofailover_replicator')}`,
      `Give it to autoctl_node, on the monitor's host: ${formatPsqlExample('-it MONITOR psql -d postgres -p PORT', '\\password autoctl_node')}`,
      'If one node has another password than the others, correct it there, then: `:reload NODE`',
      'To change the passwords afterwards, in a cluster that pgaf created: `pgaf change-passwords`',
    ],
  },
  {
    code: 'R44',
    topic: 'starts',
    symptoms: ['nodesApart'],
    name: 'a node uses TLS, and another one does not',
    meaning: 'One side asks for an encrypted connection, and the other does not offer it.',
    effect: 'Writes work as long as another standby acknowledges them. This node does not follow the primary.',
    whatToDo: [
      'Use the same setting on the monitor and on every node. In a cluster that pgaf created: `pgaf apply`',
      'See whether the environment of a container has PGSSLMODE, on its host: `docker inspect CONTAINER`',
    ],
  },
  {
    code: 'R45',
    topic: 'starts',
    symptoms: ['containerStopped'],
    name: 'pg_autoctl does not find the address of its host',
    meaning: 'When a node is created without an address, pg_autoctl looks for one. This fails without Internet or DNS.',
    effect: 'Writes continue on the other nodes. This one cannot join.',
    whatToDo: ['Add the address of the host to the command of the container: `--hostname ADDRESS`'],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../../codes/finding-code.ts' {
  interface FindingCodes {
    reason: typeof reasonCodes;
  }
}
