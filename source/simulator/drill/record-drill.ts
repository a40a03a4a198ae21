import {assess} from '../../cluster/assess.ts';
import {readingOf} from '../model/observer.ts';
import type {GroundTruth} from '../model/truth.ts';
import type {World} from '../model/world.ts';
import {playScenario} from '../scenarios/play-scenario.ts';
import type {Scenario} from '../scenarios/scenario.ts';
import {type DrillMove, type DrillRecord, namesCause, type TruthSample} from './score.ts';

/** Receives a change that the user made: its description, why it was refused, and a function that repeats it in another world. */
export type DrillMoveListener = (words: string, refused: string | undefined, again: (world: World) => void) => void;

/** A drill that is in progress in a simulated cluster. */
export type RunningDrill = {
  diagnose(code: string): void;
  moved: DrillMoveListener;
  record(): DrillRecord;
  /** Stops the scenario and the recording. */
  end(): void;
};

/** A drill is over when the cluster has been healthy, and no container has started, for this many simulated milliseconds. */
const stableMs = 10_000;
const sampleMs = 1000;

/** Plays a scenario and records what happens. `healthy` is called once, when the cluster has been healthy again for a while. */
export function recordDrill(world: World, scenario: Scenario, healthy: () => void): RunningDrill {
  const begin = world.now();
  const since = () => world.now() - begin;
  const causes = scenario.answer?.findings ?? [];
  const repairs = scenario.answer?.repair.map(step => step.do) ?? [];
  const faults: number[] = [];
  const diagnoses: {at: number; code: string}[] = [];
  const moves: DrillMove[] = [];
  const samples: TruthSample[] = [];
  const refusedSteps: string[] = [];
  const counted = totalsOf(world.truth());
  const isRepeating = scenario.steps.some(step => step.every !== undefined);
  const nodes = world.monitor.nodes().map(row => row.nodename);
  let lastFault = Math.max(0, ...scenario.steps.map(lastTimeOf));
  let stable: {since: number; starts: string} | undefined;
  let healthyAt: number | undefined;

  const endScenario = playScenario(world, scenario, step => {
    faults.push(since());
    if (!step.ok) refusedSteps.push(step.problem.message);
  });

  function sample(): void {
    cancelSample = world.schedule(sampleMs, sample);
    const now = totalsOf(world.truth());
    samples.push({
      at: since(),
      writesPossible: now.writesPossible,
      redundant: now.redundant,
      lostWrites: now.lostWrites - counted.lostWrites,
      secondsWithoutWrites: now.secondsWithoutWrites - counted.secondsWithoutWrites,
    });
    if (healthyAt !== undefined || since() <= lastFault) return;
    const starts = startsOf(world);
    if (whatIsWrong(world, nodes).length > 0) stable = undefined;
    else if (stable?.starts !== starts) stable = {since: since(), starts};
    else if (since() - stable.since >= stableMs) {
      healthyAt = stable.since;
      healthy();
    }
  }
  let cancelSample = world.schedule(sampleMs, sample);

  return {
    diagnose(code) {
      diagnoses.push({at: since(), code});
      // Stop a repeating fault once the user has named its cause, or has repaired it.
      if (namesCause(causes, code) && isRepeating) stopScenario();
    },
    moved(words, refused, again) {
      moves.push({at: since(), words, ...(refused === undefined ? {again} : {refused})});
      // A move matches a repair of the scenario without the word `docker`: `docker start pg_node2` matches `start pg_node2`.
      const isRepair = refused === undefined && repairs.some(line => words.endsWith(line));
      if (isRepair && isRepeating) stopScenario();
    },
    record: () => ({
      causes,
      faults,
      diagnoses,
      moves,
      samples,
      refusedSteps,
      healthyAt,
      stillWrong: healthyAt === undefined ? stillWrong() : [],
    }),
    end() {
      endScenario();
      cancelSample();
    },
  };

  function stillWrong(): readonly string[] {
    const now = whatIsWrong(world, nodes);
    return now.length === 0 && lastFault === Number.POSITIVE_INFINITY ? ['the fault will come back'] : now;
  }

  function stopScenario(): void {
    endScenario();
    lastFault = Math.min(lastFault, since());
  }
}

/** When a scenario step runs for the last time, in milliseconds from the start; Infinity when it repeats forever. */
function lastTimeOf({at, every, times}: Scenario['steps'][number]): number {
  if (every === undefined) return at * 1000;
  return (at + every * ((times ?? Number.POSITIVE_INFINITY) - 1)) * 1000;
}

export function totalsOf({groups}: GroundTruth): Omit<TruthSample, 'at'> {
  return {
    writesPossible: groups.every(group => group.writesPossible),
    redundant: groups.every(group => group.redundant),
    lostWrites: groups.reduce((sum, group) => sum + group.lostWrites, 0),
    secondsWithoutWrites: groups.reduce((sum, group) => sum + group.secondsWithoutWrites, 0),
  };
}

/**
 * Lists what keeps the cluster from being healthy, for the user in the drill. The list is empty when no fault is left, each of these nodes is registered
 * and in its assigned state, and the console's verdict is healthy.
 */
function whatIsWrong(world: World, nodes: readonly string[]): readonly string[] {
  const {faults} = world.truth();
  if (faults.length > 0)
    return faults.map(fault =>
      fault.startsWith('stop ') ? `${fault.slice(5)} does not run` : `still in effect: ${fault}`,
    );
  if (!world.monitor.answers()) return ['the monitor does not answer'];
  const rows = world.monitor.nodes();
  const missing = nodes.filter(name => !rows.some(row => row.nodename === name));
  if (missing.length > 0) return missing.map(name => `${name} is not in the cluster`);
  const moving = rows.filter(row => row.reportedstate !== row.goalstate);
  if (moving.length > 0)
    return moving.map(row => `${row.nodename} is still changing from ${row.reportedstate} to ${row.goalstate}`);
  const {verdict} = assess(readingOf(world), world.now());
  return verdict.level === 'healthy' ? [] : [verdict.summary];
}

/** A key made of the start times of all containers. It changes whenever a container starts. */
export function startsOf(world: World): string {
  const containers = world.hosts().flatMap(({name}) => world.containers(name));
  return containers.map(({name, startedAt}) => `${name} ${startedAt}`).join();
}
