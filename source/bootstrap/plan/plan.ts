import {primaryOf} from '../../actions/checks/cluster-facts.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {dockerExec, dockerOn} from '../../docker/container-command.ts';
import {psqlIn} from '../../postgres/psql-command.ts';
import {composeCommand, composeFile, home, recreateOptions, withoutHostName} from '../files/compose-file.ts';
import {
  type DesiredCluster,
  type DesiredContainer,
  type DesiredNode,
  folderOn,
  hostsOf,
} from '../files/desired-cluster.ts';
import {mountedPasswordsCommand, passwordFileCommand} from '../files/password-file.ts';
import {routerOn} from '../files/router/cluster-routers.ts';
import {routerFiles} from '../files/router/router-service.ts';
import {type FreshSecrets, keptSecrets, type Secrets, sameSecrets, secretsFileName} from '../files/secrets.ts';
import {startScript} from '../files/start-script.ts';
import {asEncryptedNow} from '../survey/encryption.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {isMember} from '../survey/membership.ts';
import {neverStarted} from '../survey/never-started.ts';
import {followPrimarySteps, moveNodeSteps, reachMonitorSteps} from './changes-in-place.ts';
import {driftOf, strayRemovals} from './drift.ts';
import {type CreatedNode, leaveMonitorSteps, registeringSteps} from './monitor-rebuild.ts';
import {type ContainerRecreation, renewalsOf} from './renewals.ts';
import type {BootstrapStep, StepDependency} from './step.ts';
import {databaseSteps} from './steps/application-steps.ts';
import {archiveSteps} from './steps/archive-steps.ts';
import {extensionSteps} from './steps/extension-steps.ts';
import {failoverSteps, guardSteps} from './steps/failover-steps.ts';
import {firewallSteps} from './steps/firewall-steps.ts';
import {imageSteps} from './steps/image-steps.ts';
import {routerSteps} from './steps/router-steps.ts';
import {
  folderSteps,
  formationSteps,
  hbaSteps,
  type PlanPart,
  parameterSteps,
  serverSurveyOf,
} from './steps/server-steps.ts';
import {safePriorities, settingSteps} from './steps/setting-steps.ts';

/** A bootstrap plan lists what already exists, and the steps in order. Without steps, the cluster matches the configuration. */
export type BootstrapPlan = {
  exists: readonly string[];
  steps: readonly BootstrapStep[];
  /** Changes that take effect only in a new container. Only `--rolling` stops a running container. */
  renewals: readonly ContainerRecreation[];
  /** Differences from the configuration that the bootstrap leaves alone, each with its fix. */
  drift: readonly string[];
  /** A sentence for each extension that is added only after the renewals. */
  waitingExtensions?: readonly string[];
  /** The same for a candidate priority. */
  waitingSettings?: readonly string[];
  /** Notes for the user. They are shown before the first step and after the last. */
  notes?: readonly string[];
  /** For a new cluster: how large its databases may grow. */
  growth?: readonly string[];
};

/**
 * Plans the steps from the surveyed state to the configured one. The same facts give the same plan, so an interrupted bootstrap can resume.
 * `withoutMonitor`: the nodes to register with a rebuilt monitor. Turning on TLS in an existing cluster is not part of this plan.
 */
