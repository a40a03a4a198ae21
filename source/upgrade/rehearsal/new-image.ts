import type {StepTools} from '../../actions/action.ts';
import {buildImage} from '../../bootstrap/apply/build-image.ts';
import {imageOn, transferImage} from '../../bootstrap/apply/copy-image.ts';
import {pullImage} from '../../bootstrap/apply/pull-image.ts';
import {extensionNeeds} from '../../bootstrap/checks/extension-needs.ts';
import {imageMistake} from '../../bootstrap/checks/software-check.ts';
import {buildWords, builtImageNamed, dockerfileOf} from '../../bootstrap/files/built-image.ts';
import {imageSurveyCommand, surveySoftware} from '../../bootstrap/survey/image/software.ts';
import {type ImageIdentity, imageIdentityWords, parseImageIdentity} from '../../docker/image-identity.ts';
import type {NodeContainer} from '../../exec/node-session.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {UpgradeContext} from '../upgrade-context.ts';

/** The version to upgrade to, and an image that has it. */
export type UpgradeTarget = {major: number; image: string};

/** Undefined if the host does not have the image. */
export async function imageIdentityOn(
  host: HostConnection | undefined,
  docker: readonly string[],
  image: string,
): Promise<ImageIdentity | undefined> {
  const ran = await host?.run([...docker, ...imageIdentityWords(image)], {deadlineMs: 30_000});
  return ran?.ok === true && ran.value.exitCode === 0 ? parseImageIdentity(ran.value.stdout) : undefined;
}

/** The hosts that have the image which one of them knows by this ID. */
export function hostsWithImage(images: ReadonlyMap<string, ImageIdentity | undefined>, id: string): readonly string[] {
  const wanted = [...images.values()].find(each => each?.id === id);
  return [...images].flatMap(([host, each]) => (wanted !== undefined && each?.content === wanted.content ? host : []));
}

/** Brings the image to the host of a node, checks it, and returns its ID. */
export async function provideImage(
  work: UpgradeContext,
  place: NodeContainer,
  {major, image}: UpgradeTarget,
  tools: StepTools,
): Promise<Outcome<string>> {
  const {host, docker} = place;
  const {locale} = work.configuration.bootstrap;
  const fetched =
    (await imageIdentityOn(host, docker, image)) === undefined
      ? await fetchImage(work, place, image, tools)
      : good(undefined);
  if (!fetched.ok) return fetched;
  const software = await surveySoftware(imageSurveyCommand(docker, image), argv =>
    host.run(argv, {deadlineMs: 60_000, signal: tools.signal}),
  );
  if (!software.ok) return software;
  const extensions = extensionNeeds(work.configuration.bootstrap, []);
  const mistake = imageMistake(software.value, {image, locale, others: [], extensions});
  if (mistake !== undefined) return bad('configuration', mistake.message, {remedy: mistake.remedy});
  if (software.value.postgres !== major)
    return bad('configuration', `the image ${image} has PostgreSQL ${software.value.postgres}, not ${major}`);
  const id = (await imageIdentityOn(host, docker, image))?.id;
  return id === undefined ? bad('command-failed', `${host.name} no longer has the image ${image}`) : good(id);
}

async function fetchImage(
  {configuration, collector}: UpgradeContext,
  {host, docker}: NodeContainer,
  image: string,
  tools: StepTools,
): Promise<Outcome<undefined>> {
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
