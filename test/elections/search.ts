import type {Protections} from './model/world.ts';
import {realMonitor} from './monitor/calls.ts';
import {startMonitor, type Version} from './monitor/server.ts';
import type {Violation} from './oracle.ts';
import {type PlayedSchedule, play} from './play.ts';
import {type Schedule, scheduleOf, shrink} from './schedule.ts';

export const protectionNames = ['guard', 'waitsForReplay', 'retriesFetch', 'keepsStandbySignal', 'holdsLease'] as const;

export type Search = {
  /** Plays several schedules at a time, which keeps the server busy. */
  playAll(
    seeds: Iterable<number>,
    judge: (seed: number, played: PlayedSchedule) => Promise<void> | void,
  ): Promise<void>;
  /** The shortest schedule that the search finds with the same violation. */
  shrunk(seed: number, violation: Violation): Promise<PlayedSchedule>;
  counts: {calls: number; distinct: number};
  close(): Promise<void>;
};

/**
 * Plays schedules against one version of the monitor, with two to four nodes that follow pg_autoctl's source and the start script. A step is a fault or an
 * action whose checks pass, and can wait for any state change of an election. `without` names the protections that are off. The oracle requires that:
 *
 * - two nodes can never both acknowledge a commit, and a primary has every acknowledged one,
 * - a primary whose lease has shortened the wait has stopped when the new one accepts writes,
 * - no forked standby is a healthy secondary,
 * - writes return once the faults have ended, or once a person has answered a refusal,
 * - all standbys follow then, except an asynchronous one that was ahead of the winner,
 * - `pgaf triage` never says that nothing is lost when something is.
 *
 * Each call is reduced to the comparisons that the extension and the guard make, so the server answers equal calls once. A rule that compares another time
 * or position needs a change in monitor/calls.ts.
 *
 * The search has no concurrent transactions on the monitor, replication slots, removed WAL, full disks or damaged files. It lacks reclone, `recover`, and
 * the repairs `hung-keeper` and `isolated-primary`.
 */
export async function startSearch(version: Version, without: readonly string[] = []): Promise<Search> {
  const has = (name: (typeof protectionNames)[number]) => !without.includes(name);
  const server = await startMonitor(version, has('guard'));
  const real = realMonitor(server);
  const protections: Protections = {
    waitsForReplay: has('waitsForReplay'),
    retriesFetch: has('retriesFetch'),
    keepsStandbySignal: has('keepsStandbySignal'),
    holdsLease: has('holdsLease'),
  };
  const playOne = (schedule: Schedule) => play(schedule, real, protections);
  return {
    async playAll(all, judge) {
      const seeds = Iterator.from(all);
      const playNext = async () => {
        for (const seed of seeds) await judge(seed, await playOne(scheduleOf(seed, protections.holdsLease)));
      };
      await Promise.all(Array.from({length: 24}, playNext));
    },
    shrunk: async (seed, violation) =>
      playOne(
        await shrink(scheduleOf(seed, protections.holdsLease), async each =>
          (await playOne(each)).violations.has(violation),
        ),
      ),
    counts: real.counts,
    close: server.close,
  };
}
