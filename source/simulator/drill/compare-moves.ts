import type {World} from '../model/world.ts';
import {playScenario} from '../scenarios/play-scenario.ts';
import type {Scenario} from '../scenarios/scenario.ts';
import {totalsOf} from './record-drill.ts';
import type {DrillMove} from './score.ts';

/** The simulated milliseconds after a move at which its consequences are compared. A failover takes less time than this. */
const horizonMs = 150_000;
/** A move counts as harmful if it costs this many seconds more than doing nothing. The margin allows for a switchover. */
const toleratedSeconds = 15;
/** Only this many moves of a drill are evaluated, because each one needs its own simulation run. */
const mostMoves = 20;

/**
 * Finds the moves that were worse than doing nothing. The drill is replayed up to each move, once with it and once without it. This catches moves such
 * as a maintenance during an outage, which causes no visible damage but prevents the recovery.
 */
export function harmfulMoves(
  makeWorld: () => World,
  scenario: Scenario,
  moves: readonly DrillMove[],
): ReadonlyMap<DrillMove, string> {
  const harmful = new Map<DrillMove, string>();
  const accepted = moves.filter(move => move.refused === undefined && move.again !== undefined).slice(0, mostMoves);
  for (const [index, move] of accepted.entries()) {
    const end = move.at + horizonMs;
    const before = play(makeWorld(), scenario, accepted.slice(0, index), end);
    const after = play(makeWorld(), scenario, accepted.slice(0, index + 1), end);
    const longer = after.secondsWithoutWrites - before.secondsWithoutWrites;
    const lost = after.lostWrites - before.lostWrites;
    if (lost > 0) harmful.set(move, `${lost} acknowledged writes were lost, which waiting would have kept`);
    else if (longer > toleratedSeconds) {
      harmful.set(
        move,
        `without it, writes would have been possible ${Math.round(longer)} s longer within ${horizonMs / 1000} s`,
      );
    }
  }
  return harmful;
}

function play(world: World, scenario: Scenario, moves: readonly DrillMove[], end: number) {
  const stop = playScenario(world, scenario, () => undefined);
  for (const move of moves) world.schedule(move.at, () => move.again?.(world));
  world.advance(end);
  stop();
  return totalsOf(world.truth());
}
