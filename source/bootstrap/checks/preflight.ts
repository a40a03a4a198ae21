import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {likelyMilliseconds} from '../../config/likely-milliseconds.ts';
import type {ProblemKind} from '../../outcome/outcome.ts';
import {duration} from '../../text/duration.ts';
import {certificateMistakes} from '../files/certificates.ts';
import {type BootstrapChoices, noChoices} from '../files/choices.ts';
import {clusterOfFile, composeFile, isFileOf} from '../files/compose-file.ts';
import {isCreatedByBootstrap, signature} from '../files/compose-project.ts';
import {type DesiredCluster, type DesiredContainer, folderOn} from '../files/desired-cluster.ts';
import {secretsFileName} from '../files/secrets.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {containerChecks} from './container-checks.ts';
import {diskCheck, imageSpaceChecks} from './disk-check.ts';
import {encryptionChecks} from './encryption-checks.ts';
import {snapChecks} from './folder-check.ts';
import {failedCheck, type HostCheck, passedCheck, warnedCheck} from './host-check.ts';
import {imageCheck} from './image-check.ts';
import {memoryCheck} from './memory-check.ts';
import {nameCheck} from './name-check.ts';
import {lastingAddressChecks, peersCheck} from './peers-check.ts';
import {portsCheck} from './port-checks.ts';
import {routerChecks} from './router-checks.ts';
import {softwareChecks} from './software-check.ts';

const mostSkewSeconds = 2;

/** Checks the hosts before anything is created. The monitor's reading is given only if the monitor already runs. */
export function hostChecks(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
  choices: BootstrapChoices = noChoices,
): readonly HostCheck[] {
  const architectures = new Set(surveys.flatMap(survey => survey.architecture ?? []));
  const lost = passwordsAreLost(cluster, surveys);
  const ofHosts = surveys.flatMap(survey => [
    reachable(survey),
    ...(survey.unreachable === undefined
      ? [
          ...dockerChecks(cluster, survey, surveys),
          sameArchitecture(survey, architectures),
          ...diskCheck(cluster, survey, surveys),
          ...imageSpaceChecks(survey),
          ...memoryChecks(cluster, survey),
          ...certificateChecks(cluster, survey),
          clock(survey),
          portsCheck(cluster, survey, surveys),
          peersCheck(cluster, survey, surveys),
          ...lastingAddressChecks(cluster, survey),
          ownFiles(cluster, survey),
          ...filesOfAnother(cluster, survey),
          ...hiddenFiles(survey),
          ...chosenOnce(cluster, survey),
          ...(isRead(survey) ? encryptionChecks(cluster, surveys, survey, choices) : []),
          ...(lost ? [lostPasswords(cluster, survey)] : []),
          ...checkable(survey, cluster).flatMap(container =>
            containerChecks(cluster, surveys, survey, container, monitor),
          ),
        ]
      : []),
  ]);
  const units = likelyMilliseconds(cluster.settings.failover).map(({key, fault, remedy}) =>
    warnedCheck(cluster.monitor.host, `unit-${key}`, `${key} is in seconds`, fault, remedy),
  );
  return [...nameCheck(cluster, surveys), ...units, ...ofHosts];
}

/** The containers of a host that can be checked. Empty if Docker on that host did not answer. */
function checkable(survey: HostSurvey, cluster: DesiredCluster): readonly DesiredContainer[] {
  return isRead(survey) ? containersOf(cluster, survey.host) : [];
}

/** Whether a survey is complete. Only then is a thing missing if the survey does not have it. */
function isRead({docker}: HostSurvey): boolean {
  return docker !== undefined && 'version' in docker;
}

/** The containers of a cluster that should run on a host. */
function containersOf({monitor, nodes}: DesiredCluster, host: string): readonly DesiredContainer[] {
  return [monitor, ...nodes].filter(each => each.host === host);
}

function reachable({host, unreachable}: HostSurvey): HostCheck {
  return unreachable === undefined
    ? passedCheck(host, 'ssh', 'the host answers over SSH', 'yes')
    : failedCheck(
        host,
        'ssh',
        'the host answers over SSH',
        unreachable.message,
        unreachable.remedy ?? '`pgaf config check` tries every connection',
      );
}

/** Docker from a snap has no docker.service, and uses the group docker only if that exists when it starts. */
const snapFixes: Partial<Record<ProblemKind, string>> = {
  'docker-down': 'Docker is a snap. Type there: sudo snap start docker',
  'docker-permission':
    'Docker is a snap. Type there: sudo addgroup --system docker; sudo adduser $USER docker; sudo snap restart docker',
};

