import {execFileSync} from 'node:child_process';
import {readdirSync, readFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {gunzipSync} from 'node:zlib';
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {typableNames} from '../../source/cluster/fixes/typable-names.ts';
import {completeLine, readLine} from '../../source/console/prompt/prompt.ts';
import {good} from '../../source/outcome/outcome.ts';
import {jsonText} from '../../source/text/json.ts';
import {typedWord} from '../../source/text/quoting.ts';
import {safeLine} from '../../source/text/safe-line.ts';
import {possibleActions} from '../../source/triage/possible-actions.ts';
import {reportArchive} from '../../source/triage/report/report-files.ts';
import {readHistory} from '../../source/triage/sources/read-history.ts';
import {play} from '../cluster/play.ts';
import {hostileLines} from './hostile-lines.ts';
import {expands, unquotedNames, withOddNames} from './odd-names.ts';

const names = ['n2 $(echo x)', "it's `echo x`", 'a"b\\', "a'b", 'a;b', '*', '~', 'knöten'];
const raw = /[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u202e]/;
const last = play(['1 stop pg_node2'], 30).at(-1);
if (last === undefined) throw new Error('there are seconds');
const {snapshot, now} = last;

test('a name in a command is the same one word for a shell and for the prompt', () => {
  const all = [...names, 'a\x1b', 'a\x1b]0;$(echo x)', 'a\nb'];
  const line = safeLine(all.map(typedWord).join(' '));
  expect(execFileSync('sh', ['-c', `printf '%s\\n' ${line}`], {encoding: 'utf8'})).toBe(
    `${all.map(safeLine).join('\n')}\n`,
  );
  for (const name of names) {
    const commands = [{name: 'restart', parameters: 'NAME', help: '', run: () => good({}), complete: () => [name]}];
    const {typed} = completeLine('restart ', commands);
    expect(typed).toBe(`restart ${typedWord(name)} `);
    expect(readLine(typed, commands)).toMatchObject({value: {words: [name]}});
  }
});

test('a fix has the name in quotes, and its key still starts the action on that node', () => {
  const {findings} = assess(withOddNames(snapshot), now);
  expect(findings).toContainEqual(
    expect.objectContaining({
      remedy: expect.stringContaining(":container start 'n2 $(touch x)'"),
      moves: [expect.objectContaining({node: 'n2 $(touch x)'})],
    }),
  );
  // The checks that test/advice applies to every finding notice a name without quotes.
  expect(unquotedNames('Type :container start n2 $(touch x)')).toHaveLength(1);
  expect(['docker stop "n2 $(touch x)"', "docker stop 'n2 $(touch x)'"].map(expands)).toEqual([true, false]);
});

test.each(['--force', 'a\x1b[2Jb'])(
  'a node called %j is named by its container, because no quotes would help',
  name => {
    const typable = typableNames([{name, container: 'pg_node2', host: 'vm2'}], []);
    expect(typable(`:restart ${typedWord(name)} first`)).toBe(':restart pg_node2@vm2 first');
  },
);

test('a shell reads every command of the triage with the name of its node as one word', async () => {
  const odd = fc.string({unit: fc.constantFrom(...'ab $&;\'"`\\*!()#~'), minLength: 1}).map(text => `n${text}x`);
  const commandsWith = (name: string) => {
    const renamed = withOddNames(snapshot, number => (number === '2' ? name : `pg_node${number}`));
    const situation = {snapshot: renamed, assessment: assess(renamed, now), now, docker: new Map()};
    const script = possibleActions(situation).map(({command}) => `printf '%s\\n' ${command}`);
    return execFileSync('sh', ['-c', script.join('\n')], {encoding: 'utf8', cwd: tmpdir()}).split('\n');
  };
  const plain = commandsWith('plain');
  expect(plain).toContain('plain');
  await fc.assert(
    fc.property(odd, name => {
      expect(commandsWith(name)).toEqual(plain.map(word => (word === 'plain' ? name : word)));
    }),
    {numRuns: 30},
  );
});

test('no advice puts a path or an account into a command as it is', () => {
  const command =
    /(?<=\\`|: |then )(?:pgaf|docker|sudo|ssh-\w+|chmod|chown|rm|mv|cp|scp)(?: (?:-[\w-]+|\d+|install|\$\{[^}]*\}))* \$\{[\w.?]*(?:file|path|folder|directory|user)\}/gi;
  expect(sourceLines('.', command)).toEqual([]);
});

function sourceLines(folder: string, pattern: RegExp): readonly string[] {
  const source = new URL(`../../source/${folder}/`, import.meta.url);
  return readdirSync(source, {recursive: true, encoding: 'utf8'})
    .filter(file => /\.tsx?$/.test(file))
    .flatMap(file =>
      [...readFileSync(new URL(file, source), 'utf8').matchAll(pattern)].map(([found]) => `${file}: ${found}`),
    );
}

test.each(['actions', 'bootstrap', 'cluster', 'console', 'screens', 'triage'])(
  'no text in source/%s puts a name into a command as it is',
  folder => {
    const command =
      /(?:(?<=[\s(`]):[a-z-]+|pgaf (?:logs|psql|shell|exec|autoctl|drop|reclone|restart))(?: (?:start|stop|restart|on|off|begin|end|drop|--[a-z]+))* \$\{[\w.?]*(?:name|node)\}/g;
    expect(sourceLines(folder, command)).toEqual([]);
  },
);

test('JSON has no raw control character, and means the same', async () => {
  const check = (text: string) => {
    expect(jsonText({[text]: text}, 2)).not.toMatch(raw);
    expect(JSON.parse(jsonText({[text]: text}, 2))).toEqual({[text]: text});
  };
  for (const [, line] of hostileLines) check(line);
  await fc.assert(fc.property(fc.string({unit: 'binary'}), check));
});

test('no command prints JSON in another way', () => {
  expect(sourceLines('commands', /stdout\([^;]*JSON\.stringify/g)).toEqual([]);
});

test.each([true, false])(
  'a full report has no raw control character, and loses none (with secrets: %s)',
  async secrets => {
    const seen = {snapshot, assessment: assess(snapshot, now), docker: new Map()};
    const past = await readHistory({
      ...{...seen, host: () => undefined, deadlineMs: 1, seconds: 30, clock: {now: () => now, random: () => 0}},
      recorded: () => [],
      audit: async () => good([]),
    });
    const text = 'a\x1b]0;title\x07\x9b2J\x7f\u202e\rb\tc\n';
    const files = [
      {path: 'logs/pg_node1.txt', text},
      {path: 'inspect.json', text: JSON.stringify(text)},
    ];
    const archive = await reportArchive(
      'incident',
      {...seen, now, past, witnesses: [], recorded: [], files: {files, missing: []}},
      secrets,
    );
    const content = gunzipSync(archive).toString().replaceAll('\0', '');
    expect(content).not.toMatch(raw);
    expect(content).toContain('a\\u001b]0;title\\u0007\\u009b2J\\u007f\\u202e\\u000db\tc\n');
  },
);
