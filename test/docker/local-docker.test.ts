import {readFileSync} from 'node:fs';
import {expect, onTestFinished, test} from 'vitest';
import {imageHere, transferImage} from '../../source/bootstrap/apply/copy-image.ts';
import {type LocalDocker, localDocker} from '../../source/docker/local-docker.ts';
import {good} from '../../source/outcome/outcome.ts';
import {type FakeDocker, fakeDocker} from './fake-docker.ts';
import {openLocalHost} from './local-host.ts';

const image = 'citusdata/pg_auto_failover:15';

/** This machine, whose docker is a script. */
function machineWith(script: string): {docker: FakeDocker; own: LocalDocker} {
  const docker = fakeDocker(script);
  onTestFinished(() => docker.remove());
  return {docker, own: localDocker({PATH: `${docker.path('')}:/usr/bin:/bin`})};
}

/** Copies this machine's image to a host. Returns the outcome and what the host received. */
async function handedOn(own: LocalDocker, signal: AbortSignal, afterLoad = '') {
  const target = fakeDocker(`gunzip > "$folder/got"; ${afterLoad}`);
  const host = openLocalHost('vm1');
  onTestFinished(async () => {
    await host.close();
    target.remove();
  });
  const [outcome] = await transferImage(image, imageHere(own), [{host, docker: target.docker}], {
    transferred() {},
    signal,
  });
  return {outcome, got: readFileSync(target.path('got'), 'utf8')};
}

test('an image on this machine is found, and copied completely', async () => {
  const {own} = machineWith(`case $1 in image) echo amd64 ;; save) printf 'the image %s' "$2" ;; esac`);
  expect(await own.architectureOf(image)).toBe('amd64');
  expect(await handedOn(own, new AbortController().signal)).toEqual({
    outcome: good(undefined),
    got: `the image ${image}`,
  });
});

test('one copy goes to all hosts at once with its total, and a host that fails does not stop the others', async () => {
  const bytes = 8 * 1024 ** 2;
  const {own, docker} = machineWith(
    `case $1 in image) echo ${bytes} ;; save) echo saved >>"$folder/saves"; head -c ${bytes} /dev/zero ;; esac`,
  );
  const scripts = [
    'gunzip | wc -c > "$folder/got"',
    'echo "no space left on device" >&2; exit 1',
    'gunzip | wc -c > "$folder/got"',
  ];
  const targets = scripts.map((script, index) => ({...fakeDocker(script), host: openLocalHost(`vm${index + 1}`)}));
  onTestFinished(async () => {
    for (const {host, remove} of targets) await host.close().then(remove);
  });
  const reports: unknown[] = [];
  const {signal} = new AbortController();
  const outcomes = await transferImage(image, imageHere(own), targets, {
    transferred: each => reports.push(each),
    signal,
  });
  expect(outcomes.map(each => each.ok || each.problem.message)).toEqual([
    true,
    expect.stringMatching(/vm2.*no space left on device/),
    true,
  ]);
  for (const target of [targets[0], targets[2]])
    expect(Number(readFileSync(target?.path('got') ?? '', 'utf8'))).toBe(bytes);
  expect(readFileSync(docker.path('saves'), 'utf8')).toBe('saved\n');
  expect(reports.at(-1)).toEqual({what: `${image} to vm1, vm2, vm3`, bytes, totalBytes: bytes});
});

test('a machine without that image, or without Docker, offers no image', async () => {
  const {own} = machineWith('echo "Error: No such image" >&2; exit 1');
  expect(await own.architectureOf(image)).toBeUndefined();
  expect(await localDocker({PATH: '/nonexistent'}).architectureOf(image)).toBeUndefined();
});

test('a failure of `docker save` is reported with its cause', async () => {
  const {own} = machineWith('echo "no space left on device" >&2; exit 1');
  const {outcome} = await handedOn(own, new AbortController().signal);
  expect(outcome).toMatchObject({
    ok: false,
    problem: {message: 'docker save on this machine ended with status 1: no space left on device'},
  });
});

test('`docker load` fails if the containerd store cannot unpack the image, although its status is 0', async () => {
  const {own} = machineWith('echo image');
  const fault = `Error unpacking image ${image}: write /var/lib/containerd/1: no space left on device`;
  const {outcome} = await handedOn(own, new AbortController().signal, `echo Loaded image: ${image}; echo ${fault}`);
  expect(outcome).toMatchObject({ok: false, problem: {message: `docker load on vm1 failed: ${fault}`}});
});

test('the copy of an image ends when it is interrupted', async () => {
  const {own, docker} = machineWith('[ $1 = save ] || exit 1; echo $$ > "$folder/pid"; echo begun; exec sleep 1000');
  const interrupted = new AbortController();
  const ended = handedOn(own, interrupted.signal);
  await expect.poll(() => isThere(docker.path('pid'))).toBe(true);
  const pid = Number(readFileSync(docker.path('pid'), 'utf8'));
  interrupted.abort();
  expect((await ended).outcome?.ok).toBe(false);
  await expect.poll(() => isRunning(pid)).toBe(false);
});

function isThere(file: string): boolean {
  try {
    return readFileSync(file, 'utf8') !== '';
  } catch {
    return false;
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
