import {duration} from '../../../text/duration.ts';
import {size} from '../../../text/size.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {isReadyStandby} from '../../analysis/failover/fault-tolerance.ts';
import type {Group, GroupNode} from '../../analysis/group.ts';
import {type Lag, replicationLag, replicationRow} from '../../analysis/replication/lag.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {nodeClientsOf} from '../../application/node-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice} from '../../fixes/fix.ts';
import {isOutdatedStartScript} from '../../readings/containers/start-script-revision.ts';
import {latest} from '../../sample.ts';
import {fixToEndSession, formatBlamedSession, formatSessionState} from '../../sessions/blamed-session.ts';

/** The lag in seconds at which a standby gets a finding. Its queries may delay the replay for 30 s (max_standby_streaming_delay). */
const noteworthySeconds = {arriving: 10, replaying: 40};
/** A standby that acknowledges no WAL for this many seconds receives none, or hangs. A healthy one acknowledges within milliseconds. */
const owedForSeconds = 6;

/** Reports standbys that lag by time or by size, and names the slow replication step. R24 means that the lag is too large for a promotion. */
export function lagFindings(evidence: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  const {primary, settings} = group;
  if (primary === undefined) return [];
  return group.nodes.flatMap((node): readonly RuleFinding[] => {
    const lag = replicationLag(node, primary);
    if (lag.bytes === null) return [];
    const isFar = lag.bytes > settings.promoteWalLogThreshold && !failsOverDespiteLag(evidence, group);
    const step = slowStep(lag);
    const owed = owedSeconds(node, primary);
    // While a standby sends no replies, pg_stat_replication keeps showing the last lag that was measured.
    const seconds = Math.max(owed, lag.seconds ?? 0);
    if (!isFar && (step === undefined || !isLate(step, seconds, owed))) return [];
    const query = step === 'replay' ? nodeClientsOf(evidence, node).clients.replayBlocker : undefined;
    const help = query === undefined ? cause(step, node, primary) : fixToEndSession(node.name, query);
    return [
      {
        code: isFar ? 'R24' : 'lagging',
        severity: 'warning',
        node: node.name,
        title: isFar
          ? `${node.name} is ${size(lag.bytes)} behind: too far to be promoted`
          : `${node.name} is ${duration(seconds)} behind ${primary.name}: ${
              owed >= owedForSeconds ? 'it acknowledges nothing' : stepLabels[step ?? 'receive']
            }`,
        evidence: [
          `${size(lag.bytes)} to replay (${lag.source === 'node' ? 'pg_stat_replication' : 'the monitor'})`,
          ...(isFar && step !== undefined ? [stepLabels[step]] : []),
          ...(query === undefined
            ? []
            : [
                `${node.name} itself: the replay waits for ${formatBlamedSession(query)}; ${formatSessionState(query)}`,
              ]),
        ],
        remedy: advice`${help}. Do not start a switchover until it has caught up`,
      },
    ];
  });
}

/** Whether the repair `lagging-standbys` runs beside the monitor, and would find its proof if the primary were lost now. */
function failsOverDespiteLag({snapshot}: Evidence, {nodes, primary}: Group): boolean {
  const quorum = nodes.filter(node => node !== primary && node.row?.replicationQuorum === true);
  const checks = snapshot.hosts.map(({monitorDisk}) => latest(monitorDisk)?.value);
  return (
    checks.some(each => !isOutdatedStartScript(each?.gateRevision ?? 0) && each?.repairsAreOff !== true) &&
    primary?.row?.reportedState === 'primary' &&
    quorum.length > 0 &&
    quorum.every(isReadyStandby)
  );
}

type Step = 'send' | 'receive' | 'write' | 'replay';

const stepLabels: Readonly<Record<Step, string>> = {
  send: 'the WAL is sent too slowly',
  receive: 'the WAL arrives too slowly',
  write: 'the WAL is written too slowly',
  replay: 'the WAL arrives, and is replayed too slowly',
};

/** The replication step that holds up the most WAL. Undefined when only the total lag is known. */
function slowStep({steps}: Lag): Step | undefined {
  if (steps === null) return undefined;
  const [sent, written, flushed, replayed] = [steps.sent ?? 0, steps.write ?? 0, steps.flush ?? 0, steps.replay ?? 0];
  const waiting: readonly (readonly [Step, number])[] = [
    ['send', sent],
    ['receive', written - sent],
    ['write', flushed - written],
    ['replay', replayed - flushed],
  ];
  return waiting.reduce((most, each) => (each[1] > most[1] ? each : most))[0];
}

function isLate(step: Step, seconds: number, owed: number): boolean {
  if (step === 'replay') return seconds >= noteworthySeconds.replaying;
  return seconds >= noteworthySeconds.arriving || owed >= owedForSeconds;
}

/** For how many seconds a standby has had WAL to flush and has acknowledged none of it. */
function owedSeconds(node: GroupNode, primary: GroupNode): number {
  const row = replicationRow(node, primary);
  return (row === undefined ? undefined : primary.postgres?.owedSeconds?.get(row.applicationName)) ?? 0;
}

function cause(step: Step | undefined, {name, host}: GroupNode, primary: GroupNode): string {
  const [here, there] = [host?.name ?? name, primary.host?.name ?? primary.name];
  switch (step) {
    case 'send':
    case 'receive':
      return `Look at the network between ${there} and ${here}, and at the load of both`;
    case 'write':
      return `Look at the disk of ${here}`;
    case 'replay':
      return `Look for long queries on ${name}, and at the disk of ${here}`;
    case undefined:
      return `Look for the cause: the disk of ${here}, the network to ${there}, long queries on ${name}`;
  }
}
