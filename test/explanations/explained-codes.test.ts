import {readdirSync, readFileSync} from 'node:fs';
import {expect, test, vi} from 'vitest';
import {actionKinds} from '../../source/actions/registry.ts';
import {readRequest} from '../../source/actions/usage.ts';
import {anyFailoverTimeText} from '../../source/cluster/analysis/failover/timeouts.ts';
import {findingCodes} from '../../source/cluster/codes/finding-code.ts';
import {commandList, fixedWords} from '../../source/commands/command-line/command-list.ts';
import {explain} from '../../source/commands/explain.ts';
import {runCommand} from '../../source/commands/main.ts';
import {bindings} from '../../source/console/keys/bindings.ts';
import {codeNamed, explainedCodes} from '../../source/explanations/explained-codes.ts';
import {explainingPart, repairMark} from '../../source/explanations/findings-page.ts';
import {isRepairedByKey} from '../advice/key-repairs.ts';
import {commandLineOf} from '../commands/command-line/command-line-of.ts';
import {consoleOnSnapshots} from '../console/console-on-snapshots.ts';

const page = readFileSync(new URL('../../docs/findings.md', import.meta.url), 'utf8');
const codes = explainedCodes().map(({code}) => code);

/** Every R code in the source, and every code of a finding. */
function usedCodes(): ReadonlySet<string> {
  const folder = new URL('../../source/', import.meta.url);
  const files = readdirSync(folder, {recursive: true, encoding: 'utf8'}).filter(file => /\.tsx?$/.test(file));
  const numbered = files.flatMap(file => readFileSync(new URL(file, folder), 'utf8').match(/\bR\d\d\b/g) ?? []);
  return new Set([...numbered, ...findingCodes]);
}

test('every code that a source file names is explained', () => {
  expect([...usedCodes()].filter(code => !codes.includes(code))).toEqual([]);
});

test('every explained code is used, and explained once', () => {
  const used = usedCodes();
  expect(codes.filter(code => !used.has(code))).toEqual([]);
  expect(codes.filter((code, index) => codes.indexOf(code) !== index)).toEqual([]);
});

test('pgaf explain shows every line of the explanations in docs/findings.md', () => {
  const read = explainedCodes().flatMap(({code, name, meaning, effect, whatToDo, avoid}) => [
    `### ${code}: ${name}`,
    meaning + (isRepairedByKey(code) ? repairMark : ''),
    `Effect: ${effect}`,
    ...[...whatToDo, ...avoid].map(step => `- ${step}`),
  ]);
  expect(read).toEqual(explainingPart(page).match(/^(?!## |<!--).+/gm));
  expect(explainedCodes().filter(({whatToDo}) => whatToDo.length === 0)).toEqual([]);
});

test('the explanations state the same failover time as the findings', () => {
  expect(['R02', 'R37'].filter(code => !codeNamed(code)?.effect.includes(anyFailoverTimeText))).toEqual([]);
});

test('every console command in an explanation exists', () => {
  const typed = explainedCodes().flatMap(({whatToDo}) => whatToDo.flatMap(step => step.match(/(?<=`:)[^`]+/g) ?? []));
  expect(typed.length).toBeGreaterThan(30);
  const unknown = typed.filter(typedWords => {
    if (bindings.some(({id}) => id === typedWords)) return false;
    const words = typedWords.replace(/^force /, '');
    const [options, plain] = [words.split(' ').filter(isOption), words.split(' ').filter(word => !isOption(word))];
    const given = new Map(options.map(option => [option.slice(2), true as const]));
    return !readRequest(
      plain.map(word => (word === 'N' ? '1' : word)),
      given,
      actionKinds,
    ).ok;
  });
  expect(unknown).toEqual([]);
});

test('every pgaf command in an explanation exists', () => {
  const typed = explainedCodes().flatMap(({whatToDo}) =>
    whatToDo.flatMap(step => step.match(/(?<=`pgaf )[^`]+/g) ?? []),
  );
  const known = commandList.map(({usage}) => fixedWords(usage).join(' ')).filter(words => words !== '');
  expect(typed.filter(words => !known.some(command => words.startsWith(command)))).toEqual([]);
});

function isOption(word: string): boolean {
  return word.startsWith('--');
}

test.each([
  ['R05', 'R05'],
  ['r05', 'R05'],
  ['r5', 'R05'],
  ['Slot-Keeps-WAL', 'slot-keeps-wal'],
  ['R99', undefined],
  ['', undefined],
])('the code typed as "%s" is %s', (typed, code) => {
  expect(codeNamed(typed)?.code).toBe(code);
});

test('pgaf explain R05 r37 prints the meaning of both and what to do', () => {
  const text = explain(['R05', 'r37']);
  expect(text.ok && text.value).toMatch(
    /^R05: the election waits .*What to do\n- {2}Bring .*\nR37: a container does not run\n/s,
  );
});

test('pgaf explain without a code lists all codes with their names', () => {
  const text = explain([]);
  const lines = text.ok ? text.value.split('\n') : [];
  expect(
    explainedCodes().filter(({code, name}) => !lines.some(line => line.startsWith(code) && line.endsWith(name))),
  ).toEqual([]);
});

test('pgaf explain leaves a long command on one line, so that it can be copied', () => {
  const text = explain(['slot-keeps-wal'], 40);
  expect(text.ok && text.value).toContain(
    `\n   docker exec CONTAINER psql -c "set lock_timeout = '2s'" -c "select pg_drop_replication_slot('SLOT') from pg_replication_slots where slot_name = 'SLOT'"\n`,
  );
});

test('pgaf explain of an unknown code exits with status 64 and names codes that are near', async () => {
  vi.stubGlobal('PGAF_VERSION', '0');
  const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  try {
    expect(await runCommand(commandLineOf('explain docker'))).toBe(64);
    expect(written.mock.calls.join('')).toMatch(/there is no code docker\n.*docker-down.*docker-permission/);
  } finally {
    written.mockRestore();
    vi.unstubAllGlobals();
  }
});

test(':explain in the console opens a page, and tab completes the codes', async () => {
  const console = consoleOnSnapshots();
  console.press(':', ...'explain slot', 'tab', 'enter');
  await vi.waitFor(() => expect(console.state().screens.at(-1)?.name).toBe('page'), {timeout: 60_000});
  expect(console.state().screens.at(-1)).toMatchObject({title: 'slot-keeps-wal: a replication slot fills the disk'});
  console.press(':', ...'explain r5x', 'enter');
  await vi.waitFor(() => expect(console.state().notice?.text).toMatch(/^there is no code r5x; did you mean R5/), {
    timeout: 60_000,
  });
});

test('the index of docs/findings.md has every code under a symptom', () => {
  const [index = ''] = page.split('## The verdict');
  expect(codes.filter(code => !index.includes(`(#${code.toLowerCase()}-`))).toEqual([]);
});
