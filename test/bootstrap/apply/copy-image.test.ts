import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {imageOn, transferImage} from '../../../source/bootstrap/apply/copy-image.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';

/** A host whose Docker is this script. */
function hostWith(name: string, script: string) {
  const session = async ([program = '', ...words]: readonly string[]) => {
    const child = spawn(program, words);
    const {stdin, stdout, stderr} = child;
    const ended = once(child, 'close').then(([exitCode, signal]) => ({exitCode, signal}));
    return good({stdin, stdout, stderr, ended, resize: () => undefined, close: () => child.kill()});
  };
  const host = {name, session, run: async () => good({exitCode: 0, signal: null, stdout: '3000000', stderr: ''})};
  return {host, docker: ['sh', '-c', script, 'docker']};
}

async function copy(save: string) {
  const file = join(temporaryFolder(), 'image.gz');
  const progress: number[] = [];
  const outcomes = await transferImage('image', imageOn(hostWith('vm1', save)), [hostWith('vm2', `cat >${file}`)], {
    transferred: ({bytes}) => progress.push(bytes),
    signal: new AbortController().signal,
  });
  return {outcomes, progress, loaded: readFileSync(file)};
}

test('an image leaves its host compressed, and the progress counts its own bytes', async () => {
  const {outcomes, progress, loaded} = await copy('head -c 3000000 /dev/zero');
  expect(outcomes).toEqual([{ok: true}]);
  expect(loaded.length).toBeLessThan(30_000);
  await expect.poll(() => progress.at(-1)).toBe(3_000_000);
});

test('a failure of `docker save` fails the copy, although gzip succeeds', async () => {
  const {outcomes} = await copy('echo half; echo no space left >&2; exit 1');
  expect(outcomes).toMatchObject([{ok: false, problem: {message: expect.stringContaining('no space left')}}]);
});
