import {expect, onTestFinished, test} from 'vitest';
import type {Finding} from '../../source/cluster/assessment.ts';
import {formatFixStep} from '../../source/cluster/fixes/fix.ts';
import {runCommand} from '../../source/simulator/model/command.ts';
import {playScenario} from '../../source/simulator/scenarios/play-scenario.ts';
import {scenarios} from '../../source/simulator/scenarios/scenarios.ts';
import {openReader, type Reader} from '../advice/reader.ts';
import {readMoves} from '../robot/driver/read-fix.ts';
import {type NextMove, nextMove} from '../robot/next-move.ts';
import {settledWorld, truth} from '../simulator/settled-world.ts';

/** The time limit from the first finding on. All times in this file are simulated seconds. */
const patience = 400;
/** The time until the effect of a move is on the screen. */
const effect = 8;
/** How long the cluster has to stay healthy. */
const calm = 30;

const broken = scenarios.filter(({steps}) => steps.length > 0);
const cases = broken.flatMap(scenario => [4, 75].map(delay => [scenario.name, delay, scenario] as const));

test.each(cases)(
  '%s: following the first finding %i s after it appears gives a healthy cluster',
  async (_name, delay, scenario) => {
    const world = settledWorld(4);
    const reader = openReader(world, {});
    const endScenario = playScenario(world, scenario, () => undefined);
    const moves: string[] = [];
    const repair = (fault: string) => runCommand(world, fault);
    try {
      let healthy = 0;
      let hasBegun = false;
      for (let second = 0; healthy < calm; second += 1) {
        expect(second, moves.join('\n')).toBeLessThan(patience);
        await reader.wait(1);
        const {findings, verdict} = reader.situation().assessment;
        for (const finding of findings) expect(startedBy(finding)).toEqual(readMoves(finding.remedy));
        const [first] = findings;
        healthy = moves.length > 0 && verdict.level === 'healthy' ? healthy + 1 : 0;
        if (first === undefined || (verdict.level === 'healthy' && first.severity === 'info')) continue;
        if (!hasBegun) await reader.wait(delay);
        hasBegun = true;
        const now = reader.situation().assessment.findings[0] ?? first;
        const move = nextMove(now.remedy, now.node);
        if (move.kind === 'wait') continue;
        moves.push(`${now.code}: ${now.remedy} -> ${await make(move, reader, repair)}`);
        // A scenario that repeats its fault stops doing so after the first move.
        if (scenario.steps.some(({every}) => every !== undefined)) endScenario();
        await reader.wait(effect);
      }
      expect(truth(world)).toMatchObject({writesPossible: true, redundant: true, lostWrites: 0});
    } finally {
      reader.close();
    }
  },
);

/** The moves of a finding that `!` may start, as they would be typed. */
function startedBy({moves = []}: Finding): readonly string[] {
  return moves
    .filter(({use}) => use === 'now')
    .map(move => (move.kind === 'command' ? move.line : formatFixStep(move)));
}

async function make(move: NextMove, reader: Reader, repair: (fault: string) => unknown): Promise<string> {
  switch (move.kind) {
    case 'type':
      return (await reader.act(move.words)).said;
    case 'run':
    case 'log in':
      return JSON.stringify(await reader.type(move.host, move.line));
    case 'repair':
      for (const fault of move.faults) repair(fault);
      return move.faults.join(', ');
    case 'wait':
      return '';
  }
}

test("the first finding's fix brings back a stopped node that was dropped", async () => {
  const world = settledWorld(4);
  const reader = openReader(world, {});
  onTestFinished(() => reader.close());
  for (const fault of ['kill pg_node2', 'drop pg_node2']) {
    runCommand(world, fault);
    await reader.wait(40);
  }
  expect(reader.situation().assessment.findings[0]?.remedy).toContain(':rejoin pg_node2');
  expect(await reader.act('rejoin pg_node2')).toMatchObject({kind: 'done'});
  await reader.wait(calm);
  expect(reader.situation().assessment.findings.filter(({node}) => node === 'pg_node2')).toEqual([]);
});

test("the test's reader of fixes does not take the last resort", () => {
  const fix = 'The election completes once it reports. Only if pg_node3 is lost for good: :force drop pg_node3';
  expect(nextMove(fix, 'pg_node3')).toEqual({kind: 'wait'});
});