export function planBootstrap(
  wanted: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
  docker: ReadonlyMap<string, readonly string[]>,
  fresh: FreshSecrets,
  withoutMonitor: readonly CreatedNode[] = [],
  lowersFirst = false,
): BootstrapPlan {
  const cluster = asEncryptedNow(wanted, surveys);
  const exists: string[] = [];
  const steps: BootstrapStep[] = [...firewallSteps(cluster, surveys)];
  const surveyOf = (host: string) => surveys.find(survey => survey.host === host);
  const dockerAt = (host: string) => dockerOn(docker, host);
  const stuck = neverStarted(cluster, surveys, monitor);
  const secrets: Secrets = keptSecrets(surveys.map(survey => survey.secrets)) ?? fresh;
  const asks = cluster.settings.authentication !== 'trust';
  const found = {surveys, monitor, docker};
  const primary = primaryAmong(cluster, monitor, withoutMonitor);
  const routers = routerSteps(cluster, primary, found, fresh);
  // The image comes before the files, so that no Compose file names an image that is missing or unfit.
  steps.push(...imageSteps(cluster, surveys, dockerAt), ...(routers.first ?? []));
  const archive = archiveSteps(cluster, found);
  steps.push(...archive.steps);
  exists.push(...archive.exists);
  for (const host of hostsOf(cluster)) {
    for (const [name, content] of filesOf(wanted, host)) {
      const before = surveyOf(host)?.files.get(name);
      const path = `${folderOn(cluster, host)}/${name}`;
      if (before !== undefined && withoutHostName(before) === withoutHostName(content)) exists.push(`${host}: ${path}`);
      else steps.push({kind: 'file', host, path, content, before});
    }
  }
  for (const host of asks ? hostsOf(cluster) : []) {
    const path = `${folderOn(cluster, host)}/${secretsFileName}`;
    const kept = surveyOf(host)?.secrets;
    const isKept = kept !== undefined && sameSecrets(kept, secrets);
    // Write the containers' password file before secrets.env, so that stored passwords are always those that the containers read.
    if (!isKept || surveyOf(host)?.hasPasswordFile !== true) {
      const argv = mountedPasswordsCommand(cluster, host, secrets, dockerAt(host), home);
      steps.push({kind: 'pgpass', host, argv, passwords: secrets});
    }
    if (isKept) exists.push(`${host}: ${path}`);
    else steps.push({kind: 'secrets', host, path, secrets});
  }
  steps.push(...folderSteps(cluster, found));
  const add = (part: PlanPart) => {
    exists.push(...part.exists);
    steps.push(...part.steps);
  };
  const start = (container: DesiredContainer, waitsFor: StepDependency) => {
    const survey = surveyOf(container.host);
    const {state, isCurrent} = survey?.containers.get(container.container) ?? {};
    const compose = survey?.compose ?? ['docker', 'compose'];
    const isRecreated = isCurrent === false && stuck.includes(container.container);
    const isNode = waitsFor === 'node' || waitsFor === 'primary';
    const isThere = isNode ? isMember(monitor, container) : monitor !== undefined;
    if (state === 'running' && isThere && !isRecreated) exists.push(`${container.host}: ${container.container} runs`);
    else
      steps.push({
        kind: 'container',
        host: container.host,
        container: container.container,
        argv: [
          ...composeCommand(cluster, container.host, compose),
          'up',
          '-d',
          ...(isRecreated ? recreateOptions(compose) : ['--no-recreate']),
          container.container,
        ],
        waitsFor,
      });
  };
  const password = ({host, container, port}: DesiredContainer, database: string, role: string, text: string) => {
    const argv = psqlIn(dockerAt(host), {container, port}, database);
    steps.push({kind: 'password', host, role, argv, password: text});
  };
  steps.push(...leaveMonitorSteps(cluster, surveys, withoutMonitor, dockerAt));
  // With bridge networking, the monitor admits nobody from outside until its pg_hba.conf is written.
  const formation = formationSteps(cluster, found);
  const access = hbaSteps(cluster, cluster.monitor, found);
  // After an interruption, the monitor may ask for a password that is not set yet. pgaf would then wait in vain for the monitor to answer.
  const isClosed =
    asks &&
    access.steps.length === 0 &&
    surveyOf(cluster.monitor.host)?.servers.has(cluster.monitor.container) === true;
  const letsIn = cluster.settings.network === 'host' && formation.length === 0 && !isClosed;
  start(cluster.monitor, letsIn ? 'monitor' : 'nothing');
  steps.push(...formation);
  add(access);
  // Set the monitor's password until a node has registered, because an earlier run may have been interrupted before it did that.
  if (asks && !cluster.nodes.some(node => isMember(monitor, node)))
    password(cluster.monitor, 'pg_auto_failover', 'autoctl_node', secrets.monitorPassword);
  // Write pg_hba.conf before registering: the new monitor checks the nodes' health at once, and a configured line may lock it out.
  for (const {node} of withoutMonitor) add(hbaSteps(cluster, node, found));
  // A rotation was interrupted, and the new monitor has the old password. Restore the old passwords on the nodes; the rotation resumes later.
  if (asks && secrets.next !== undefined) {
    const writing = withoutMonitor.find(takesWrites)?.node;
    if (writing !== undefined) password(writing, 'postgres', 'pgautofailover_replicator', secrets.replicationPassword);
    for (const {node} of withoutMonitor) {
      const argv = dockerExec(dockerAt(node.host), node.container, passwordFileCommand(secrets), {interactive: true});
      steps.push({kind: 'pgpass', host: node.host, container: node.container, argv, passwords: secrets});
    }
  }
  steps.push(...registeringSteps(cluster, monitor, withoutMonitor, dockerAt));
  const others = cluster.nodes.filter(node => node !== primary);
  const isCreated = (node: DesiredNode) => withoutMonitor.some(each => each.node === node);
  // The standbys get new rules first, so that a failover locks out no client whom the primary has admitted.
  const standbys = others.filter(node => !isCreated(node) && serverSurveyOf(found, node) !== undefined);
  for (const node of standbys) add(hbaSteps(cluster, node, found));
  if (primary !== undefined) {
    if (!isCreated(primary)) {
      start(primary, 'primary');
      add(hbaSteps(cluster, primary, found));
    }
    // Set the replication password before a standby connects. Replication copies it to all nodes.
    if (asks && !others.every(node => isCreated(node) || isMember(monitor, node)))
      password(primary, 'postgres', 'pgautofailover_replicator', secrets.replicationPassword);
    add(databaseSteps(cluster, primary, found, fresh));
    add(parameterSteps(cluster, primary, found));
  }
  const extensions = primary && extensionSteps(cluster, primary, found);
  if (extensions !== undefined) add(extensions);
  for (const node of others) {
    if (!isCreated(node)) {
      start(node, 'node');
      if (!standbys.includes(node)) add(hbaSteps(cluster, node, found));
    }
    add(parameterSteps(cluster, node, found));
  }
  // The guard comes after the registrations, in which a monitor's rows do not describe the nodes yet.
  add(guardSteps(cluster, found));
  const inPlace = {cluster, surveys, monitor, docker: dockerAt};
  for (const node of [...cluster.nodes].sort((a, b) => Number(b === primary) - Number(a === primary)))
    steps.push(
      ...reachMonitorSteps(inPlace, node),
      ...moveNodeSteps(inPlace, node, primary),
      ...followPrimarySteps(inPlace, node, primary),
    );
  const {nodes, waitingSettings} = safePriorities(cluster, surveys, monitor);
  for (const step of settingSteps({...cluster, nodes}, monitor, dockerAt(cluster.monitor.host))) {
    if (step.from === step.to) exists.push(`${step.what} is ${step.to}`);
    else steps.push(step);
  }
  add(failoverSteps(cluster, found));
  add(routers);
  steps.push(...strayRemovals(surveys, monitor, dockerAt));
  return {
    exists,
    // The application keeps a lost VM in its list of hosts, because that VM will join again.
    steps: steps.filter(step => !(cluster.access?.lost && step.kind === 'application' && step.keepsPassword)),
    renewals: renewalsOf(wanted, surveys, monitor, lowersFirst).filter(({container}) => !stuck.includes(container)),
    drift: [...driftOf(cluster, surveys, monitor), ...routers.drift, ...(extensions?.drift ?? [])],
    ...(extensions !== undefined && extensions.waiting.length > 0 && {waitingExtensions: extensions.waiting}),
    ...(waitingSettings.length > 0 && {waitingSettings}),
  };
}

/** The node that accepts writes, or else the node that should become the first primary. */
function primaryAmong(
  cluster: DesiredCluster,
  monitor: MonitorReading | undefined,
  withoutMonitor: readonly CreatedNode[],
): DesiredNode | undefined {
  const writing = withoutMonitor.find(takesWrites);
  if (writing !== undefined) return writing.node;
  const name = monitor === undefined ? undefined : primaryOf(monitor)?.name;
  return cluster.nodes.find(node => node.container === name) ?? cluster.nodes[0];
}

function takesWrites({postgres}: CreatedNode): boolean {
  return postgres?.inRecovery === false;
}

/** The files that a bootstrap writes on a host, by file name. */
function filesOf(cluster: DesiredCluster, host: string): ReadonlyMap<string, string> {
  const {router} = cluster.settings;
  return new Map([
    ['gate.sh', startScript],
    ...(router === undefined ? [] : routerFiles(routerOn(cluster, router, host))),
    ['docker-compose.yml', composeFile(cluster, host)],
  ]);
}
