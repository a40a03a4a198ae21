import {duration} from '../../../text/duration.ts';
import type {NodeClients} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {formatPostgresLog} from '../../fixes/exec-command.ts';
import {advice} from '../../fixes/fix.ts';
import type {CommitActivity} from '../../writes/commits.ts';

/** A pause is unusual if it lasts this many seconds, and three times as long as every pause before it. */
const shortestPause = 15;
/** For how many seconds pgaf has to have watched the application write. Only after a whole day does it know the nights. */
const watchedFor = {note: 900, warning: 86_400};
/** After this many seconds, a pause is no news any more. */
const reportedForSeconds = 3600;

/** Reports an application that has stopped writing, or whose writes are rolled back. Both need a pgaf that keeps watching. */
export function trafficFindings(served: NodeClients, commits: CommitActivity): readonly RuleFinding[] {
  return [...rollbackFindings(served, commits), ...pauseFindings(served, commits)];
}

function rollbackFindings({node}: NodeClients, {rolledBack, quietSeconds = 0}: CommitActivity): readonly RuleFinding[] {
  const [before = 0, lately = 0] = node.postgres?.work?.rollbackShares ?? [];
  // The IDs alone would count savepoints, and the statistics alone would count transactions that only read.
  if (rolledBack.fraction <= 0.5 || Math.min(before, lately) <= 0.5 || quietSeconds > 5) return [];
  return [
    {
      code: 'rollbacks',
      node: node.name,
      ...obstructs('writes', 'partial', {countsIf: 'rollbacks'}),
      title: `most writes on ${node.name} are rolled back`,
      evidence: [`${node.name} itself: ${Math.round(rolledBack.fraction * 100)} % of the last transactions that wrote`],
      remedy: advice`The cause is not known. If the log of the application has no error, read that of PostgreSQL: ${formatPostgresLog(node)}`,
    },
  ];
}

function pauseFindings(
  {node, clients: {sessions = []}}: NodeClients,
  {quietSeconds = 0}: CommitActivity,
): readonly RuleFinding[] {
  const writing = node.postgres?.work?.writing;
  if (writing === undefined) return [];
  const [seconds, longest] = [(writing.lastAt - writing.since) / 1000, writing.longestPauseMs / 1000];
  const isUnusual = quietSeconds >= Math.max(shortestPause, 3 * longest) && quietSeconds < reportedForSeconds;
  if (!isUnusual || seconds < watchedFor.note) return [];
  const connected = sessions.reduce((sum, {count}) => sum + count, 0);
  return [
    {
      code: 'writes-stopped',
      kind: 'unusual-pause',
      node: node.name,
      severity: seconds < watchedFor.warning ? 'info' : 'warning',
      title: `the application has written nothing for ${duration(quietSeconds)}, although ${node.name} accepts writes`,
      evidence: [
        `in the ${duration(seconds)} before, it never paused for more than ${duration(Math.max(1, longest))}`,
        connected === 0 ? 'no client is connected' : `sessions of clients: ${connected}`,
      ],
      remedy: `If nobody has stopped it on purpose, read the log of the application${connected === 0 ? ', and check its network' : '. :sessions shows what its sessions do'}`,
    },
  ];
}
