import type {Action, Check, Plan, Progress, Situation, Step} from '../../actions/action.ts';
import {allOf, mayChange, monitorAnswers} from '../../actions/checks/availability.ts';
import {worstChecksFirst} from '../../actions/checks/check.ts';
import {
  locateServer,
  monitorOf,
  nodeNamed,
  postgresOf,
  primaryOf,
  progressOfNode,
  reportsNow,
  settingsOf,
} from '../../actions/checks/cluster-facts.ts';
import {containerGuard} from '../../actions/checks/container-guard.ts';
import {withMonitor} from '../../actions/checks/guards.ts';
import {formationIdentity} from '../../actions/checks/identity.ts';
import {inContainer} from '../../actions/commands.ts';
import {containerRestart} from '../../actions/containers/container-restart.ts';
import {monitorIsBack} from '../../actions/containers/container-target.ts';
import {containerAtLocation} from '../../actions/members/leaving.ts';
import {bothDone} from '../../actions/procedures/procedure.ts';
import {
  type NodeRestart,
  rollingGuards,
  rollingProgress,
  rollingSteps,
  switchesBack,
} from '../../actions/procedures/rolling.ts';
import {survivesRecreation} from '../../actions/setup/copy-guards.ts';
import {formatMonitorRestart} from '../../cluster/analysis/failover/timeouts.ts';
import {latest} from '../../cluster/sample.ts';
import {describeSwitchoverCost} from '../../cluster/writes/usual-switchover.ts';
import {composeCommand, recreateOptions} from '../files/compose-file.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {ContainerRecreation} from '../plan/renewals.ts';
import {stopPostgresScript} from '../plan/server-parameters.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {bootstrapAction} from './bootstrap-action.ts';

/**
 * Recreates containers, or restarts only their PostgreSQL, one after the other and each with its checks: the monitor, then the nodes as in a rolling
 * restart. With another image, the standbys come first. It gets only the containers that still differ, so that an interrupted change can be started again.
 */
export function rollingChange(
  cluster: DesiredCluster,
  renewals: readonly ContainerRecreation[],
  surveys: readonly HostSurvey[],
): Action {
  return bootstrapAction(
    {
      id: 'bootstrap-rolling',
      usage: 'apply --rolling',
      title: 'Rolling change',
      help: 'restart or recreate the servers whose configuration has changed, one after the other',
      tier: 'service',
    },
    {
      available: situation => allOf(mayChange(situation), monitorAnswers(situation)),
      preflight: situation => guards(situation, cluster, renewals),
      plan: situation => plan(situation, partsOf(situation, cluster, renewals, surveys), renewals),
      verify: (before, now) => verify(before, now, partsOf(before, cluster, renewals, surveys)),
      identity: formationIdentity,
    },
  );
}

type Parts = {monitor: NodeRestart | undefined; nodes: readonly NodeRestart[]; isForImage: boolean};

function partsOf(
  situation: Situation,
  cluster: DesiredCluster,
  renewals: readonly ContainerRecreation[],
  surveys: readonly HostSurvey[],
): Parts {
  const restart = (renewal: ContainerRecreation) => restartOf(situation, cluster, surveys, renewal);
  const isMonitor = ({container}: ContainerRecreation) => container === cluster.monitor.container;
  return {
    monitor: renewals.filter(isMonitor).flatMap(restart)[0],
    nodes: renewals.filter(each => !isMonitor(each)).flatMap(restart),
    isForImage: renewals.some(({isForImage}) => isForImage),
  };
}

/** Empty if the container is not where the configuration has it. */
export function restartOf(
  situation: Situation,
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  {host, container, id, reason, keepsContainer}: ContainerRecreation,
): readonly NodeRestart[] {
  const place = locateServer(situation, container);
  // The node with this name may run in another container, and this container may belong to another cluster.
  if (place === undefined || place.host.name !== host || place.container !== container) return [];
  if (keepsContainer) {
    const startOf = (at: Situation) => latest(locateServer(at, container)?.host.postgres)?.value.startedAt;
    const stop = inContainer(situation, place, ['sh', '-c', stopPostgresScript]);
    const command = {...stop, title: `stop PostgreSQL of ${container}`};
    const isRestarted = (now: Situation) => ![undefined, startOf(situation)].includes(startOf(now));
    return [{name: container, place, command, keepsContainer, isRestarted}];
  }
  const compose = surveys.find(survey => survey.host === host)?.compose ?? ['docker', 'compose'];
  const argv = [
    ...composeCommand(cluster, host, compose),
    'up',
    '-d',
    '--no-deps',
    ...recreateOptions(compose),
    container,
  ];
  const isRestarted = (now: Situation) => {
    const is = containerAtLocation(now, place);
    return is !== undefined && is.id !== id && is.state === 'running';
  };
  const title = `recreate ${container}: ${reason}`;
  const proof = (now: Situation) => containerGuard(situation, now, place);
  return [{name: container, place, command: {kind: 'command', host, argv, title, proof}, isRestarted}];
}

