import type {Step} from '../../actions/action.ts';
import {runProgram} from '../../backup/program.ts';
import {containerTroubles} from '../../bootstrap/apply/container-trouble.ts';
import type {Inspection} from '../../bootstrap/apply/inspect-hosts.ts';
import type {Waits} from '../../bootstrap/apply/wait-steps.ts';
import type {ChangingWork} from '../../bootstrap/changes/asked-changes.ts';
import {home} from '../../bootstrap/files/compose-file.ts';
import {type DesiredContainer, type DesiredNode, folderOn} from '../../bootstrap/files/desired-cluster.ts';
import {type UpgradeRecord, upgradeRecordName, upgradeRecordText} from '../../bootstrap/files/upgrade-record.ts';
import {writeCommand} from '../../bootstrap/files/write-file.ts';
import {dockerByHost} from '../../config/configuration.ts';
import {dockerExec, dockerOn} from '../../docker/container-command.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {commandLine, type UpgradeWork} from '../upgrade-work.ts';

/** The hosts of a cluster that pgaf has created, as they were surveyed. */
export type Site = {work: UpgradeWork; bootstrap: ChangingWork; found: Inspection};

/** Lines of the shell that run on the host of a container. `read` gets each line that they print. */
export type HostScript = {
  server: DesiredContainer;
  lines: readonly string[];
  input?: string;
  read?(line: string): void;
};

export function serversOf({found: {cluster}}: Site): readonly DesiredContainer[] {
  return [cluster.monitor, ...cluster.nodes];
}

/** One server of each host. */
export function oneOfEachHost(site: Site): readonly DesiredContainer[] {
  return [...new Map(serversOf(site).map(server => [server.host, server])).values()];
}

export function dockerOf({work}: Site, {host}: Pick<DesiredContainer, 'host'>): readonly string[] {
  return dockerOn(dockerByHost(work.configuration), host);
}

export function dockerLine(site: Site, server: DesiredContainer, ...words: readonly string[]): string {
  return commandLine([...dockerOf(site, server), ...words]);
}

/** A script with its arguments, in a temporary container with the volume of a server. */
export function lookInVolume(
  site: Site,
  server: DesiredContainer,
  image: string,
  [script = '', ...words]: readonly string[],
  {at = home, name = ''} = {},
): string {
  const {storage} = server;
  const volume = `${'volume' in storage ? storage.volume : storage.path}:${at}`;
  const options = [
    ...(name === '' ? [] : ['--name', name]),
    '--rm',
    '-i',
    '--network',
    'none',
    '--no-healthcheck',
    '--volume',
    volume,
  ];
  return dockerLine(site, server, 'run', ...options, '--entrypoint', 'sh', image, '-c', script, 'upgrade', ...words);
}

/** The same for a script that changes something. It first ends the script of a run that was killed, which may still work there. */
export function inVolume(
  site: Site,
  server: DesiredContainer,
  image: string,
  script: readonly string[],
  at = home,
): string {
  const name = `${server.container}-upgrade`;
  const removal = `${dockerLine(site, server, 'rm', '--force', name)} </dev/null >/dev/null 2>&1 || :`;
  return `{ ${removal}; ${lookInVolume(site, server, image, script, {at, name})}; }`;
}

/** A program in the running container of a server, connected to its PostgreSQL. */
export function inServer(site: Site, server: DesiredContainer, argv: readonly string[]): string {
  const environment = {PGPORT: String(server.port), PGDATABASE: 'postgres', PGAPPNAME: 'pgaf upgrade'};
  return commandLine(dockerExec(dockerOf(site, server), server.container, argv, {environment}));
}

export function writeLine({found: {cluster}}: Site, {host}: DesiredContainer, name: string, content: string): string {
  return commandLine(writeCommand(`${folderOn(cluster, host)}/${name}`, content, '022'));
}

function argvOfScript({lines}: HostScript): readonly string[] {
  return ['sh', '-c', ['set -e', ...lines].join('\n')];
}

/** Runs the scripts at the same time, and waits for all of them. */
export async function runScripts(
  {work}: Site,
  scripts: readonly HostScript[],
  signal: AbortSignal,
): Promise<Outcome<undefined>> {
  const ended = await Promise.all(
    scripts.map(async script => {
      const {server, input = '', read} = script;
      const host = work.collector.host(server.host);
      if (host === undefined) return bad('configuration', `host ${server.host} is not in the configuration`);
      return runProgram(
        host,
        {container: server.container, argv: argvOfScript(script), afterLoss: ['true'], input},
        signal,
        read,
      );
    }),
  );
  return ended.find(each => !each.ok) ?? good(undefined);
}

/** The plan shows the first of the scripts. */
export function scriptStep(site: Site, title: string, scripts: readonly HostScript[]): Step {
  const [first] = scripts;
  return {
    host: first?.server.host ?? '',
    argv: first ? argvOfScript(first) : [],
    title,
    work: ({signal}) => runScripts(site, scripts, signal),
  };
}

export function recordStep(site: Site, record: UpgradeRecord): Step {
  const input = upgradeRecordText(record);
  const scripts = oneOfEachHost(site).map(server => ({
    server,
    lines: [writeLine(site, server, upgradeRecordName, input)],
    input,
  }));
  return scriptStep(site, `note on every host: ${record.phase}`, scripts);
}

export function recordPath(site: Site, {host}: DesiredContainer): string {
  return `${folderOn(site.found.cluster, host)}/${upgradeRecordName}`;
}

export function forgetRecordStep(site: Site): Step {
  const scripts = oneOfEachHost(site).map(server => ({
    server,
    lines: [commandLine(['rm', '-f', recordPath(site, server)])],
  }));
  return scriptStep(site, 'delete the notes of the upgrade', scripts);
}

export function waitsOf(site: Site): Waits {
  const {adapters} = site.bootstrap;
  const docker = (host: string) => dockerOf(site, {host});
  return {
    cluster: site.found.cluster,
    refresh: adapters.refresh,
    troubles: () => containerTroubles({...adapters, docker}),
  };
}

/** The node around whose data the cluster is created, and the other nodes. */
export function nodesAround(
  {found: {cluster}}: Site,
  {first}: Pick<UpgradeRecord, 'first'>,
): {first: readonly DesiredNode[]; others: readonly DesiredNode[]} {
  return {
    first: cluster.nodes.filter(({container}) => container === first),
    others: cluster.nodes.filter(({container}) => container !== first),
  };
}
