import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {typedWord} from '../../text/quoting.ts';
import {isCreatedByBootstrap} from '../files/compose-project.ts';
import {type DesiredCluster, databasesOf} from '../files/desired-cluster.ts';
import {trustedLoopbackIn} from '../files/pg-hba.ts';
import type {HostSurvey, StrayContainer} from '../survey/host/facts.ts';
import {loweredParameters} from '../survey/lowered-parameters.ts';
import {isGone, nodeOf} from '../survey/membership.ts';
import {neverStarted} from '../survey/never-started.ts';
import {abandonedParameters} from './server-parameters.ts';
import type {BootstrapStep} from './step.ts';
import {waitingSlotLimit} from './wal-budget.ts';

/** Lists the differences from the configuration that a bootstrap does not change. Each line names a difference and its fix. */
export function driftOf(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): readonly string[] {
  return [
    ...strangers(cluster, monitor),
    ...movedNodes(cluster, surveys, monitor),
    ...keptParameters(cluster, surveys, monitor),
    ...loweredParameters(cluster, surveys, monitor).map(
      ({name, from, to}) =>
        `${name} is ${from}, the configuration says ${to}: a standby does not start with less than its primary has, so the primary gets it first: \`pgaf apply --rolling\``,
    ),
    ...waitingSlotLimit(cluster, surveys),
    ...keptAccess(cluster, surveys),
    ...otherLocales(cluster, surveys),
    ...foreignContainers(cluster, surveys),
    ...strayContainers(surveys, monitor),
  ];
}

/** Lists the pg_hba.conf lines that only a command-line option removes, because clients may still depend on them. */
function keptAccess({access, settings}: DesiredCluster, surveys: readonly HostSurvey[]): readonly string[] {
  const isOpen = surveys.some(({servers}) => [...servers.values()].some(({hba}) => trustedLoopbackIn(hba).length > 0));
  return [
    // A failed check names the lines that are in use.
    ...(access?.inUse === undefined ? (access?.kept ?? []) : []).map(
      ({name, user, from}) =>
        `${user} may still connect to ${name} from ${from.join(', ')}, which is not in the configuration: \`pgaf apply\` locks it out`,
    ),
    ...(access?.keepsLoopback === true && isOpen && settings.authentication !== 'trust'
      ? [
          'pg_hba.conf lets every account of a VM in without a password, on loopback: `pgaf apply --rolling` closes that',
        ]
      : []),
  ];
}

function otherLocales({settings, nodes}: DesiredCluster, surveys: readonly HostSurvey[]): readonly string[] {
  const [server] = nodes.flatMap(({container}) => surveys.flatMap(({servers}) => servers.get(container) ?? []));
  return databasesOf(settings).flatMap(({name}) => {
    const locale = server?.databases.get(name)?.locale;
    return settings.locale === undefined || locale === undefined || locale === settings.locale
      ? []
      : [
          `the database ${name} keeps the locale ${locale}, the configuration says ${settings.locale}: only pg_dump into a new database changes that`,
        ];
  });
}

