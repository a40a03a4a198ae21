import {execFile} from 'node:child_process';
import {existsSync, mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {expect, test} from 'vitest';
import {editInEditor} from '../../../source/commands/console/edit-configuration.ts';
import {terminalArguments} from '../../../source/commands/console/run-on-terminal.ts';
import {bad} from '../../../source/outcome/outcome.ts';
import {singleQuoteWord} from '../../../source/text/quoting.ts';

const run = promisify(execFile);

test.skipIf(!existsSync('/usr/bin/script')).each(['sh', 'bash'])(
  'under %s, an editor that ctrl-z stops is continued, and its exit status counts',
  async shell => {
    const editor = "sh -c 'kill -TSTP $$; kill -STOP $$; echo saved; exit 3'";
    const line = [shell, ...terminalArguments(editor, [])].map(singleQuoteWord).join(' ');
    const {stdout} = await run('script', ['-qc', `${line}; echo "status $?"`, '/dev/null']);
    expect(stdout).toMatch(/^saved\s+status 3/m);
  },
);

test('an invalid file is shown with its mistake, and opened again until the user declines', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pgaf-edit-'));
  const file = join(folder.path, 'pgaf.yaml');
  writeFileSync(file, 'hosts: [');
  const mistake = bad('configuration', 'line 1 lacks a bracket');
  const answers = ['\n', 'q\n'];
  let shown = '';
  async function runOnTerminal(command: string, words: readonly string[]): Promise<number> {
    const running = run('sh', ['-c', `${command} "$@"; echo $? >&2`, 'sh', ...words]);
    running.child.stdin?.end(words.includes(file) ? undefined : answers.shift());
    const {stdout, stderr} = await running;
    shown += stdout;
    return Number(stderr);
  }
  const edited = await editInEditor({file, runOnTerminal, readAgain: async () => mistake}, {EDITOR: 'echo editing'});
  expect(edited).toEqual(mistake);
  expect(shown).toMatch(/^(?:editing \S+\n\nline 1 lacks a bracket\nEnter edits the file again.*\n){2}$/);
});
