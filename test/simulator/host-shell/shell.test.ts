import {afterEach, describe, expect, test} from 'vitest';
import {execOptions} from '../../../source/simulator/host-shell/docker/exec.ts';
import {parseOptions} from '../../../source/simulator/host-shell/options.ts';
import {withLifeline} from '../../../source/ssh/channels/lifeline.ts';
import {quoteArgv} from '../../../source/ssh/quote.ts';
import {until} from '../../ssh/until.ts';
import {endPrograms, program} from './program.ts';
import {watchedWorld} from './watched-world.ts';

afterEach(endPrograms);

function wrapped(argv: readonly string[], input: Parameters<typeof withLifeline>[1]): string {
  const line = quoteArgv(withLifeline(argv, input));
  if (!line.ok) throw new Error(line.problem.message);
  return line.value;
}

describe('a command that the console wraps for the simulated shell', () => {
  test('runs with its exact words, whatever they hold', async () => {
    const words = ["it's", '$(rm -rf /)', '"; reboot', 'ä\nb', '', '*'];
    const echo = program(watchedWorld(), 'vm1', wrapped(['echo', ...words], {kind: 'nothing'}));
    expect(await echo.ended).toEqual({stdout: `${words.join(' ')}\n`, stderr: '', status: 0});
  });

  test('reads nothing, so many bytes, or a stream', async () => {
    const world = watchedWorld();
    const nothing = program(world, 'vm1', wrapped(['cat'], {kind: 'nothing'}));
    expect((await nothing.ended).stdout).toBe('');
    const bytes = program(world, 'vm1', wrapped(['sudo', '-n', 'cat'], {kind: 'bytes', count: 4}));
    bytes.write('one\ntwo\n');
    expect((await bytes.ended).stdout).toBe('one\n');
    const stream = program(world, 'vm1', wrapped(['cat'], {kind: 'stream'}));
    stream.write('one\n');
    await stream.has('one\n');
    stream.write('two\n');
    stream.write(null);
    expect((await stream.ended).stdout).toBe('one\ntwo\n');
  });

  test.each([{kind: 'nothing'}, {kind: 'bytes', count: 0}] as const)(
    'ends with the input of its session: %j',
    async input => {
      const world = watchedWorld();
      const events = program(world, 'vm1', wrapped(['docker', 'events'], input));
      await until(() => world.listening() === 1);
      events.write(null);
      expect((await events.ended).status).not.toBe(0);
      expect(world.listening()).toBe(0);
    },
  );
});

test.each([
  ['echo "a \\"b\\"" c\\ d', 'a "b" c d\n', 0],
  ['cat /none && echo no || echo yes; echo end', 'yes\nend\n', 0],
  ['echo 7 >/tmp/file && cat /tmp/file', '7\n', 0],
  ['echo volume | grep . && echo found', 'volume\nfound\n', 0],
  ['true | grep . && echo found >/tmp/file; cat /tmp/file', '', 1],
  ['echo $HOME', '', 2],
])('the simulated shell runs %s', async (line, stdout, status) => {
  expect(await program(watchedWorld(), 'vm1', line).ended).toMatchObject({stdout, status});
});

test('the options of docker exec end at the name of the container', () => {
  const options = parseOptions(['-i', '-u', 'root', 'c', 'psql', '-t', '--x'], execOptions);
  expect([options.has('interactive'), options.has('tty'), options.value('user')]).toEqual([true, false, 'root']);
  expect(options.words).toEqual(['c', 'psql', '-t', '--x']);
});
