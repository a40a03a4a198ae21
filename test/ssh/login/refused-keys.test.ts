import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {askNobody} from '../../../source/ssh/ask.ts';
import {Authentication} from '../../../source/ssh/login/authenticate.ts';
import {SshQuestions} from '../../../source/ssh/login/questions.ts';

test('a question for a password comes with the keys that the host has refused', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-refused-'));
  onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
  const file = join(folder, 'id_ed25519');
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file]);
  const refused: (readonly string[])[] = [];
  const questions = new SshQuestions({
    ...askNobody,
    password(_user, _host, _again, refusedKeys = []) {
      refused.push(refusedKeys);
      return Promise.resolve(undefined);
    },
  });
  const settings = {
    ...{name: 'vm1', address: 'vm1', port: 22, user: 'root'},
    ...{identityFiles: [file], identitiesOnly: true, agentSocket: undefined, knownHostsFiles: [], jump: []},
  };
  const authentication = new Authentication(
    settings,
    questions,
    task => task(),
    () => undefined,
  );
  const accepted = ['publickey', 'password'];
  await authentication.next(null);
  expect(await authentication.next(accepted)).toMatchObject({type: 'agent'});
  await authentication.next(accepted);
  expect(refused).toEqual([[expect.stringContaining(`key ${file} (SHA256:`)]]);
});
