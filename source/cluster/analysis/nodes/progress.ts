import type {Problem} from '../../../outcome/outcome.ts';
import {duration} from '../../../text/duration.ts';
import {size} from '../../../text/size.ts';
import type {NodeProgress} from '../../assessment.ts';
import type {KeeperInspection, ObservedProgress} from '../../readings/containers/keeper-inspection.ts';
import type {ProgressRate} from '../../readings/postgres/progress-rate.ts';
import {current} from '../../sample.ts';
import type {MonitorNode} from '../../servers/monitor-reading.ts';
import type {PostgresReading} from '../../servers/postgres-reading.ts';
import type {HostSnapshot} from '../../snapshot.ts';

/** The part of a node's evidence that shows its progress. */
type SeenNode = {
  row: MonitorNode | undefined;
  rowCurrent: boolean;
  host: HostSnapshot | undefined;
  postgres: PostgresReading | undefined;
  gone: number | null;
  problem: Problem | undefined;
  copyError?: string | undefined;
};

/** For how many seconds a phase may stand still. A copy depends on a busy primary, and its restart would cost hours. */
const patienceSeconds: Readonly<Record<NodeProgress['phase'], number>> = {
  checkpoint: 120,
  copy: 120,
  rewind: 120,
  sync: 120,
  replay: 30,
  'catch-up': 30,
};

/** An older look at a container says nothing about the present. */
const currentLookSeconds = 60;
/** The monitor makes a standby a secondary within this distance. */
const caughtUpBytes = 16 * 1024 ** 2;

/** Whether work has stood still for longer than a slow disk or network explains. */
export function standsStill({phase, stillSeconds}: Pick<NodeProgress, 'phase' | 'stillSeconds'>): boolean {
  return stillSeconds >= patienceSeconds[phase];
}

/**
 * The long work of a node, as long as it advances: a copy, a rewind, a recovery, or catching up. pg_autoctl reports nothing during most of these. Every
 * finding and every wait tells slow from stuck by this reading.
 */
export function progressOf(node: SeenNode, nodes: readonly SeenNode[], now: number): NodeProgress | undefined {
  if (node.gone !== null || (node.problem !== undefined && node.problem.kind !== 'postgres-down')) return undefined;
  // A copy that starts again gets no further than the last one.
  if (node.copyError !== undefined) return undefined;
  if (node.postgres !== undefined && !isBetweenStates(node, node.postgres)) return undefined;
  const sample = node.host?.keeperLook;
  const look = sample !== undefined && now - sample.at <= currentLookSeconds * 1000 ? current(sample) : undefined;
  const mayCopy = awaitsCopy(node, look);
  if (node.postgres === undefined && look?.work === undefined && !mayCopy) return undefined;
  const group = nodes.flatMap(({row, postgres}) => (row?.group === node.row?.group ? (postgres ?? []) : []));
  const primary = group.find(({inRecovery}) => !inRecovery);
  const found = [
    node.postgres && catchingUp(node.postgres, node.row, group, primary),
    look?.work && nodeProgressOf(look.work, primary),
    mayCopy ? ofPrimary(primary) : undefined,
  ];
  return found.find(each => each !== undefined && !standsStill(each));
}

/** A secondary that falls behind has lag, and nobody waits for it. */
function isBetweenStates({row}: SeenNode, {inRecovery}: PostgresReading): boolean {
  return inRecovery && (row?.reportedState !== 'secondary' || row.assignedState !== 'secondary');
}

/** Whether a base backup of the primary may be for this node, whose container has not shown one yet, or cannot be looked at. */
function awaitsCopy({row, rowCurrent, postgres}: SeenNode, look: KeeperInspection | undefined): boolean {
  if (!rowCurrent || postgres !== undefined || look?.work !== undefined) return false;
  const isNew = row?.reportedState === 'wait_standby' || row?.reportedState === 'init';
  if (look === undefined || look.stall === 'work') return isNew || row?.assignedState === 'catchingup';
  return isNew && look.stall === undefined;
}

