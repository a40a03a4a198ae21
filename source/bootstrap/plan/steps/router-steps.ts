import {createHmac} from 'node:crypto';
import {routerRole} from '../../../cluster/readings/containers/router-reading.ts';
import {type RouterSettings, routerContainer} from '../../../config/router-settings.ts';
import {dockerExec, dockerOn} from '../../../docker/container-command.ts';
import {psqlIn} from '../../../postgres/psql-command.ts';
import {fewNames} from '../../../text/words.ts';
import {applicationPassword} from '../../files/application.ts';
import {buildWords, builtImageNamed, dockerfileOf} from '../../files/built-image.ts';
import {composeCommand, recreateOptions, routerLabel} from '../../files/compose-file.ts';
import {configurationLabel} from '../../files/compose-project.ts';
import {type DesiredCluster, type DesiredContainer, type DesiredNode, folderOn} from '../../files/desired-cluster.ts';
import {trustedLoopbackIn} from '../../files/pg-hba.ts';
import {imageOfRouter, routerHosts} from '../../files/router/cluster-routers.ts';
import {lookUpStatements} from '../../files/router/pool-files.ts';
import {routerBuildWords, routerDockerfile, routerImage} from '../../files/router/router-image.ts';
import {routerFileNames, routerLogin, routerLoginFile} from '../../files/router/router-service.ts';
import {type FreshSecrets, scramVerifier} from '../../files/secrets.ts';
import {writeCommand} from '../../files/write-file.ts';
import type {HostSurvey} from '../../survey/host/facts.ts';
import type {BootstrapStep} from '../step.ts';
import {type PlanPart, type SurveyedServers, serverSurveyOf} from './server-steps.ts';

/** The router part of a plan. The steps in `first` precede the Compose file, because Compose fails while a file that it names is missing. */
type RouterPart = PlanPart & {first?: readonly BootstrapStep[]; drift: readonly string[]};
type RouterStep = BootstrapStep & {kind: 'router'};

/** The steps that add, renew or remove the routers. None of them touches a node. A running router is stopped only with an option. */
export function routerSteps(
  cluster: DesiredCluster,
  primary: DesiredNode | undefined,
  found: SurveyedServers,
  fresh: FreshSecrets,
): RouterPart {
  const {router} = cluster.settings;
  const surveys = routerHosts(cluster).flatMap(name => found.surveys.filter(({host}) => host === name));
  if (router === undefined || primary === undefined) return removal(cluster, surveys, found);
  const derived = (purpose: string) => createHmac('sha256', fresh.replicationPassword).update(purpose).digest();
  const [kept] = surveys.flatMap(survey => applicationPassword(survey.router?.login ?? '') ?? []);
  const password = kept ?? derived(routerRole).toString('hex').slice(0, 32);
  // A VM's own name may resolve to loopback. Where that needs no password, channel binding would fail.
  const trustsLoopback =
    cluster.access?.keepsLoopback === true &&
    cluster.nodes.some(node => trustedLoopbackIn(serverSurveyOf(found, node)?.hba ?? '').length > 0);
  const bindsChannel = cluster.settings.ssl !== 'none' && !trustsLoopback;
  const login = routerLogin({database: 'postgres', user: routerRole, password, sslMode: 'prefer', bindsChannel});
  const runs = (survey: HostSurvey) => survey.router?.container?.state === 'running';
  const isCurrent = ({host, router: present}: HostSurvey) =>
    present?.container?.labels?.[configurationLabel] === routerLabel(cluster, router, host) &&
    present.container.imageId === present.imageId &&
    present.login === login;
  const mayStop = cluster.access?.mayStopRouters === true;
  const due = surveys.filter(survey => !runs(survey) || (!isCurrent(survey) && mayStop));
  const old = surveys.filter(survey => !due.includes(survey) && !isCurrent(survey)).map(({host}) => host);
  // A router that keeps running still uses its old password, so its login file is written only if the file is missing.
  const needsLogin = (survey: HostSurvey) =>
    due.includes(survey) ? survey.router?.login !== login : survey.router?.login === undefined && kept !== undefined;
  const hasRole = serverSurveyOf(found, primary)?.roles.includes(routerRole) === true;
  const verifier = scramVerifier(password, derived('salt').subarray(0, 16));
  return {
    exists: surveys.filter(survey => runs(survey) && isCurrent(survey)).map(({host}) => `${host}: the router runs`),
    first: [
      ...imageSteps(cluster, router, due, found),
      ...surveys.filter(needsLogin).map(({host}) => loginStep(cluster, host, login)),
    ],
    steps: [
      ...(hasRole && due.length === 0 ? [] : [roleStep(primary, verifier, router, found)]),
      ...due.flatMap(survey => startSteps(cluster, router, survey, found)),
    ],
    drift:
      old.length === 0
        ? []
        : [
            `the router on ${fewNames(old)} has older settings, and may not know every node: \`pgaf apply --rolling\` recreates it, which closes its connections`,
          ],
  };
}

/**
 * The steps that give the routers a new password, which follows from the new one of replication, so that an interrupted change continues with it. A
 * router reads it only when its container is created.
 */
