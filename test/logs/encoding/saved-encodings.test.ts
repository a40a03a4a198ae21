import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {logs} from '../../../source/commands/logs/logs.ts';
import {fileEndInput} from '../../../source/logs/saved/saved-log.ts';
import {encodeText} from './encode-text.ts';

let folder = '';

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'pgaf-saved-'));
});

afterAll(() => rmSync(folder, {recursive: true, force: true}));

const time = '2026-05-04 10:20:30 UTC [42]';

function save(name: string, text: string, encoding: string): string {
  const path = join(folder, name);
  writeFileSync(path, encodeText(text, encoding));
  return path;
}

/** What `pgaf logs` prints of these files. */
async function run(names: readonly string[], more: Partial<Parameters<typeof logs>[1]> = {}) {
  const written = {stdout: '', stderr: ''};
  const never = async () => undefined;
  const flags = {
    ...{config: undefined, cluster: undefined, formation: undefined, follow: false, json: true, secrets: false},
    ...{since: undefined, tail: undefined, grep: undefined, level: undefined, color: false, readOnly: false},
    ...more,
  };
  const io = {
    stdout(text: string) {
      written.stdout += text;
    },
    stderr(text: string) {
      written.stderr += text;
    },
    ask: {passphrase: never, password: never, keyboardInteractive: never, trustHostKey: never},
    signal: new AbortController().signal,
    sleep: never,
  };
  const {status, problem} = await logs(names, flags, io, () => 130);
  const messages = written.stdout
    .split('\n')
    .slice(0, -1)
    .map((line): string => JSON.parse(line).message);
  return {...written, status, problem, messages};
}

test('a log that is not UTF-8 needs --encoding for its letters', async () => {
  const path = save('short.log', `${time} LOG:  user ы\n`, 'ibm866');
  expect(await run([path])).toMatchObject({messages: ['user \ufffd'], status: 0});
  expect(await run([path], {encoding: 'CP866'})).toMatchObject({messages: ['user ы'], stderr: ''});
});

test('an unknown --encoding is refused', async () => {
  const path = save('any.log', 'any', 'utf-8');
  expect(await run([path], {encoding: 'koi-8'})).toMatchObject({
    status: 64,
    problem: {message: 'there is no encoding "koi-8"'},
  });
});

test('the end of a long log in UTF-16 is read without its beginning', async () => {
  const path = join(folder, 'long.log');
  writeFileSync(path, `\ufeff${`${time} LOG:  Сергей\r\n`.repeat(30_000)}`, 'utf16le');
  const messages = new Set<string>();
  const nothing = () => undefined;
  await new Promise(ended =>
    fileEndInput(path, Date.now)?.start({
      entry: ({message}) => messages.add(message),
      caughtUp: nothing,
      problem: nothing,
      ended,
    }),
  );
  expect([...messages]).toEqual(['Сергей']);
});
