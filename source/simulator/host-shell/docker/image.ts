import {createHash} from 'node:crypto';
import {imageFile} from '../../model/machines/host-files.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';
import {waitFor} from '../../shell/wait.ts';
import {formatEach} from '../go-template.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {DockerFailure, dockerTime} from './daemon.ts';

/** The image that the simulated hosts have, or can pull. */
const knownImage = 'citusdata/pg_auto_failover:15';

const bytes = 409_832_448;
const createdAt = Date.UTC(2025, 5, 12, 8, 30, 11);

/** The duration of `docker pull`, in simulated milliseconds. */
const pullMs = 4000;

function isThere({world, host}: ProgramHost): boolean {
  return world.files(host).has(imageFile);
}

/** The id of an image, derived only from its name. */
export function imageId(image: string): string {
  return `sha256:${createHash('sha256').update(image).digest('hex')}`;
}

const inspection = {
  Id: imageId(knownImage),
  Created: dockerTime(createdAt),
  Config: {User: 'postgres'},
  Architecture: 'amd64',
  Size: bytes,
  RootFS: {Layers: [imageId(`${knownImage}/layer`)]},
};

/** Simulates `docker image inspect`. */
export async function inspectImages(
  process: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const names = isThere(place)
    ? [knownImage, 'pgaf-postgres:15', imageId(knownImage), imageId(knownImage).slice(7, 19)]
    : [];
  const isKnown = (name: string) => names.includes(name);
  const missing = options.words.filter(word => !isKnown(word));
  const found = options.words.filter(isKnown).map(() => inspection);
  await outputOf(process).out(formatEach(options.value('format') ?? '{{json .}}', found));
  for (const name of missing) {
    const whole = /[:@]/.test(name) ? name : `${name}:latest`;
    await outputOf(process).error(`Error response from daemon: no such image: ${name}: No such image: ${whole}\n`);
  }
  return missing.length > 0 ? 1 : 0;
}

/** Simulates `docker pull`. Only one image exists. */
export async function dockerPull(
  process: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const [name = ''] = options.words;
  const {registry, repository, tag} = partsOf(name);
  const [known = '', knownTag = ''] = knownImage.split(':');
  if (registry !== 'docker.io') throw new DockerFailure(`Error response from daemon: ${unreachable(registry)}`);
  if (repository !== known) {
    throw new DockerFailure(
      `Error response from daemon: pull access denied for ${repository}, repository does not exist or may require 'docker login': denied: requested access to the resource is denied`,
    );
  }
  if (tag !== knownTag) {
    throw new DockerFailure(
      `Error response from daemon: manifest for ${repository}:${tag} not found: manifest unknown: manifest unknown`,
    );
  }
  const {out} = outputOf(process);
  await out(`${tag}: Pulling from ${repository}\n`);
  const isNew = !isThere(place);
  if (isNew) {
    const layer = imageId(`${knownImage}/layer`).slice(7, 19);
    await out(`${layer}: Pulling fs layer\n`);
    if (!(await waitFor(place.world, pullMs, process.signal))) return 130;
    await out(`${layer}: Pull complete\n`);
    place.world.files(place.host).set(imageFile, '');
  }
  const status = isNew ? 'Downloaded newer image for' : 'Image is up to date for';
  await out(`Digest: ${imageId(`${knownImage}/digest`)}\nStatus: ${status} ${name}\n`);
  await out(`docker.io/${repository}:${tag}\n`);
  return 0;
}

/** Simulates `docker manifest inspect`, which asks the registry about an image without pulling it. */
export async function inspectManifest(
  process: SimulatedProcess,
  _place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const {registry, repository, tag} = partsOf(options.words.at(-1) ?? '');
  const [known = '', knownTag = ''] = knownImage.split(':');
  const transport = 'failed to configure transport: error pinging v2 registry';
  if (registry !== 'docker.io') throw new DockerFailure(`${transport}: ${unreachable(registry)}`);
  if (repository !== known)
    throw new DockerFailure(
      'errors:\ndenied: requested access to the resource is denied\nunauthorized: authentication required\n',
    );
  const name = `${registry}/${repository}:${tag}`;
  if (tag !== knownTag) throw new DockerFailure(`no such manifest: ${name}`);
  const answer = {Ref: name, Descriptor: {platform: {architecture: 'amd64', os: 'linux'}}};
  await outputOf(process).out(`${JSON.stringify(answer, undefined, '\t')}\n`);
  return 0;
}

function partsOf(name: string): {registry: string; repository: string; tag: string} {
  const [, registry = 'docker.io', repository = '', tag = 'latest'] =
    /^(?:([^/]*[.:][^/]*|localhost)\/)?([^:@]+)(?::([^@]+))?/.exec(name) ?? [];
  return {registry, repository, tag};
}

/** The error for an unreachable registry. The simulated hosts can reach only Docker Hub. */
function unreachable(registry: string): string {
  const [name = ''] = registry.split(':');
  const isNumber = /^[\d.]+$/.test(name) || name === 'localhost';
  const place = registry.includes(':') ? registry : `${registry}:443`;
  const why = isNumber
    ? ` ${place.replace('localhost', '127.0.0.1')}: connect: connection refused`
    : `: lookup ${name}: no such host`;
  return `Get "https://${registry}/v2/": dial tcp${why}`;
}
