import {expect, test, vi} from 'vitest';
import {startConsole} from '../../../source/console/console.ts';
import {replayKinds} from '../../../source/console/keys/bindings.ts';
import {
  playerCommands,
  playerKeys,
  recordedConfiguration,
  replayCollector,
} from '../../../source/console/replay/replay-collector.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {Player} from '../../../source/recording/player.ts';
import {encodeObservation} from '../../../source/recording/recording.ts';
import {play} from '../../cluster/play.ts';

test('the console shows a recording, moves through it, and starts no action', async () => {
  const seconds = play(['5 kill pg_node1'], 60);
  const lines = seconds.map(({snapshot, now}) => encodeObservation({snapshot, at: now}, undefined));
  const player = Player.of(lines, 0);
  if (player === undefined) throw new Error('there are observations');
  player.pause();
  const commands = playerCommands(player, () => 0);
  const running = startConsole(
    recordedConfiguration(player.observation.snapshot),
    {
      ...{now: () => player.observation.at, random: () => 0.5, readOnly: true, commands},
      ...{player: playerKeys(player, () => 0), kinds: replayKinds},
      operator: {user: 'ann', sudoUser: undefined, machine: 'desk', sshConnection: undefined},
      ...{record: () => good(undefined), recordExec: () => good(undefined)},
    },
    () => replayCollector(player, () => 0),
  );
  const press = (keys: readonly string[]) => {
    for (const key of keys) running.press({kind: 'key', key, text: key.length === 1 ? key : ''});
  };
  const level = () => running.store.getState().assessment.verdict.level;
  expect(level()).toBe('healthy');
  press([':', ...'next', 'enter', 'r']);
  expect(running.store.getState().notice).toBeDefined();
  const {from, to} = player.range;
  player.go(from, 0);
  press(['right', 'right', 'left']);
  expect(player.observation.at).toBe(from + 1000);
  press(['n', 'r']);
  await vi.waitFor(() => expect(level()).not.toBe('healthy'), {interval: 1});
  expect(running.store.getState().timeline?.isPaused).toBe(true);
  press(['space', 'r']);
  await vi.waitFor(() => expect(running.store.getState().timeline?.isPaused).toBe(false), {interval: 1});
  player.go(to, 0);
  press(['r', 'l', 'S']);
  await new Promise(resolve => setImmediate(resolve));
  expect(running.store.getState().screens.at(-1)?.name).not.toBe('log');
  expect(running.store.getState().action?.phase).not.toBe('running');
  await running.close();
});
