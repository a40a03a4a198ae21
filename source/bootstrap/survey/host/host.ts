import {upgradeNoteName} from '../../../cluster/readings/notes/upgrade-note.ts';
import {problemOf} from '../../../cluster/sample.ts';
import type {HostConfiguration} from '../../../config/configuration.ts';
import {portsOf, routerContainer} from '../../../config/router-settings.ts';
import {dockerProblem} from '../../../docker/docker-problem.ts';
import {imageIdentityWords, parseImageIdentity} from '../../../docker/image-identity.ts';
import {identityOutside} from '../../../docker/pg-autoctl/identify.ts';
import {parseIdentity} from '../../../docker/pg-autoctl/node-identity.ts';
import {bad, type Outcome, type Problem} from '../../../outcome/outcome.ts';
import {memoize} from '../../../scheduling/memoize.ts';
import type {CommandResult, HostConnection} from '../../../ssh/host-connection.ts';
import {isApplicationFile} from '../../files/application.ts';
import {archiveFolderName, archiveScriptName, archiveSettingsName} from '../../files/archive-files.ts';
import {builtImageNamed} from '../../files/built-image.ts';
import type {DesiredCluster, DesiredContainer} from '../../files/desired-cluster.ts';
import {extensionsInFile} from '../../files/extensions.ts';
import {passwordFileName} from '../../files/password-file.ts';
import {routerFileNames} from '../../files/router/router-service.ts';
import {parseSecrets, secretsFileName} from '../../files/secrets.ts';
import {containerOf, encryptionOf, registrationOf} from '../container.ts';
import {surveyExtensions} from '../extensions.ts';
import {containerSurveyCommand, type ImageSoftware, imageSurveyCommand, surveySoftware} from '../image/software.ts';
import type {ServerSurvey} from '../server.ts';
import {surveyServer} from '../server.ts';
import {surveyCertificates} from './certificate-files.ts';
import {
  type ContainerSurvey,
  type HostSurvey,
  hostFactsScript,
  parseHostFacts,
  type VolumeSurvey,
  volumeFolders,
} from './facts.ts';
import {type FolderSurvey, surveyFolder} from './folder.ts';
import {listenerOn} from './listener.ts';
import {projectOn} from './project-on-host.ts';
import {type HiddenFile, readHostFile} from './read-host-file.ts';
import {surveyRouter} from './router.ts';
import {type ExistenceChecker, openInquiry, type SurveyCommandRunner} from './run-on-host.ts';
import {surveyStorage} from './storage.ts';

/** The files that a bootstrap keeps in its folder on a host. */
const fileNames = ['docker-compose.yml', 'gate.sh'] as const;

const deadlineMs = 15_000;
/** The deadline for `compose version`. Compose v1 starts slowly on a busy host. */
const composeDeadlineMs = 60_000;