function dockerChecks(
  cluster: DesiredCluster,
  survey: HostSurvey,
  others: readonly HostSurvey[],
): readonly HostCheck[] {
  const {host, docker, compose} = survey;
  const title = 'Docker answers';
  if (docker === undefined) return [failedCheck(host, 'docker', title, 'Docker was not asked', 'try again')];
  if ('problem' in docker)
    return [
      failedCheck(
        host,
        'docker',
        title,
        docker.problem.message,
        (survey.isDockerSnap && snapFixes[docker.problem.kind]) ?? docker.problem.remedy ?? `check Docker on ${host}`,
      ),
    ];
  return [
    passedCheck(host, 'docker', title, docker.version),
    ...(survey.isDockerDisabled
      ? [
          warnedCheck(
            host,
            'docker-at-boot',
            'Docker starts at boot',
            'docker.service is disabled, so the containers stay down after a reboot',
            'type there: sudo systemctl enable docker.service',
          ),
        ]
      : []),
    compose === undefined
      ? failedCheck(
          host,
          'compose',
          'Compose is installed',
          'Docker Compose 1.27 or newer is not installed',
          composeAdvice(survey),
        )
      : passedCheck(host, 'compose', 'Compose is installed', compose.join(' ')),
    imageCheck(cluster, survey, others),
    ...softwareChecks(cluster, survey, others),
    ...snapChecks(cluster, survey),
    ...routerChecks(cluster, survey, others),
  ];
}

/** The advice for installing Compose on a host. In Docker's own repositories the package is always called docker-compose-plugin. */
function composeAdvice({folder}: HostSurvey): string {
  const own = {ubuntu: 'docker-compose-v2', debian: 'docker-compose'}[folder?.distribution ?? ''];
  return own === undefined
    ? 'install the package docker-compose-plugin or docker-compose'
    : `type there: sudo apt install ${own} (docker-compose-plugin if Docker is from docker.com)`;
}

function sameArchitecture({host, architecture}: HostSurvey, all: ReadonlySet<string>): HostCheck {
  const title = 'all hosts have the same architecture';
  return all.size <= 1
    ? passedCheck(host, 'architecture', title, architecture ?? 'not known')
    : failedCheck(
        host,
        'architecture',
        title,
        `the hosts have different architectures: ${host} is ${architecture ?? 'unknown'}, and there are ${[...all].join(' and ')}`,
        'choose other machines: streaming replication needs the same architecture on every host',
      );
}

function memoryChecks(cluster: DesiredCluster, survey: HostSurvey): readonly HostCheck[] {
  const {host, memoryBytes} = survey;
  return memoryBytes === undefined ? [] : [memoryCheck(cluster, containersOf(cluster, host), survey, memoryBytes)];
}

function certificateChecks({certificates, settings}: DesiredCluster, survey: HostSurvey): readonly HostCheck[] {
  const {host} = survey;
  const wanted = certificates.get(host);
  if (wanted === undefined) return [];
  const title = `the certificates fit ssl: ${settings.ssl}`;
  const found = survey.certificates;
  // The certificates are checked in a container of the image, so they are unknown until the host has the image.
  if (found === undefined)
    return [
      warnedCheck(
        host,
        'certificates',
        title,
        'the certificates cannot be checked before the image is on the host',
        'run `pgaf bootstrap --plan` again when the image is there',
      ),
    ];
  const [mistake] = found.mistakes;
  if (mistake === undefined)
    return [passedCheck(host, 'certificates', title, found.ends === undefined ? 'yes' : `until ${found.ends}`)];
  const [evidence, fix] = certificateMistakes[mistake];
  return [failedCheck(host, 'certificates', title, `${evidence} (${Object.values(wanted).join(', ')})`, fix)];
}

function clock({host, clockSkewSeconds: skew, isClockUnsynchronized}: HostSurvey): HostCheck {
  const title = 'the clock is right';
  if (isClockUnsynchronized && Math.abs(skew ?? 0) <= mostSkewSeconds) {
    const fix = 'type there: sudo timedatectl set-ntp true. If that fails: sudo apt install systemd-timesyncd';
    return warnedCheck(host, 'clock', title, 'its clock is not synchronized', fix);
  }
  if (skew === undefined || Math.abs(skew) <= mostSkewSeconds)
    return passedCheck(host, 'clock', title, skew === undefined ? 'not known' : `${Math.abs(skew).toFixed(1)} s off`);
  const evidence = `its clock is ${duration(Math.abs(skew))} ${skew > 0 ? 'ahead of' : 'behind'} that of this machine`;
  return warnedCheck(host, 'clock', title, evidence, `\`timedatectl\` on ${host} shows whether it is synchronized`);
}

