import type {World} from '../model/world.ts';
import {playScenario} from '../scenarios/play-scenario.ts';
import type {Scenario} from '../scenarios/scenario.ts';
import type {DrillMove} from './score.ts';

/** How long after a move its consequences are compared. A failover takes less. Simulated milliseconds. */
const horizonMs = 150_000;
/** A switchover costs some seconds; what costs more than doing nothing has made it worse. */
const toleratedSeconds = 15;
/** Of a long drill only the first moves are compared: each takes a play of its own. */
const mostMoves = 20;

/**
 * Moves after which it would have been better to do nothing more. Each is played in a world of its own, with all moves before it and none
 * after, beside one without it: a maintenance during an outage makes nothing worse that can be seen, it only keeps the end from coming.
 */
export function harmfulMoves(
  makeWorld: () => World,
  scenario: Scenario,
  moves: readonly DrillMove[],
): ReadonlyMap<DrillMove, string> {
  const harmful = new Map<DrillMove, string>();
  const made = moves.filter(move => move.refused === undefined && move.again !== undefined).slice(0, mostMoves);
  for (const [index, move] of made.entries()) {
    const end = move.at + horizonMs;
    const before = play(makeWorld(), scenario, made.slice(0, index), end);
    const after = play(makeWorld(), scenario, made.slice(0, index + 1), end);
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
  const {groups} = world.truth();
  return {
    lostWrites: groups.reduce((sum, group) => sum + group.lostWrites, 0),
    secondsWithoutWrites: groups.reduce((sum, group) => sum + group.secondsWithoutWrites, 0),
  };
}