function nodeProgressOf(work: ObservedProgress, primary: PostgresReading | undefined): NodeProgress {
  const {phase, stillSeconds, position, from, to} = work;
  const {baseBackups = 0, copied} = primary?.activity ?? {};
  switch (phase) {
    case 'checkpoint':
      return {phase, stillSeconds: baseBackups > 0 ? 0 : stillSeconds};
    case 'copy': {
      // The copies that one primary sends have the same size.
      const totalBytes = copied === undefined ? undefined : copied.totalBytes / Math.max(1, baseBackups);
      return position > 0 ? measured(phase, work, totalBytes) : {...ofPrimary(primary), phase, stillSeconds};
    }
    case 'rewind':
      return measured(phase, work, undefined);
    case 'sync':
      return {phase, stillSeconds};
    case 'replay':
      return measured(phase, work, to === undefined ? undefined : to - from);
  }
}

/** With several base backups, the primary's reading does not say which one is whose. */
function ofPrimary(primary: PostgresReading | undefined): NodeProgress | undefined {
  const {baseBackups = 0, copied} = primary?.activity ?? {};
  if (baseBackups === 0) return undefined;
  if (copied === undefined) return {phase: 'checkpoint', stillSeconds: 0};
  const sizes = baseBackups === 1 && {doneBytes: copied.sentBytes, totalBytes: copied.totalBytes};
  return {phase: 'copy', stillSeconds: 0, ...sizes};
}

/** In an election there is no primary, and the goal is the most WAL that a standby has received. After its restart, only the monitor knows that. */
function catchingUp(
  {replayPace: pace, receiverStatus}: PostgresReading,
  row: MonitorNode | undefined,
  group: readonly PostgresReading[],
  primary: PostgresReading | undefined,
): NodeProgress | undefined {
  if (pace === undefined) return undefined;
  const ends = primary === undefined ? [row?.lsn, ...group.map(({receiveLsn}) => receiveLsn)] : [primary.currentLsn];
  const end = Math.max(pace.position, ...ends.map(lsn => Number(lsn ?? 0)));
  if (receiverStatus === 'streaming' && end - pace.position <= caughtUpBytes) return undefined;
  const totalBytes = end > pace.position ? end - pace.from : undefined;
  return measured(
    row?.assignedState === 'report_lsn' ? 'replay' : 'catch-up',
    pace,
    totalBytes,
    primary?.work?.rates?.walBytes,
  );
}

/** `growth` is the rate at which the total grows. */
function measured(
  phase: NodeProgress['phase'],
  pace: ProgressRate,
  totalBytes: number | undefined,
  growth = 0,
): NodeProgress {
  const {from, position, bytesPerSecond, stillSeconds} = pace;
  const doneBytes = Math.max(0, position - from);
  const leftBytes = (totalBytes ?? 0) - doneBytes;
  return {
    phase,
    stillSeconds,
    doneBytes,
    bytesPerSecond,
    ...(totalBytes !== undefined && {totalBytes}),
    ...(leftBytes > 0 && bytesPerSecond > growth && {secondsLeft: leftBytes / (bytesPerSecond - growth)}),
  };
}

/** Totals are estimates, so work that still runs is never at 100 %. */
export function percentOf({doneBytes, totalBytes = 0}: NodeProgress): number | undefined {
  return doneBytes === undefined || totalBytes <= 0
    ? undefined
    : Math.min(99, Math.floor((100 * doneBytes) / totalBytes));
}

export const phaseLabels: Readonly<Record<NodeProgress['phase'], string>> = {
  checkpoint: 'waits for a checkpoint of the primary, then copies the data',
  copy: 'copies the data',
  rewind: 'rewinds its data',
  sync: 'writes its data to disk',
  replay: 'replays its WAL',
  'catch-up': 'catches up',
};

/** A shorter pause is usual. */
const noteworthySeconds = 20;

/** `pg_node2 copies the data: 43 % of 2.1 GB, about 3 min left` */
export function formatProgress(name: string, progress: NodeProgress): string {
  const {phase, doneBytes = 0, totalBytes = 0, secondsLeft, stillSeconds} = progress;
  const percent = percentOf(progress);
  const done = percent === undefined ? doneBytes > 0 && size(doneBytes) : `${percent} % of ${size(totalBytes)}`;
  const time =
    stillSeconds >= noteworthySeconds
      ? `no progress for ${duration(stillSeconds)}`
      : secondsLeft !== undefined && `about ${duration(secondsLeft)} left`;
  const figures = [done, time].filter(Boolean).join(', ');
  return `${name} ${phaseLabels[phase]}${figures === '' ? '' : `: ${figures}`}`;
}