/** Collects all facts about one host that a plan needs. Changes nothing on the host. */
export async function surveyHost(
  cluster: DesiredCluster,
  {name, docker}: Pick<HostConfiguration, 'name' | 'docker'>,
  connection: Pick<HostConnection, 'run' | 'link'>,
  now: () => number,
): Promise<HostSurvey> {
  const run = (argv: readonly string[], milliseconds = deadlineMs) => connection.run(argv, {deadlineMs: milliseconds});
  const here = [cluster.monitor, ...cluster.nodes].filter(each => each.host === name);
  const askedAt = now();
  // The monitor needs little space, so its disk is measured only if the host has no node.
  const nodes = here.filter(each => each !== cluster.monitor);
  const folders = [...storageFolders(nodes.length > 0 ? nodes : here), ...volumeFolders];
  const facts = await run(['sh', '-c', hostFactsScript, 'survey', ...folders]);
  if (!facts.ok) return unreachableHost(name, problemOf(connection.link()) ?? facts.problem);
  const answeredAt = now();
  const inquiry = openInquiry(name, docker, run);
  const [version, files, image, compose] = await Promise.all([
    run([...docker, 'version', '--format', '{{.Server.Version}}']),
    surveyFolder(cluster, docker, inquiry.run).then(folder => filesOf(folder, inquiry.run)),
    imageOf(cluster, name, docker, inquiry, run),
    composeOf(docker, inquiry.run),
  ]);
  const known = {...unreachableHost(name, undefined), ...parseHostFacts(facts.value.stdout, askedAt, answeredAt)};
  const dockerVersion = versionOf(version, name, docker);
  if ('problem' in dockerVersion) return {...known, docker: dockerVersion, ...files};

  const containers = new Map<string, ContainerSurvey>();
  const volumes = new Map<string, VolumeSurvey>();
  const servers = new Map<string, ServerSurvey>();
  const inspect = async (container: string) => {
    const found = await containerOf(cluster, container, docker, inquiry.runDocker);
    return found.ok ? found.value : undefined;
  };
  const surveyContainer = async (each: DesiredContainer) => {
    const {container, storage} = each;
    const found = await inspect(container);
    if (found !== undefined) containers.set(container, found);
    if (found?.state !== 'running') {
      const runs = {run, runDocker: inquiry.runDocker};
      volumes.set(container, await surveyStorage(cluster.image, storage, docker, image !== undefined, runs));
      return;
    }
    const hasExtensions = [
      cluster.settings.extensions,
      extensionsInFile(files.files.get('docker-compose.yml')),
      builtImageNamed(found.image)?.packages,
    ].some((list = []) => list.length > 0);
    const [server, registration, encryption, software, extensions] = await Promise.all([
      surveyServer(each, docker, run),
      registrationOf(container, docker, run),
      encryptionOf(each, docker, run),
      surveySoftware(containerSurveyCommand(docker, container), run),
      hasExtensions && each !== cluster.monitor ? surveyExtensions(each, docker, run) : undefined,
    ]);
    if (server !== undefined) servers.set(container, {...server, ...(extensions && {extensions})});
    containers.set(container, {
      ...found,
      ...(registration && {registration}),
      ...(encryption && {encryption}),
      ...(software.ok && {software: software.value}),
    });
  };
  const findFormerMonitor = async () => {
    // A monitor that moves to another host has to be stopped on its old host.
    const former = await inspect(cluster.monitor.container);
    if (former !== undefined) containers.set(cluster.monitor.container, former);
  };
  const [certificates, strays, router] = await Promise.all([
    image === undefined ? undefined : surveyCertificates(cluster, name, docker, run),
    straysOf(cluster, docker, inquiry, run),
    surveyRouter(cluster, files, docker, inquiry),
    ...here.map(surveyContainer),
    ...(cluster.monitor.host === name ? [] : [findFormerMonitor()]),
  ]);
  // What was not read may still exist: a container that runs, an image, or the file with the passwords. No plan may build on such a survey.
  const unread = inquiry.unread();
  if (unread !== undefined) return {...known, docker: {problem: unread}, ...files};
  const {router: ports} = cluster.settings;
  const ofRouter = ports === undefined || router.router?.container?.state === 'running' ? [] : portsOf(ports);
  const needed = [...here.filter(({container}) => !containers.has(container)).map(({port}) => port), ...ofRouter];
  const listeners = new Map<number, string>();
  for (const port of needed.filter(each => known.listeningPorts.includes(each))) {
    const listener = await listenerOn(port, docker, run);
    if (listener !== undefined) listeners.set(port, listener);
  }
  return {
    ...known,
    listeners,
    docker: dockerVersion,
    compose,
    image,
    containers,
    ...strays,
    ...router,
    volumes,
    servers,
    certificates,
    ...files,
  };
}

/** The data folders on the host, and their parents, which count while a data folder does not exist yet. */
function storageFolders(here: readonly DesiredContainer[]): readonly string[] {
  return here.flatMap(({storage}) => {
    if ('volume' in storage) return [];
    const parts = storage.path.split('/').filter(part => part !== '');
    return parts.map((_, index) => `/${parts.slice(0, parts.length - index).join('/')}`);
  });
}

function unreachableHost(host: string, unreachable: Problem | undefined): HostSurvey {
  return {
    host,
    unreachable,
    architecture: undefined,
    memoryBytes: undefined,
    freeBytes: undefined,
    clockSkewSeconds: undefined,

    docker: undefined,
    compose: undefined,
    image: undefined,
    listeningPorts: [],
    addresses: [],
    cutOff: [],
    peers: [],
    containers: new Map(),
    strays: [],
    strayVolumes: [],
    volumes: new Map(),
    servers: new Map(),
    folder: undefined,
    files: new Map(),
    hidden: [],
    certificates: undefined,
    secrets: undefined,
    applications: new Map(),
  };
}

function versionOf(
  result: Outcome<CommandResult>,
  host: string,
  docker: readonly string[],
): NonNullable<HostSurvey['docker']> {
  if (!result.ok) return {problem: result.problem};
  const {exitCode, stdout, stderr} = result.value;
  const version = stdout.trim();
  if (exitCode === 0 && version !== '') return {version};
  return {problem: dockerProblem({host, docker, exitCode, stderr})};
}

/** The Compose command of a host: the docker plugin if there is one, otherwise the standalone docker-compose (1.29). */
async function composeOf(docker: readonly string[], run: SurveyCommandRunner): Promise<readonly string[] | undefined> {
  const plugin = [...docker, 'compose'];
  const standalone = [...docker.slice(0, -1), 'docker-compose'];
  // The standalone one needs a second of CPU time to start.
  for (const argv of [plugin, standalone]) {
    const answer = await run([...argv, 'version', '--short'], composeDeadlineMs);
    if (answer.ok && answer.value.exitCode === 0 && readsFilesWithoutVersion(answer.value.stdout)) return argv;
  }
  return undefined;
}

