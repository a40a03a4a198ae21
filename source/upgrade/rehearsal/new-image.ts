import type {StepTools} from '../../actions/action.ts';
import {ensureImage, imageIdentityOn} from '../../bootstrap/apply/ensure-image.ts';
import {extensionNeeds} from '../../bootstrap/checks/extension-needs.ts';
import {imageMistake} from '../../bootstrap/checks/software-check.ts';
import {imageSurveyCommand, surveySoftware} from '../../bootstrap/survey/image/software.ts';
import type {ImageIdentity} from '../../docker/image-identity.ts';
import type {NodeContainer} from '../../exec/node-session.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {UpgradeContext} from '../upgrade-context.ts';

/** The version to upgrade to, and an image that has it. */
export type UpgradeTarget = {major: number; image: string};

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
  const fetched = await ensureImage(work, place, image, tools);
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
