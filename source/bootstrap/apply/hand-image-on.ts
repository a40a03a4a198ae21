import {PassThrough} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {bad, errorText, good, type Outcome} from '../../cluster/problem.ts';
import type {ImageOutput} from '../../docker/own-docker.ts';
import type {HostConnection, Session} from '../../ssh/host-connection.ts';
import {resumes} from './adapters.ts';

/** The source of an image, and the host that should get it. */
type ImageWay = {
  from: {name: string; save(image: string, signal: AbortSignal): Promise<Outcome<ImageOutput>>};
  to: {host: HostConnection; docker: readonly string[]};
  image: string;
};

const startDeadlineMs = 30_000;
/** An image has about 500 MB. A transfer that takes longer than this is stuck. */
const wholeDeadlineMs = 30 * 60_000;
const sayEveryBytes = 64 * 1024 * 1024;

/** Returns an image source that runs `docker save` on a host. */
export function imageOn(host: HostConnection, docker: readonly string[]): ImageWay['from'] {
  return {
    name: host.name,
    save: (image, signal) =>
      host.session([...docker, 'save', image], {deadlineMs: startDeadlineMs, signal, afterLoss: ['true']}),
  };
}

/**
 * Pipes `docker save` at the source through this machine into `docker load` at the target. `say` is called with the bytes so far. Docker loads an
 * image completely or not at all.
 */
export async function handImageOn(
  {from, to, image}: ImageWay,
  say: (bytes: number) => void,
  signal: AbortSignal,
): Promise<Outcome<void>> {
  // `docker save` and `docker load` both exit when their pipe closes, so nothing else has to stop them.
  const ending = AbortSignal.any([signal, AbortSignal.timeout(wholeDeadlineMs)]);
  const options = {deadlineMs: startDeadlineMs, signal: ending, afterLoss: ['true']};
  const source = await from.save(image, ending);
  if (!source.ok) return source;
  const target = await to.host.session([...to.docker, 'load', '--quiet'], options);
  if (!target.ok) {
    source.value.close();
    return target;
  }
  const words = [collect(source.value.stderr), collect(target.value.stderr), collect(target.value.stdout)];
  try {
    await pipeline(source.value.stdout, counter(say), target.value.stdin);
  } catch (error) {
    source.value.close();
    target.value.close();
    return bad('closed', `the image could not be copied from ${from.name} to ${to.host.name}: ${errorText(error)}`, {
      remedy: resumes,
    });
  }
  const saved = await endOf(source.value, `docker save on ${from.name}`, words[0]);
  const loaded = await endOf(target.value, `docker load on ${to.host.name}`, words[1]);
  return saved.ok ? loaded : saved;
}

function counter(say: (bytes: number) => void): PassThrough {
  const counted = new PassThrough();
  let bytes = 0;
  let reportedBytes = 0;
  counted.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes - reportedBytes < sayEveryBytes) return;
    reportedBytes = bytes;
    say(bytes);
  });
  return counted;
}

async function endOf(
  {ended}: Pick<ImageOutput, 'ended'>,
  what: string,
  words: (() => string) | undefined,
): Promise<Outcome<void>> {
  const {exitCode, problem} = await ended;
  if (problem !== undefined) return {ok: false, problem};
  if (exitCode === 0) return good(undefined);
  return bad('command-failed', `${what} ended with status ${exitCode ?? '?'}: ${words?.().trim() ?? ''}`);
}

function collect(stream: Session['stdout']): () => string {
  let text = '';
  stream.on('data', chunk => {
    text = (text + String(chunk)).slice(-2000);
  });
  return () => text;
}
