import {PassThrough} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {constants, createGunzip, createGzip} from 'node:zlib';
import type {StepTools} from '../../actions/action.ts';
import {fixToResume} from '../../actions/run/early-end.ts';
import type {ImageOutput, LocalDocker} from '../../docker/local-docker.ts';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {withinMs} from '../../scheduling/timer.ts';
import {keepErrorTail} from '../../ssh/error-tail.ts';
import type {HostConnection, SshSession} from '../../ssh/host-connection.ts';
import {checkedPipe} from '../../text/checked-pipe.ts';
import {fewNames} from '../../text/words.ts';

/** A machine that has an image. */
export type ImageSource = {
  name: string;
  sizeOf(image: string): Promise<number | undefined>;
  /** The image with gzip, which every Docker loads. The line of a laptop is the slowest link. */
  save(image: string, signal: AbortSignal): Promise<Outcome<ImageOutput>>;
};

type ImageTarget = {host: Pick<HostConnection, 'name' | 'run' | 'session'>; docker: readonly string[]};

const startDeadlineMs = 30_000;
/** An image has about 500 MB. A transfer that takes longer than this is stuck. */
const wholeDeadlineMs = 30 * 60_000;

const saveScript = checkedPipe('"$@"', 'gzip -1');
const chunkSize = 256 * 1024;

export function imageOn({host, docker}: ImageTarget): ImageSource {
  return {
    name: host.name,
    async sizeOf(image) {
      const argv = [...docker, 'image', 'inspect', '--format', '{{.Size}}', image];
      const answer = await host.run(argv, {deadlineMs: startDeadlineMs});
      return (answer.ok && Number(answer.value.stdout)) || undefined;
    },
    save: (image, signal) =>
      host.session(['sh', '-c', saveScript, 'save', ...docker, 'save', image], {
        deadlineMs: startDeadlineMs,
        signal,
        afterLoss: ['true'],
      }),
  };
}

export function imageHere({sizeOf, save}: LocalDocker): ImageSource {
  return {
    name: 'this machine',
    sizeOf,
    async save(image, signal) {
      const plain = save(image, signal);
      const stdout = plain.stdout.pipe(createGzip({level: constants.Z_BEST_SPEED, chunkSize}));
      plain.stdout.on('close', () => stdout.end());
      return good({...plain, stdout});
    },
  };
}

/**
 * Pipes one `docker save` through this machine into `docker load` on all targets at once, and returns the outcome of each. A target that fails does not
 * stop the others. Docker loads an image completely or not at all.
 */
export async function transferImage(
  image: string,
  from: ImageSource,
  targets: readonly ImageTarget[],
  {transferred, signal}: Pick<StepTools, 'transferred' | 'signal'>,
): Promise<readonly Outcome<undefined>[]> {
  // `docker save` and `docker load` both exit when their pipe closes, so nothing else has to stop them.
  const ending = AbortSignal.any([signal, AbortSignal.timeout(wholeDeadlineMs)]);
  const totalBytes = await from.sizeOf(image);
  const saving = await from.save(image, ending);
  if (!saving.ok) return targets.map(() => saving);
  const source = saving.value;
  const saved = endOf(source, `docker save on ${from.name}`);
  const what = `${image} to ${fewNames(targets.map(({host}) => host.name))}`;
  let bytes = 0;
  let receivers = targets.length;
  const packed = source.stdout.pipe(new PassThrough());
  const branches = targets.map(target => ({target, branch: packed.pipe(new PassThrough())}));
  // Only the size of the unpacked image is known beforehand. `docker load` reports a damaged stream.
  const counted = createGunzip({chunkSize}).on('error', () => undefined);
  packed.pipe(counted).on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    transferred({what, bytes, totalBytes});
  });
  // A lost connection destroys the stream without an end.
  source.stdout.on('close', () => packed.end());
  return Promise.all(
    branches.map(async ({target, branch}) => {
      const sent = await send(branch, target, ending);
      if (sent.ok) {
        const [origin, loaded] = await Promise.all([saved, sent.value.loaded]);
        return origin.ok ? loaded : origin;
      }
      packed.unpipe(branch);
      receivers -= 1;
      if (receivers === 0) source.close();
      else packed.resume();
      const message = `the image could not be copied from ${from.name} to ${target.host.name}: ${sent.problem.message}`;
      return bad('closed', message, {remedy: fixToResume});
    }),
  );
}

async function send(
  image: PassThrough,
  {host, docker}: ImageTarget,
  signal: AbortSignal,
): Promise<Outcome<{loaded: Promise<Outcome<undefined>>}>> {
  const options = {deadlineMs: startDeadlineMs, signal, afterLoss: ['true']};
  const loading = await host.session([...docker, 'load', '--quiet'], options);
  if (!loading.ok) return loading;
  const session = loading.value;
  const loaded = endOfLoad(session, host.name);
  try {
    await pipeline(image, session.stdin);
    return good({loaded});
  } catch (error) {
    // If `docker load` has ended first, its own words say more than the broken pipe.
    const ended = await withinMs(loaded, 2000);
    session.close();
    return ended?.ok === false ? ended : bad('closed', errorText(error));
  }
}

/** With the containerd store, `docker load` ends with status 0 although it could not unpack the image, as on a full disk. */
async function endOfLoad(session: SshSession, host: string): Promise<Outcome<undefined>> {
  const output = keepErrorTail(session.stdout);
  const ended = await endOf(session, `docker load on ${host}`);
  const [fault] = /^Error unpacking image .*/m.exec(output()) ?? [];
  if (!ended.ok || fault === undefined) return ended;
  return bad('command-failed', `docker load on ${host} failed: ${fault}`, {
    remedy: `check the disk space on ${host}: df -h /var/lib/containerd; ${fixToResume}`,
  });
}

async function endOf({ended, stderr}: Pick<SshSession, 'ended' | 'stderr'>, what: string): Promise<Outcome<undefined>> {
  const words = keepErrorTail(stderr);
  const {exitCode, problem} = await ended;
  if (problem !== undefined) return {ok: false, problem};
  if (exitCode === 0) return good(undefined);
  return bad('command-failed', `${what} ended with status ${exitCode ?? '?'}: ${words()}`);
}
