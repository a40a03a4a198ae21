import type {Step} from '../../actions/action.ts';
import {previousVersionImage} from '../../backup/previous-major-version.ts';
import {nodeComes} from '../../bootstrap/apply/wait-steps.ts';
import {newStanza} from '../../bootstrap/files/archive-files.ts';
import {composeCommand} from '../../bootstrap/files/compose-file.ts';
import type {DesiredContainer} from '../../bootstrap/files/desired-cluster.ts';
import type {UpgradeRecord} from '../../bootstrap/files/upgrade-record.ts';
import {routerContainer} from '../../cluster/readings/containers/router-reading.ts';
import {exchangeScript} from '../scripts/exchange.ts';
import {commandLine} from '../upgrade-context.ts';
import {dockerLine, type HostScript, inVolume, scriptStep, withContainer, writing} from './host-scripts.ts';
import {recordStep} from './notes.ts';
import {exists, nodesAround, oneOfEachHost, serversOf, surveyOf, type UpgradeHosts, waitsOf} from './upgrade-hosts.ts';

/** The two directions. Each of them creates the cluster again around the data of one node, with a monitor that knows no node. */
export const directions = {
  forward: {to: 'new', switching: 'switching', joining: 'joining', end: 'upgraded'},
  back: {to: 'old', switching: 'switching back', joining: 'joining back', end: 'returned'},
} as const;

export type UpgradeDirection = (typeof directions)[keyof typeof directions];

/** Removes the container of a server, and gives its volume what its role needs. */
function exchange(
  site: UpgradeHosts,
  record: UpgradeRecord,
  {to}: UpgradeDirection,
  server: DesiredContainer,
  role: 'monitor' | 'first' | 'other',
): HostScript {
  const {image, major} = record[to];
  const stanza = newStanza(site.found.cluster.name, site.bootstrap.adapters.now());
  const script = [exchangeScript, role, stanza, String(major), String(record.old.major)];
  return {server, lines: [withContainer(site, server, 'rm', '--force'), inVolume(site, server, image, script)]};
}

export function puttingAsideStep(
  site: UpgradeHosts,
  record: UpgradeRecord,
  direction: UpgradeDirection,
  nodes: readonly DesiredContainer[],
): readonly Step[] {
  const scripts = nodes.map(server => exchange(site, record, direction, server, 'other'));
  return scriptStep(site, 'put the data of the other nodes aside', scripts);
}

/**
 * Gives every stopped server the other data, and starts the monitor and the first node. After the loss of a server the noted Compose files are wrong, so
 * the bootstrap that follows starts them.
 */
export function switchingSteps(
  site: UpgradeHosts,
  record: UpgradeRecord,
  direction: UpgradeDirection,
): readonly Step[] {
  const {cluster} = site.found;
  const {image, major, files} = record[direction.to];
  const {first, others} = nodesAround(site, record);
  const exchanges = [
    ...first.map(server => exchange(site, record, direction, server, 'first')),
    ...(exists(site, cluster.monitor) ? [exchange(site, record, direction, cluster.monitor, 'monitor')] : []),
  ];
  const rest = [
    ...puttingAsideStep(site, record, direction, others),
    ...recordStep(site, {...record, phase: direction.joining}),
  ];
  if (record.hasLostServer === true)
    return [...scriptStep(site, `give ${record.first} its data of PostgreSQL ${major}`, exchanges), ...rest];
  const starting = ({server, lines}: HostScript): HostScript => {
    const compose = composeCommand(cluster, server.host, surveyOf(site, server)?.compose ?? ['docker', 'compose']);
    return {
      server,
      lines: [...lines, commandLine([...compose, 'up', '-d', '--no-deps', '--no-recreate', server.container])],
    };
  };
  const composeFiles = oneOfEachHost(site).flatMap(server => {
    const text = files[server.container];
    return text === undefined ? [] : writing(site, server, 'docker-compose.yml', text);
  });
  return [
    ...scriptStep(site, `write ${image} into the Compose files`, composeFiles),
    ...scriptStep(
      site,
      `start a monitor without nodes, and ${record.first} with PostgreSQL ${major}`,
      exchanges.map(starting),
    ),
    // The containers of the other nodes are stopped and held, so they can wait until writes are back.
    nodeComes(waitsOf(site), record.first, 'is up'),
    ...rest,
  ];
}

/** Stops all servers, the monitor first. The routers restart, because they remember a timeline that the other data may not have reached. */
export function leavingSteps(site: UpgradeHosts, record: UpgradeRecord, {to}: UpgradeDirection): readonly Step[] {
  const {cluster} = site.found;
  const {image, major} = record[to];
  const stopping = (server: DesiredContainer) => ({
    server,
    lines: [withContainer(site, server, 'stop', '-t', '60'), withContainer(site, server, 'rm')],
  });
  const servers = serversOf(site);
  const naming = servers.map(server => ({
    server,
    lines: [
      `${dockerLine(site, server, 'tag', previousVersionImage(server.container, major), image)} 2>/dev/null || ${dockerLine(site, server, 'image', 'inspect', image)} >/dev/null`,
    ],
  }));
  const routers = oneOfEachHost(site)
    .filter(server => surveyOf(site, server)?.router?.container?.state === 'running')
    .map(server => ({server, lines: [dockerLine(site, server, 'restart', '-t', '1', routerContainer(cluster))]}));
  return [
    ...scriptStep(site, `check that every host has the image of PostgreSQL ${major}`, naming),
    ...recordStep(site, record),
    ...scriptStep(site, 'stop the monitor', servers.filter(server => server === cluster.monitor).map(stopping)),
    ...scriptStep(
      site,
      'stop the nodes: writes stop now',
      servers.filter(server => server !== cluster.monitor).map(stopping),
    ),
    ...scriptStep(site, 'restart the routers', routers),
  ];
}