/** Lists the containers that somebody else created. pgaf never replaces such a container. */
function foreignContainers(cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly string[] {
  return surveys.flatMap(({host, containers}) =>
    [...containers]
      .filter(([, found]) => !isCreatedByBootstrap(cluster, found) && found.image !== cluster.image)
      .map(
        ([name, {image}]) =>
          `${name} on ${host} runs ${image}, not ${cluster.image}: pgaf did not create this container and does not replace it`,
      ),
  );
}

function strangers({nodes}: DesiredCluster, monitor: MonitorReading | undefined): readonly string[] {
  const known = new Set(nodes.map(node => node.container));
  return (monitor?.nodes ?? [])
    .filter(({name, assignedState}) => !known.has(name) && assignedState !== 'dropped')
    .map(
      ({name, host, port}) =>
        `${name} at ${host}:${port} is registered and not in the configuration: \`pgaf drop ${typedWord(name)}\` removes it from the cluster`,
    );
}

function movedNodes(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): readonly string[] {
  return cluster.nodes.flatMap(node => {
    const {host, container, address, port} = node;
    const found = nodeOf(monitor, container);
    const existing = surveys.find(survey => survey.host === host)?.containers.get(container);
    // If only the address differs and a bootstrap created the container, the plan changes the address in place.
    const isMended = isCreatedByBootstrap(cluster, existing) && existing?.registration !== undefined;
    // A lost node registers again when it is replaced.
    if (isGone(surveys, node) || neverStarted(cluster, surveys, monitor).includes(container)) return [];
    if (found === undefined || (found.port === port && (found.host === address || isMended))) return [];
    const was = `${found.host}:${found.port}`;
    // The node registers its own new address, and the other nodes then follow automatically.
    const moved = `, or register the new address: \`pgaf autoctl ${typedWord(container)} -- set node metadata --hostname ${typedWord(address)}\``;
    return [
      `${container} is registered at ${was}, the configuration says ${address}:${port}: correct the configuration${found.host === address ? '' : moved}`,
    ];
  });
}

/** Lists the parameters that cannot be reset while a standby follows the primary. */
function keptParameters(
  {nodes, settings}: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): readonly string[] {
  const isAlone = monitor !== undefined && monitor.nodes.length < 2;
  return nodes.flatMap(({host, container}) => {
    const server = surveys.find(survey => survey.host === host)?.servers.get(container);
    return abandonedParameters(settings.parameters, server, isAlone)
      .filter(({stays}) => stays)
      .map(
        ({name, from}) =>
          `${name} of ${container} stays ${from}, which an earlier bootstrap set: a standby does not start with less than its primary has. Write it in the configuration: \`bootstrap.parameters: {${name}: ${from}}\``,
      );
  });
}

/** The steps that remove the stopped containers of dropped nodes. The volumes are kept. */
export function strayRemovals(
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
  docker: (host: string) => readonly string[],
): readonly BootstrapStep[] {
  return surveys.flatMap(({host, strays}) =>
    strays
      .filter(stray => isOver(stray, monitor))
      .map(({container}) => ({
        kind: 'command' as const,
        host,
        title: `remove ${container}, which is stopped and not part of the cluster; its volume stays`,
        argv: [...docker(host), 'rm', container],
      })),
  );
}

function isOver(stray: StrayContainer, monitor: MonitorReading | undefined): boolean {
  const node = nodeOf(monitor, stray.container);
  return !stray.isRunning && hasDataOf(stray, monitor) && (node === undefined || node.assignedState === 'dropped');
}

/** Whether a container was a node of this cluster. It may instead be a briefly stopped node of another cluster with the same name. */
function hasDataOf({systemIdentifier}: StrayContainer, monitor: MonitorReading | undefined): boolean {
  return (
    systemIdentifier !== undefined && monitor?.nodes.some(node => node.systemIdentifier === systemIdentifier) === true
  );
}

/** Lists the containers from an earlier bootstrap that are no longer in the configuration, and the data of removed nodes. */
function strayContainers(surveys: readonly HostSurvey[], monitor: MonitorReading | undefined): readonly string[] {
  return surveys.flatMap(({host, strays, strayVolumes}) => [
    ...strays
      .filter(stray => !isOver(stray, monitor))
      .map(stray => {
        const {container} = stray;
        if (monitor !== undefined && stray.systemIdentifier !== undefined && !hasDataOf(stray, monitor))
          return `${host} has the container ${container} with the data of another cluster: if that cluster is in use, give one of the two another \`name\` in its configuration`;
        // While the monitor does not answer, assume that the node is registered.
        const registered = monitor === undefined || nodeOf(monitor, container) !== undefined;
        const first = registered ? `\`pgaf drop ${typedWord(container)}\` removes it from the cluster, then ` : '';
        return `${host} has the container ${container}, which is not in the configuration: ${first}\`docker rm -f ${container}\` on ${host} deletes it; its volume stays`;
      }),
    ...strayVolumes
      .filter(volume => strays.every(({container}) => !volume.endsWith(container)))
      .map(
        volume =>
          `${host} has the volume ${volume}, which is not in the configuration: if it is the data of a removed node, \`docker volume rm ${volume}\` on ${host} deletes it`,
      ),
  ]);
}