/** Before 1.27, Compose reads a file without `version` as format 1, which has no `services`. */
function readsFilesWithoutVersion(version: string): boolean {
  const [, major, minor] = /(\d+)\.(\d+)/.exec(version) ?? [];
  return major === undefined || Number(major) > 1 || Number(minor) >= 27;
}

/** An image never changes, and a change surveys its hosts several times with the same settings. The key is the host and the ID of the image. */
const knownSoftware = memoize((_settings: DesiredCluster['settings']) => new Map<string, Outcome<ImageSoftware>>());

async function imageOf(
  {image, settings}: DesiredCluster,
  host: string,
  docker: readonly string[],
  inquiry: ExistenceChecker,
  run: SurveyCommandRunner,
): Promise<HostSurvey['image']> {
  const answer = await inquiry.runDocker([...docker, ...imageIdentityWords(image)]);
  if (!answer.ok || answer.value.exitCode !== 0) return undefined;
  const identity = parseImageIdentity(answer.value.stdout);
  const [known, key] = [knownSoftware(settings), `${host} ${identity.id}`];
  const software =
    known.get(key) ?? (await surveySoftware(imageSurveyCommand(docker, image, settings.parameters), run));
  if (software.ok) known.set(key, software);
  return {...identity, software};
}

/** The system identifier of a container's data, whether the container runs or not. */
async function systemIdentifierOf(
  container: string,
  docker: readonly string[],
  run: SurveyCommandRunner,
): Promise<string | undefined> {
  const answer = await run(identityOutside(docker, container));
  if (!answer.ok) return undefined;
  return answer.value.stdout.split('\n').flatMap(line => parseIdentity(line) ?? [])[0]?.systemIdentifier;
}

/** The containers and volumes that earlier bootstraps created on a host, and that are no longer in the configuration. */
async function straysOf(
  cluster: DesiredCluster,
  docker: readonly string[],
  inquiry: ExistenceChecker,
  run: SurveyCommandRunner,
): Promise<Pick<HostSurvey, 'strays' | 'strayVolumes'>> {
  const {containers, volumes} = await projectOn(cluster, docker, inquiry.runDocker);
  const described = [cluster.monitor, ...cluster.nodes];
  // If somebody else's Compose project has the same name, its volumes cannot be distinguished from the cluster's.
  const isShared = containers.some(each => !each.isOwn);
  const strays = containers.filter(
    each =>
      each.isOwn &&
      each.container !== routerContainer(cluster) &&
      described.every(({container}) => container !== each.container),
  );
  return {
    strays: await Promise.all(
      strays.map(async ({container, status}) => ({
        container,
        isRunning: /^(Up|Restarting)/.test(status),
        systemIdentifier: await systemIdentifierOf(container, docker, run),
      })),
    ),
    strayVolumes: isShared
      ? []
      : volumes.filter(volume => described.every(({storage}) => !('volume' in storage) || storage.volume !== volume)),
  };
}

/** Reads the files in the cluster's folder. Files with passwords are returned in separate fields. */
async function filesOf(
  folder: FolderSurvey | undefined,
  run: SurveyCommandRunner,
): Promise<Pick<HostSurvey, 'folder' | 'files' | 'secrets' | 'applications' | 'hidden' | 'hasPasswordFile'>> {
  const hidden: HiddenFile[] = [];
  const read = async (names: readonly string[]) => {
    const texts = new Map<string, string>();
    if (folder === undefined) return texts;
    const found = await Promise.all(names.map(name => readHostFile(`${folder.path}/${name}`, run)));
    for (const [index, name] of names.entries()) {
      const text = found[index];
      if (typeof text === 'string') texts.set(name, text);
      else if (text !== undefined) hidden.push(text);
    }
    return texts;
  };
  const names = folder?.names ?? [];
  const [files, secrets, applications] = await Promise.all([
    read([
      ...fileNames,
      ...[...routerFileNames, upgradeNoteName].filter(name => names.includes(name)),
      ...(names.includes(archiveFolderName) ? [archiveSettingsName, archiveScriptName] : []),
    ]),
    read([secretsFileName]),
    read(names.filter(isApplicationFile)),
  ]);
  return {
    folder,
    files,
    applications,
    hidden,
    secrets: parseSecrets(secrets.get(secretsFileName) ?? ''),
    hasPasswordFile: names.includes(passwordFileName),
  };
}

/** The survey of a host that is not connected. */
export function notConnected(host: string): HostSurvey {
  return unreachableHost(host, bad('not-connected', `${host} is not connected`).problem);
}
