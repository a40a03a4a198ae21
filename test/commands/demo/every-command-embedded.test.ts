import {AsyncLocalStorage} from 'node:async_hooks';
import type {EventEmitter} from 'node:events';
import {expect, onTestFinished, test, vi} from 'vitest';
import {commandList, fixedWords} from '../../../source/commands/command-line/command-list.ts';
import {writeAccess} from '../../../source/commands/demo/demo-access.ts';
import {runCommand} from '../../../source/commands/main.ts';
import {startEmbedded} from '../../simulator/embedded/start-embedded.ts';
import {commandLineOf} from '../command-line/command-line-of.ts';

/** These need a terminal, or run until they are stopped. The robots and the tests of `serve` run them on a simulated cluster. */
const elsewhere = ['', 'drill', 'serve', 'config init'];

/** Words for the commands whose first example does not fit the demo. */
const operands: Readonly<Record<string, string>> = {
  status: '',
  report: '',
  logs: '--tail 5',
  completion: 'bash',
  connect: '--json',
  teardown: 'demo',
  'add-node': 'pg_node3',
  'config schema': '',
};

const rawError = /sh: \d+: |: not found|simulated shell|not simulated|an error in pgaf|undefined|\bat .*\.ts:\d/;

test('every command works on the cluster of a demo, or says in one line that it needs a real one', async () => {
  const cluster = await startEmbedded({speed: 5, failover: 'quick'});
  onTestFinished(() => cluster.close());
  const {file} = writeAccess(cluster.folder, cluster.configuration, new URL('file:///cli.js'));
  const output = new AsyncLocalStorage<string[]>();
  for (const name of ['XDG_STATE_HOME', 'XDG_CACHE_HOME']) vi.stubEnv(name, cluster.folder);
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, 'write').mockImplementation((text, ...rest) => {
      output.getStore()?.push(String(text));
      for (const done of rest) if (typeof done === 'function') done();
      return true;
    });
  // A command expects to be the only one of its process, and leaves its listeners there.
  const emitters: readonly EventEmitter[] = [process, process.stdout, process.stderr];
  for (const emitter of emitters) vi.spyOn(emitter, 'on').mockReturnValue(emitter);
  onTestFinished(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
  });
  const lines = commandList.flatMap(({usage, examples, options}) => {
    const name = fixedWords(usage).join(' ');
    const example = examples[0]?.[0].replace(/^pgaf | --dry-run| --plan/g, '') ?? '';
    const line = name in operands ? `${name} ${operands[name]}`.trim() : example;
    return elsewhere.includes(name) ? [] : line + ('dryRun' in options ? ' --dry-run' : '');
  });
  const results: {line: string; status: number; text: string}[] = [];
  const work = async () => {
    for (let line = lines.shift(); line !== undefined; line = lines.shift()) {
      const [written, parsed]: [string[], ReturnType<typeof commandLineOf>] = [
        [],
        commandLineOf(`--config ${file} ${line}`),
      ];
      const status = await output.run(written, () => runCommand(parsed));
      results.push({line, status, text: written.join('')});
    }
  };
  await Promise.all([work(), work(), work()]);

  const refused = results.filter(({text}) => /^pgaf: [\w -]+ needs a real cluster.*\n$/.test(text));
  expect(refused.map(({line}) => line.split(' ')[0])).toEqual(
    expect.arrayContaining(['recover', 'update', 'change-passwords', 'replay', 'undo', 'shell', 'psql', 'exec']),
  );
  // 4 is the refusal of a check, as for a failover of a healthy primary.
  const others = results.filter(each => !refused.includes(each));
  expect(others.filter(({status, text}) => ![0, 4].includes(status) || rawError.test(text))).toEqual([]);
});