/** Whether the cluster was created with passwords that no host stores any more. New passwords would lock the nodes out. */
function passwordsAreLost(cluster: DesiredCluster, surveys: readonly HostSurvey[]): boolean {
  const exists = surveys.some(
    ({containers, volumes}) =>
      [...containers.values()].some(container => isCreatedByBootstrap(cluster, container)) ||
      [...volumes.values()].some(volume => volume.hasPasswords),
  );
  const mayBeThere = surveys.some(
    survey => survey.secrets !== undefined || survey.hidden.length > 0 || !isRead(survey),
  );
  return cluster.settings.authentication !== 'trust' && exists && !mayBeThere;
}

function lostPasswords(cluster: DesiredCluster, {host}: HostSurvey): HostCheck {
  const file = `${folderOn(cluster, host)}/${secretsFileName}`;
  return failedCheck(
    host,
    'passwords',
    'a host has the passwords of the cluster',
    `the passwords of the cluster are missing: no host has ${file}`,
    'write this file again on one host: ~/.pgpass in the container of a node has the passwords',
  );
}

/** Checks that the authentication is unchanged. pg_autoctl reads it only when it creates a node, so a later change would have no effect. */
function chosenOnce(cluster: DesiredCluster, {host, containers, files}: HostSurvey): readonly HostCheck[] {
  const before = files.get('docker-compose.yml');
  if (before === undefined || containers.size === 0) return [];
  const chosen = (text: string) =>
    text
      .match(/^ +PGAF_AUTHENTICATION: .*$/gm)
      ?.map(line => line.trim().replace('PGAF_AUTHENTICATION', 'authentication')) ?? [];
  const [was, is] = [chosen(before), chosen(composeFile(cluster, host))].map(lines => [...new Set(lines)].join(', '));
  const title = 'the authentication is the one that the cluster was created with';
  return was === is || was === ''
    ? [passedCheck(host, 'chosen-once', title, 'yes')]
    : [
        failedCheck(
          host,
          'chosen-once',
          title,
          `the cluster was created with ${was}, but the configuration says ${is}`,
          'change `bootstrap.authentication` back: pgaf does not change it in an existing cluster',
        ),
      ];
}

/** Checks that pgaf wrote the files in the cluster's folder. It never overwrites a file that somebody else wrote. */
function ownFiles(cluster: DesiredCluster, {host, files}: HostSurvey): HostCheck {
  const folder = folderOn(cluster, host);
  const title = `${folder} has no files of others`;
  const strange = [...files].filter(([, content]) => !content.includes(signature)).map(([name]) => name);
  return strange.length === 0
    ? passedCheck(host, 'files', title, files.size === 0 ? 'it is empty' : [...files.keys()].join(', '))
    : failedCheck(
        host,
        'files',
        title,
        `pgaf did not write ${strange.map(name => `${folder}/${name}`).join(' and ')}`,
        'rename these files, or choose another directory: `bootstrap.folder` in the configuration',
      );
}

/** Fails if the folder has the files of another cluster. Its containers need them to start, so they must not be overwritten or deleted. */
function filesOfAnother(cluster: DesiredCluster, {host, files}: HostSurvey): readonly HostCheck[] {
  const file = files.get('docker-compose.yml');
  const other = file === undefined ? undefined : clusterOfFile(file);
  if (file === undefined || other === undefined || isFileOf(cluster, file)) return [];
  const folder = folderOn(cluster, host);
  return [
    failedCheck(
      host,
      'other-cluster',
      `${folder} belongs to this cluster`,
      `${folder} has the files of the cluster ${other}, not of ${cluster.name}`,
      `each cluster needs a directory of its own: write another one as \`bootstrap.folder\` in the configuration. If this is the same cluster under a new name, write \`name: ${other}\` again`,
    ),
  ];
}

/** Fails if the cluster's files belong to another SSH user. They must not be treated as missing, and must keep their owner. */
function hiddenFiles({host, hidden}: HostSurvey): readonly HostCheck[] {
  const [first] = hidden;
  if (first === undefined) return [];
  const paths = [...new Set(hidden.map(({path}) => path))].join(' and ');
  return [
    failedCheck(
      host,
      'hidden',
      'the SSH user may read the files of the cluster',
      `${first.user} may not read ${paths}: the owner is ${first.owner}`,
      `connect as ${first.owner}: write \`user: ${first.owner}\` for this host in the configuration`,
    ),
  ];
}
