import {duration} from '../../../text/duration.ts';
import {counted} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {formatLoggedMessage, type NodeClients, recentMessages} from '../../application/node-clients.ts';
import type {Obstacle} from '../../application/obstacle.ts';
import {withOwnAddress} from '../../application/routed-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import type {FindingKind} from '../../codes/finding-kind.ts';
import {advice, asConditional, type Fix, fixAction, pgafCommand} from '../../fixes/fix.ts';
import {isIdle} from '../../load/load-readings.ts';
import {clientName} from '../../load/statement-loads.ts';
import {poolQueueOf} from '../../readings/containers/router-reading.ts';
import {current} from '../../sample.ts';
import {cancelFix, lockQueueOf} from '../../sessions/lock-queue.ts';
import {formatClient, protectionReason} from '../../sessions/session.ts';
import type {Snapshot} from '../../snapshot.ts';
import type {ClientExperience} from '../../verdict/experience.ts';
import {firstHarmful} from '../../verdict/harm.ts';

/** Clients that fail or wait. */
type Struggle = {
  words: string;
  evidence: readonly string[];
  remedy: Fix;
  obstacle: Obstacle;
  kind?: FindingKind;
  lockHolder?: number;
};

/** Clients also wait in a healthy application, but not for this many seconds. */
const longWaitSeconds = 10;
/** A working router never has this many connections that it has not accepted. */
const stuckConnections = 5;

const failingWrites: Obstacle = {to: 'writes', sign: 'failing'};
const suspected: Obstacle = {...failingWrites, countsIf: 'missed', assumed: 'all'};

/** Work that usually succeeds has stopped succeeding, while its clients fail or wait, on whichever node. */
export function outcomeFindings(
  primary: NodeClients,
  standbys: readonly NodeClients[],
  seen: ClientExperience,
  {snapshot, now}: Evidence,
): readonly RuleFinding[] {
  const struggle = firstHarmful(
    [
      ...standbys.flatMap(failing),
      ...waiting(primary, {snapshot, now}),
      ...queued(snapshot, now),
      ...refused(primary),
      ...unanswered(snapshot),
    ],
    seen,
  );
  if (struggle === undefined) return [];
  const {words, obstacle, ...found} = struggle;
  return [
    {
      ...found,
      code: 'writes-stopped',
      node: primary.node.name,
      severity: 'warning',
      obstacle: {...obstacle, partialTitle: `some writes fail: ${words}`},
      title: `nothing commits: ${words}`,
    },
  ];
}

/** The errors of the primary have their own findings. A driver that looks for the primary fails only a few times. */
function failing(standby: NodeClients): readonly Struggle[] {
  const {name, postgres} = standby.node;
  const refusal = recentMessages(standby, 'read-only', 6).find(({lastMinute}) => lastMinute >= 20);
  if (refusal === undefined || postgres?.inRecovery !== true) return [];
  const {role} = refusal.client ?? {};
  const session = standby.clients.sessions?.find(each => (role ?? each.role) === each.role);
  return [
    {
      obstacle: failingWrites,
      words: `${session === undefined ? (role ?? 'a client') : formatClient(session)} writes to the standby ${name}`,
      evidence: [formatLoggedMessage(standby, refusal)],
      remedy: advice`Give that client the address for writes: :connect. If it knows only ${name}, this helps at once: ${asConditional(fixAction('promote', name))}`,
    },
  ];
}

/** Waits for a lock of any kind. Without a usual rate, one waiting client may be all that this database ever does. */
function waiting({node}: NodeClients, moment: Pick<Evidence, 'snapshot' | 'now'>): readonly Struggle[] {
  return (node.postgres?.activity?.busyGroups ?? []).flatMap((group): readonly Struggle[] | Struggle => {
    const {holder, count, seconds, kind, event = 'a lock'} = group;
    if (holder === undefined || kind !== 'client' || seconds < longWaitSeconds || holder.isCommitting) return [];
    const end = fixAction('terminate', node.name, {value: holder.pid});
    return {
      obstacle: {
        ...failingWrites,
        countsIf: 'missed',
        seconds,
        heldSeconds: holder.transactionSeconds,
        ...(count > 1 && {assumed: 'all'}),
      },
      lockHolder: holder.pid,
      words: `${clientName(group)} waits for a lock of ${isIdle(holder) ? 'an idle' : 'a'} session of ${clientName(holder)}`,
      evidence: [
        `session ${holder.pid} of ${formatClient(withOwnAddress(moment, holder, seconds))} has held up ${counted(count, 'session')} for ${duration(seconds)} (${event})`,
      ],
      remedy:
        cancelFix(node.name, lockQueueOf(node.postgres, holder.pid)) ??
        (protectionReason(holder.kind) !== undefined
          ? 'Wait for that session, or stop its program'
          : isIdle(holder)
            ? advice`End session ${holder.pid}, which releases its locks: ${end}`
            : advice`Wait for its statement. If that may be rolled back: ${asConditional(end)}`),
    };
  });
}

/** An exhausted sequence alone stops only some writes. */
function refused(primary: NodeClients): readonly Struggle[] {
  return recentMessages(primary, 'sequence', 6).map(message => ({
    obstacle: suspected,
    words: 'inserts fail',
    evidence: [formatLoggedMessage(primary, message)],
    remedy: 'Change the sequence and its column to bigint. :explain sequence-runs-out shows how',
  }));
}

function queued({hosts}: Snapshot, now: number): readonly Struggle[] {
  const queue = poolQueueOf(
    hosts.map(({routing}) => routing),
    now,
  );
  if (queue.clients === 0 || queue.seconds < longWaitSeconds) return [];
  return [
    {
      kind: 'stalled-pool',
      obstacle: suspected,
      words: 'clients wait for a connection',
      evidence: [`the routers have ${counted(queue.clients, 'waiting client')}`],
      remedy: advice`See which transactions keep the connections: :sessions. If none does: ${pgafCommand('logs', 'router')}`,
    },
  ];
}

/** New connections that a router does not accept count even while the open ones commit. */
function unanswered({hosts}: Snapshot): readonly Struggle[] {
  return hosts.flatMap(({name, routerTraffic}) =>
    (current(routerTraffic)?.backlog ?? [])
      .filter(({count}) => count >= stuckConnections)
      .map(({port, count}) => ({
        kind: 'stalled-pool',
        obstacle: failingWrites,
        words: `the router on ${name} does not answer new connections`,
        evidence: [`${counted(count, 'connection')} to port ${port} wait until it accepts them`],
        remedy: advice`Read why it accepts none: ${pgafCommand('logs', 'router')}`,
      })),
  );
}
