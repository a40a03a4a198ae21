import {current, type Sample} from '../../sample.ts';
import {type ProgressRate, rateAfter} from '../postgres/progress-rate.ts';
import type {CopyFailure} from './copy-failure.ts';

/** `findStallFunction` says what each means. `work` stands for all phases. */
const stalls = ['zombie', 'shutdown', 'idle', 'work'] as const;

/** The phases of `find-work.sh`. In `checkpoint`, pg_basebackup has received nothing yet. */
const workPhases = ['checkpoint', 'copy', 'rewind', 'sync', 'replay'] as const;

/** The long work of one process, for which pg_autoctl waits. Its positions are the bytes that it has written, or places in the WAL. */
export type ObservedProgress = ProgressRate & {
  phase: (typeof workPhases)[number];
  processId: number;
  /** It computes, or waits for its disk. */
  isAwake: boolean;
  /** Grows whenever the process runs. */
  effort: number;
  to?: number;
  /** For how long pgaf has not found the process any more. */
  endedSeconds?: number;
};

/** What pgaf has tried in the container of a node whose PostgreSQL is down or receives no WAL. */
export type KeeperInspection = {
  stall?: (typeof stalls)[number];
  /** Since pg_autoctl has last written its state. */
  idleSeconds: number;
  /** Absent if the container names no monitor. */
  reachesMonitor?: boolean;
  /** The copy, rewind or recovery that runs now. */
  work?: ObservedProgress;
  /** From the end of the container's log. */
  copyFailure?: CopyFailure;
};

export const keeperInspectionMark = 'pgaf_keeper';

/** A younger process may be one of many that fail at once. */
const youngSeconds = 3;
/** The next phase begins within this time, or the server opens and reports. */
const betweenPhasesSeconds = 20;

/**
 * Parses the line `MARK STALL SECONDS STATUS WORK`, in which the status is that of pg_isready, and `measure-work.sh` prints the rest. Only the first line
 * counts, because a log follows.
 */
export function parseKeeperInspection(output: string): KeeperInspection | undefined {
  const line = new RegExp(`^${keeperInspectionMark} (\\S+) (-?\\d+) (\\S+) ?(.*)\n`);
  const [, word, seconds, status, rest = ''] = line.exec(output) ?? [];
  if (word === undefined) return undefined;
  const phase = workPhases.find(each => each === word);
  const stall = phase === undefined ? stalls.find(each => each === word) : 'work';
  const work = phase && parseWork(phase, rest);
  return {
    ...(stall !== undefined && {stall}),
    idleSeconds: Number(seconds),
    ...((status === '0' || status === '1' || status === '2') && {reachesMonitor: status !== '2'}),
    ...(work !== undefined && {work}),
  };
}

function parseWork(phase: ObservedProgress['phase'], text: string): ObservedProgress | undefined {
  const [, processId, state, numbers = ''] = /^(\d+) (\w)((?: -?\d+){6})$/.exec(text) ?? [];
  const [effort = 0, seconds = 0, still = 0, first = 0, position = 0, to = 0] = numbers.trim().split(' ').map(Number);
  if (seconds < youngSeconds) return undefined;
  // Without pg_controldata, the start of a replay is not known.
  const from = phase === 'replay' && first === 0 ? position : Math.min(first, position);
  return {
    phase,
    processId: Number(processId),
    isAwake: state !== 'S',
    effort,
    from,
    position,
    ...(to > position && {to}),
    bytesPerSecond: (position - from) / seconds,
    stillSeconds: Math.max(0, Math.min(still, seconds)),
  };
}

/** Adds to a look what the one before it shows: how fast the work advances, or for how long it has not. */
export function withEarlierInspection(
  before: Sample<KeeperInspection> | undefined,
  after: Sample<KeeperInspection>,
): Sample<KeeperInspection> {
  const [old, look] = [current(before)?.work, current(after)];
  if (before === undefined || old === undefined || look === undefined) return after;
  const work = workAfter(old, look.work, Math.max(0, after.at - before.at) / 1000);
  return work === undefined ? after : {value: {...look, work}, at: after.at, source: after.source};
}

function workAfter(
  old: ObservedProgress,
  now: ObservedProgress | undefined,
  seconds: number,
): ObservedProgress | undefined {
  if (now === undefined) {
    const endedSeconds = (old.endedSeconds ?? 0) + seconds;
    return endedSeconds <= betweenPhasesSeconds ? {...old, endedSeconds} : undefined;
  }
  if (now.phase !== old.phase || now.processId !== old.processId) return now;
  // A replay that sleeps also runs now and then, to ask for WAL that never comes.
  const isBusy = now.effort !== old.effort && (now.isAwake || now.phase !== 'replay');
  return {...now, ...rateAfter(old, now.position, seconds), ...(isBusy && {stillSeconds: 0})};
}
