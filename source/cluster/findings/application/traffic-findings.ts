import {duration} from '../../../text/duration.ts';
import {counted} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {NodeClients} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import {isOfRouter, routedClients} from '../../application/routed-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import {formatPostgresLog} from '../../fixes/exec-command.ts';
import {advice} from '../../fixes/fix.ts';
import {formatFactor} from '../../load/load-text.ts';
import {loadOf} from '../../load/node-load.ts';
import type {ClientExperience} from '../../verdict/experience.ts';
import type {CommitActivity} from '../../writes/commits.ts';

/** A shorter pause is never reported. */
const shortestPause = 15;
/** Only after this many seconds of watching does pgaf know the nights. */
const daySeconds = 86_400;
/** After this many seconds, a pause is no news any more. */
const reportedForSeconds = 3600;
/** Clients need `least` seconds to find a new primary. A pause that has begun up to `failover` seconds before its promotion belongs to that outage. */
const reconnecting = {least: 8, failover: 45, blur: 3};

/** Reports an application whose writes are rolled back. */
export function rollbackFindings(
  {node}: NodeClients,
  {rolledBack, quietSeconds = 0}: CommitActivity,
): readonly RuleFinding[] {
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

/** Reports an application that has stopped writing: its clients are still connected, or the pause is three times as long as any in a whole day. */
export function pauseFindings(evidence: Evidence, served: NodeClients, seen: ClientExperience): readonly RuleFinding[] {
  const {name, host, postgres} = served.node;
  const {serverTime = 0, startedAt = 0, openedAt = startedAt, work} = postgres ?? {};
  const {stoppedSince} = loadOf(host, evidence.now) ?? {};
  const pause = Math.max(seen.quietSeconds ?? 0, (evidence.now - (stoppedSince ?? evidence.now)) / 1000);
  const connections = connectionsOf(evidence, served);
  const isIdle = stoppedSince !== undefined && seen.commits !== undefined && connections > 0;
  const openSeconds = (serverTime - openedAt) / 1000;
  const isOutage =
    isIdle &&
    openSeconds >= reconnecting.least &&
    pause >= openSeconds - reconnecting.blur &&
    pause <= openSeconds + reconnecting.failover;
  const {since = 0, lastAt = 0, longestPauseMs = 0} = work?.writing ?? {};
  const isRare = lastAt - since >= daySeconds * 1000 && pause >= (3 * longestPauseMs) / 1000;
  if (!isOutage && !((isIdle || isRare) && pause >= shortestPause && pause < reportedForSeconds)) return [];
  return [
    {
      code: 'writes-stopped',
      kind: 'unusual-pause',
      node: name,
      ...(isIdle ? obstructs('writes', isOutage ? 'failing' : 'idle', {seconds: pause}) : {severity: 'warning'}),
      title: `the application has written nothing for ${duration(pause)}, although ${name} accepts writes`,
      evidence: [
        connections === 0 ? 'no client is connected' : `its clients have ${counted(connections, 'open connection')}`,
        ...(seen.commits === undefined ? [] : [`commits: usually ${formatFactor(seen.commits.usual)} a second`]),
      ],
      remedy: `If nobody has stopped it on purpose, read the log of the application. ${connections === 0 ? 'Check its network' : 'If it hangs on dead connections, restart it, and give it TCP keepalives: :connect. A switchover does not help'}`,
    },
  ];
}

/** The connections over which clients can write. A pool keeps its own to the server open after its last client has left. */
function connectionsOf({snapshot, now}: Evidence, {node, clients: {sessions = [], pools = []}}: NodeClients): number {
  const {usualRoles = []} = loadOf(node.host, now) ?? {};
  const direct = sessions.filter(
    ({role, address, isTunnel}) =>
      usualRoles.includes(role) && !isTunnel && !pools.includes(address) && !isOfRouter(snapshot, address),
  );
  const routed = routedClients(snapshot).filter(({port}) =>
    snapshot.hosts.every(({router}) => router?.readPort !== port),
  );
  return [...direct, ...routed].reduce((sum, {count}) => sum + count, 0);
}
