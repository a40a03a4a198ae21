import type {StepTools} from '../../actions/action.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {type ImageIdentity, imageIdentityWords, parseImageIdentity} from '../../docker/image-identity.ts';
import type {NodeContainer} from '../../exec/node-session.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {buildWords, builtImageNamed, dockerfileOf} from '../files/built-image.ts';
import {buildImage} from './build-image.ts';
import {imageOn, transferImage} from './copy-image.ts';
import {pullImage} from './pull-image.ts';

type ImageOwners = {configuration: ClusterConfiguration; collector: {host(name: string): HostConnection | undefined}};

/** Undefined if the host does not have the image. */
export async function imageIdentityOn(
  host: HostConnection | undefined,
  docker: readonly string[],
  image: string,
): Promise<ImageIdentity | undefined> {
  const ran = await host?.run([...docker, ...imageIdentityWords(image)], {deadlineMs: 30_000});
  return ran?.ok === true && ran.value.exitCode === 0 ? parseImageIdentity(ran.value.stdout) : undefined;
}

/** Gives a host an image that it lacks: from another host, by building it, or from its registry. */
export async function ensureImage(
  {configuration, collector}: ImageOwners,
  {host, docker}: NodeContainer,
  image: string,
  tools: StepTools,
): Promise<Outcome<undefined>> {
  if ((await imageIdentityOn(host, docker, image)) !== undefined) return good(undefined);
  for (const other of configuration.hosts) {
    const owner = collector.host(other.name);
    if (owner === undefined || (await imageIdentityOn(owner, other.docker, image)) === undefined) continue;
    const [copied = good(undefined)] = await transferImage(
      image,
      imageOn({host: owner, docker: other.docker}),
      [{host, docker}],
      tools,
    );
    return copied;
  }
  const {locale} = configuration.bootstrap;
  const own = builtImageNamed(image);
  tools.note(`${host.name} ${own === undefined ? 'pulls' : 'builds'} ${image}`);
  if (own !== undefined)
    return buildImage(
      {kind: 'build', host: host.name, image, argv: [...docker, ...buildWords(own, locale)], input: dockerfileOf(own)},
      host,
      tools,
    );
  const show = (bytes: number, totalBytes?: number) => tools.transferred({what: image, bytes, totalBytes});
  return pullImage(host, {argv: [...docker, 'pull', image], image}, show, tools.signal);
}
