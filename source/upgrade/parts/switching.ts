import type {Step} from '../../actions/action.ts';
import {keptImage} from '../../backup/kept-version.ts';
import {nodeComes} from '../../bootstrap/apply/wait-steps.ts';
import {newStanza} from '../../bootstrap/files/archive-files.ts';
import {composeCommand} from '../../bootstrap/files/compose-file.ts';
import type {DesiredContainer} from '../../bootstrap/files/desired-cluster.ts';
import type {UpgradeRecord} from '../../bootstrap/files/upgrade-record.ts';
import {routerContainer} from '../../cluster/readings/router-reading.ts';
import {quoteWord} from '../../text/quoting.ts';
import {exchangeBackScript, exchangeScript} from '../scripts/exchange.ts';
import {commandLine} from '../upgrade-work.ts';
import {
  dockerLine,
  type HostScript,
  inVolume,
  nodesAround,
  oneOfEachHost,
  recordStep,
  type Site,
  scriptStep,
  serversOf,
  waitsOf,
  writeLine,
} from './site.ts';

/** The two directions. Each of them creates the cluster again around the data of one node, with a monitor that knows no node. */
export const directions = {
  forward: {to: 'new', script: exchangeScript, switching: 'switching', joining: 'joining', end: 'upgraded'},
  back: {to: 'old', script: exchangeBackScript, switching: 'switching back', joining: 'joining back', end: 'returned'},
} as const;

export type Direction = (typeof directions)[keyof typeof directions];

/** Gives every server the other data, and starts the monitor and the first node. A container that has the right image already keeps running. */
export function switchingSteps(site: Site, record: UpgradeRecord, direction: Direction): readonly Step[] {
  const {cluster, surveys} = site.found;
  const {image, major, files} = record[direction.to];
  const {first, others} = nodesAround(site, record);
  const stanza = newStanza(cluster.name, site.bootstrap.adapters.now());
  const exchange = (server: DesiredContainer, role: 'monitor' | 'first' | 'other'): HostScript => {
    const {host, container} = server;
    const compose = composeCommand(
      cluster,
      host,
      surveys.find(each => each.host === host)?.compose ?? ['docker', 'compose'],
    );
    const lines = [
      withOtherImage(site, server, image, ['rm', '--force', container]),
      inVolume(site, server, image, [direction.script, role, stanza]),
      ...(role === 'other' ? [] : [commandLine([...compose, 'up', '-d', '--no-deps', '--no-recreate', container])]),
    ];
    return {server, lines};
  };
  const writing = oneOfEachHost(site).flatMap(server => {
    const input = files[server.container];
    return input === undefined ? [] : {server, lines: [writeLine(site, server, 'docker-compose.yml', input)], input};
  });
  return [
    scriptStep(site, `write ${image} into the Compose files`, writing),
    scriptStep(site, `start a monitor without nodes, and ${record.first} with PostgreSQL ${major}`, [
      ...first.map(server => exchange(server, 'first')),
      exchange(cluster.monitor, 'monitor'),
    ]),
    // Their containers are stopped and held, so they can wait until writes are back.
    nodeComes(waitsOf(site), record.first, 'is up'),
    scriptStep(
      site,
      'put the data of the other nodes aside',
      others.map(server => exchange(server, 'other')),
    ),
    recordStep(site, {...record, phase: direction.joining}),
  ];
}

/** Runs a command of Docker if a server has a container with another image. */
function withOtherImage(site: Site, server: DesiredContainer, image: string, words: readonly string[]): string {
  const inspect = dockerLine(site, server, 'container', 'inspect', '--format', '{{.Config.Image}}', server.container);
  return `if present=$(${inspect} 2>/dev/null) && [ "$present" != ${quoteWord(image)} ]; then ${dockerLine(site, server, ...words)}; fi`;
}

/** Stops the servers of the new version, the monitor first. The routers restart, because they remember a timeline that the old data may not have reached. */
export function leavingSteps(site: Site, record: UpgradeRecord): readonly Step[] {
  const {cluster} = site.found;
  const {image, major} = record.old;
  const stopping = (server: DesiredContainer) => ({
    server,
    lines: [['stop', '-t', '60'], ['rm']].map(words =>
      withOtherImage(site, server, image, [...words, server.container]),
    ),
  });
  const naming = serversOf(site).map(server => ({
    server,
    lines: [
      `${dockerLine(site, server, 'tag', keptImage(server.container, major), image)} || ${dockerLine(site, server, 'image', 'inspect', image)} >/dev/null`,
    ],
  }));
  const routers = oneOfEachHost(site)
    .filter(({host}) =>
      site.found.surveys.some(each => each.host === host && each.router?.container?.state === 'running'),
    )
    .map(server => ({server, lines: [dockerLine(site, server, 'restart', '-t', '1', routerContainer(cluster))]}));
  return [
    scriptStep(site, `check that every host has the image of PostgreSQL ${major}`, naming),
    recordStep(site, record),
    scriptStep(site, 'stop the monitor', [stopping(cluster.monitor)]),
    scriptStep(site, 'stop the nodes: writes stop now', cluster.nodes.map(stopping)),
    ...(routers.length === 0 ? [] : [scriptStep(site, 'restart the routers', routers)]),
  ];
}