function guards(
  situation: Situation,
  cluster: DesiredCluster,
  renewals: readonly ContainerRecreation[],
): readonly Check[] {
  const monitor = cluster.monitor.container;
  const ofMonitor = renewals.some(({container}) => container === monitor)
    ? containerRestart.of({node: monitor}).preflight(situation)
    : [];
  const ofNodes = renewals.some(({container}) => container !== monitor)
    ? withMonitor(situation, reading =>
        rollingGuards(situation, reading, ({name}) => renewals.some(({container}) => container === name)),
      )
    : [];
  const recreated = renewals.filter(({keepsContainer}) => !keepsContainer);
  const places = recreated.flatMap(({container}) => locateServer(situation, container) ?? []);
  const ofVolumes = places.flatMap(place => survivesRecreation(situation, place));
  return worstChecksFirst([
    ...ofVolumes,
    ...ofMonitor,
    ...ofNodes.filter(each => !ofMonitor.some(other => other.id === each.id)),
  ]);
}

function plan(
  situation: Situation,
  {monitor, nodes, isForImage}: Parts,
  renewals: readonly ContainerRecreation[],
): Plan {
  const reading = monitorOf(situation);
  const primary = reading === undefined ? undefined : primaryOf(reading)?.name;
  const switches = nodes.some(({name}) => reading === undefined || name === primary);
  const stepsFor = (restarts: readonly NodeRestart[]) =>
    reading === undefined ? [] : rollingSteps(situation, reading, restarts);
  // If an image does not start, a standby is the container that the cluster misses least.
  const early = isForImage ? nodes.filter(({name}) => name !== primary) : [];
  const returns = switches && reading !== undefined && switchesBack(situation, reading, nodes);
  return {
    meaning: [
      ...[...Map.groupBy(renewals, ({reason}) => reason)].map(
        ([reason, all]) =>
          `${all[0]?.keepsContainer ? 'restarts' : 'recreates'} ${all.map(({container}) => container).join(', ')}: ${reason}`,
      ),
      ...(early.length === 0 ? [] : ['first each standby is recreated while it is in maintenance']),
      ...(monitor === undefined
        ? []
        : [
            `the monitor is down for ${formatMonitorRestart(settingsOf(situation))}: writes continue, but there is no failover during that time`,
          ]),
      ...(nodes.length === 0 || isForImage
        ? []
        : [`each standby is ${formatRenewed(nodes)} while it is in maintenance`]),
      ...(switches
        ? [
            'then another node becomes the primary, and the old one follows it',
            ...(returns ? [`a second switchover returns to ${primary}, away from the monitor's VM`] : []),
            ...describeSwitchoverCost(situation, 'open transactions are lost then'),
          ]
        : ['no switchover is needed: writes continue']),
      'to resume after an interruption: the same command',
    ],
    steps: [
      ...early.flatMap(restart => stepsFor([restart]).map(step => givingUp(step, restart))),
      ...(monitor === undefined ? [] : [monitorStep(monitor)]),
      ...stepsFor(nodes.filter(each => !early.includes(each))),
    ],
    confirmation: situation.snapshot.cluster.name,
    usualSeconds: 25 * (nodes.length + 1),
    budgetSeconds: 300 * (nodes.length + 1),
  };
}

const startMs = 90_000;

/** The step fails if a standby has not started in its new container in time. One that recovers or runs may take as long as it needs. */
function givingUp(step: Step, {name, isRestarted}: NodeRestart): Step {
  const {until} = step;
  if (until === undefined) return step;
  return {
    ...step,
    until(before, now) {
      const progress = until(before, now);
      const node = nodeNamed(now, name);
      const isDown = node !== undefined && !(node.postgresRunning && reportsNow(now, node));
      const isComing = progressOfNode(now, name) !== undefined || postgresOf(now, name)?.receiverStatus === 'streaming';
      const isLate = progress.state === 'pending' && isDown && !isComing && now.now - before.now > startMs;
      const what = isRestarted(now) ? `PostgreSQL of ${name}` : `the container of ${name}`;
      return isLate ? {state: 'unchanged', message: `${what} has not started in ${startMs / 1000} s`} : progress;
    },
  };
}

function monitorStep({name, command, isRestarted}: NodeRestart): Step {
  return {
    ...command,
    holds: isRestarted,
    preflight: now => containerRestart.of({node: name}).preflight(now),
    until: (before, now) => bothDone(started(now, name, isRestarted), () => monitorIsBack(before, now)),
  };
}

function started(now: Situation, name: string, isRestarted: NodeRestart['isRestarted']): Progress {
  return isRestarted(now)
    ? {state: 'done', message: `the container of ${name} runs`}
    : {state: 'pending', waitingFor: `the container of ${name} to start`};
}

function verify(before: Situation, now: Situation, {monitor, nodes}: Parts): Progress {
  if (monitor !== undefined && !monitor.isRestarted(now))
    return {state: 'unchanged', message: `${monitor.name} was not recreated`};
  const all = [monitor, ...nodes].filter(each => each !== undefined);
  return bothDone(nodes.length === 0 ? monitorIsBack(before, now) : rollingProgress(now, nodes), () => ({
    state: 'done',
    message: `${all.map(({name}) => name).join(', ')}: ${formatRenewed(all)}`,
  }));
}

function formatRenewed(restarts: readonly NodeRestart[]): string {
  return [...new Set(restarts.map(({keepsContainer}) => (keepsContainer ? 'restarted' : 'recreated')))].join(' or ');
}