export function routerPasswordSteps(
  cluster: DesiredCluster,
  primary: DesiredContainer,
  found: SurveyedServers,
  {replicationPassword}: Pick<FreshSecrets, 'replicationPassword'>,
): readonly RouterStep[] {
  const {router} = cluster.settings;
  const surveys = found.surveys.filter(survey => survey.router?.login !== undefined);
  if (router === undefined || surveys.length === 0) return [];
  const derived = (purpose: string) => createHmac('sha256', replicationPassword).update(purpose).digest();
  const password = derived(routerRole).toString('hex').slice(0, 32);
  const loginOf = ({router}: HostSurvey) => (router?.login ?? '').replace(/^PGPASSWORD=.*$/m, `PGPASSWORD=${password}`);
  return [
    ...surveys.map(survey => loginStep(cluster, survey.host, loginOf(survey))),
    roleStep(primary, scramVerifier(password, derived('salt').subarray(0, 16)), router, found),
    ...surveys.flatMap(survey => startSteps(cluster, router, survey, found)),
  ];
}

/** The steps that get the router's image, if it differs from the cluster's image. */
function imageSteps(
  cluster: DesiredCluster,
  settings: RouterSettings,
  due: readonly HostSurvey[],
  found: SurveyedServers,
): readonly BootstrapStep[] {
  const image = imageOfRouter(cluster, settings);
  if (image === cluster.image) return [];
  const builders = due.filter(({router}) => router?.imageId === undefined).map(({host}) => host);
  const own = builtImageNamed(image);
  return builders.map((host): BootstrapStep => {
    const docker = dockerOn(found.docker, host);
    const build = {kind: 'build', host, image, builders} as const;
    if (image === routerImage) return {...build, argv: [...docker, ...routerBuildWords], input: routerDockerfile};
    return own === undefined
      ? {kind: 'pull', host, image, argv: [...docker, 'pull', image]}
      : {...build, argv: [...docker, ...buildWords(own)], input: dockerfileOf(own)};
  });
}

function loginStep(cluster: DesiredCluster, host: string, login: string): RouterStep {
  const path = `${folderOn(cluster, host)}/${routerLoginFile}`;
  return {
    kind: 'router',
    host,
    isEarly: true,
    summary: 'Keep the password of the routers on HOSTS.',
    title: `write ${path}, readable only by its owner`,
    argv: writeCommand(path, login, '077'),
    secret: login,
  };
}

/** The step that creates the routers' role. The role's settings keep its statements out of the log, whatever the server's log settings are. */
function roleStep(
  {host, container, port}: DesiredContainer,
  verifier: string,
  {pool}: RouterSettings,
  {docker}: SurveyedServers,
): RouterStep {
  const quiet = ["log_statement = 'none'", 'log_duration = off', 'log_min_duration_statement = -1'];
  return {
    kind: 'router',
    host,
    summary: `Let the routers log in as ${routerRole}, ${pool === undefined ? 'a role without privileges' : 'a role that may read the password verifiers of their clients'}.`,
    title: `let the routers log in as ${routerRole}`,
    argv: psqlIn(dockerOn(docker, host), {container, port}, 'postgres'),
    secret: [
      `select 'create role ${routerRole}' where not exists (select from pg_roles where rolname = '${routerRole}') \\gexec`,
      `alter role ${routerRole} login password '${verifier}';`,
      ...quiet.map(setting => `alter role ${routerRole} set ${setting};`),
      ...(pool === undefined ? [] : lookUpStatements),
      '',
    ].join('\n'),
  };
}

function startSteps(
  cluster: DesiredCluster,
  {port, readPort, pool}: RouterSettings,
  {host, compose = ['docker', 'compose'], router}: HostSurvey,
  {docker}: SurveyedServers,
): readonly RouterStep[] {
  const container = routerContainer(cluster);
  const runs = router?.container?.state === 'running';
  const summary = runs
    ? 'Recreate the router on HOSTS. That closes its connections.'
    : `Start the router on HOSTS: port ${port} for writes, ${readPort} for reads${pool === undefined ? '' : `, ${pool.port} for the pool`}.`;
  const step = (title: string, argv: readonly string[]): RouterStep => ({kind: 'router', host, summary, title, argv});
  const up = [...composeCommand(cluster, host, compose), 'up', '-d', ...recreateOptions(compose), container];
  return [
    step(`${runs ? 'recreate' : 'start'} ${container}`, up),
    step(
      `wait until ${container} knows the primary`,
      dockerExec(dockerOn(docker, host), container, ['sh', '/pgaf/router.sh', 'wait']),
    ),
  ];
}

/** Plans the removal of routers that are no longer configured. That needs a command-line option, because an application may still use them. */
function removal(cluster: DesiredCluster, surveys: readonly HostSurvey[], {docker}: SurveyedServers): RouterPart {
  const left = surveys.filter(({router}) => router !== undefined);
  if (cluster.access?.routerLines !== undefined) {
    const hosts = fewNames(left.map(({host}) => host));
    const line = `the router on ${hosts} is not in the configuration: \`pgaf apply --remove-access\` removes it, and locks out its clients`;
    return {exists: [], steps: [], drift: [line]};
  }
  const summary = 'Remove the router on HOSTS. That closes its connections.';
  const steps = left.flatMap(({host, router}): readonly RouterStep[] => {
    const container = routerContainer(cluster);
    const files = [...routerFileNames, routerLoginFile].map(name => `${folderOn(cluster, host)}/${name}`);
    const argv = [...dockerOn(docker, host), 'rm', '--force', container];
    return [
      ...(router?.container?.isCurrent === undefined
        ? []
        : [{kind: 'router' as const, host, summary, title: `remove ${container}`, argv}]),
      {kind: 'router', host, summary, title: 'delete the files of the router', argv: ['rm', '-f', ...files]},
    ];
  });
  return {exists: [], steps, drift: []};
}
