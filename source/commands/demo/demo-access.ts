import {writeFileSync} from 'node:fs';
import {basename, dirname, join, resolve} from 'node:path';
import {fileURLToPath} from 'node:url';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {hasEnded, isKeyFolder} from '../../config/demo-folder.ts';
import {nameOf, type PreparedCommand} from '../../console/actions/prepared-command.ts';
import type {PageCommand} from '../../console/prompt/page-command.ts';
import type {ExecProgram} from '../../exec/container-exec.ts';
import {bad, type Problem} from '../../outcome/outcome.ts';
import {lastingPath} from '../../serve/systemd-unit.ts';
import {pastedCommand} from '../../ssh/quote.ts';
import type {ChangeProgram} from '../console/prepare-change.ts';

/** How a second terminal reaches a simulated cluster. */
export type DemoAccess = {
  /** The configuration file, for `pgaf --config FILE`. */
  file: string;
  /** A command that runs pgaf with this configuration, ready to be pasted. It also works where `pgaf` is not installed. */
  command: string;
};

type Environment = Record<string, string | undefined>;

const fileName = 'pgaf.yaml';

/** Writes the configuration file and a wrapper script into the temporary folder of a simulated cluster. `program` is the file that runs as `pgaf`. */
export function writeAccess(folder: string, cluster: ClusterConfiguration, program: URL): DemoAccess {
  const file = join(folder, fileName);
  const command = join(folder, 'pgaf');
  writeFileSync(file, configurationText(cluster), {mode: 0o600});
  const argv = pastedCommand([lastingPath(process.execPath), fileURLToPath(program), '--config', file]);
  writeFileSync(command, `#!/bin/sh\nexec ${argv} "$@"\n`, {mode: 0o700});
  return {file, command: pastedCommand([command])};
}

/** The commands that need the files of PostgreSQL, recordings or a real shell. */
const needReal: readonly string[] = [
  ...['undo', 'upgrade', 'backup', 'backup list', 'backup try', 'archive list', 'archive backup', 'archive try'],
  ...['backup fetch', 'replay', 'install-on', 'connect --tunnel', 'shell', 'psql', 'exec', 'import', 'restore'],
  ...['recover', 'update', 'change-passwords', 'enable-tls', 'replace-node', 'move-monitor', 'rebuild-monitor'],
  'change-application-password',
];

export function needsRealCluster(command: string): {ok: false; problem: Problem} {
  return bad('configuration', `${command} needs a real cluster: a simulated one has no data and no real programs`);
}

/** A command of the console as the demo has it. Its file is not the user's to edit, and has no receivers. */
export function inDemo<Command extends PreparedCommand | PageCommand>(command: Command): Command {
  const name = nameOf(command);
  if (!needReal.includes(name) && !/^(edit|serve|databases|parameters)\b/.test(name)) return command;
  const refuse = async () => needsRealCluster(`:${name}`);
  return {...command, prepare: refuse, run: refuse};
}

/** Of the programs in a container, the simulated cluster has only pg_autoctl. */
export function unsimulatedProgram({kind}: ExecProgram): Problem | undefined {
  return kind === 'autoctl' ? undefined : needsRealCluster(`:${kind}`).problem;
}

/** A simulated cluster has no data for a backup, and no router should be written for it. */
export const demoProgram: ChangeProgram = {
  skipsFirstBackup: true,
  printSetting: async (...given) => (await import('./demo-setting.ts')).printDemoSetting(...given),
};

/** Whether `pgaf demo` or `pgaf drill` has written a configuration file. */
export function isDemoFile(file: string): boolean {
  const path = resolve(file);
  return basename(path) === fileName && isKeyFolder(basename(dirname(path)));
}

/**
 * Must be called before a configuration file is used. If `pgaf demo` wrote the file, pgaf keeps its state (the audit log) in the same temporary folder.
 * Returns a problem when that demo has ended, or cannot run the command.
 */
export function enterDemo(file: string, environment: Environment, command?: string): Problem | undefined {
  if (!isDemoFile(file)) return undefined;
  const folder = dirname(resolve(file));
  if (hasEnded(folder)) {
    return bad('configuration', `the simulated cluster of ${file} has ended`, {
      remedy: 'start another one with `pgaf demo`, and type :config there',
    }).problem;
  }
  if (needReal.includes(command ?? '')) return needsRealCluster(`pgaf ${command}`).problem;
  Object.assign(environment, keptBeside(folder));
  return undefined;
}

/** The environment variables that redirect pgaf's state and cache into the temporary folder of a simulated cluster. */
export function keptBeside(folder: string): Environment {
  const kept = join(folder, 'kept');
  return {XDG_STATE_HOME: kept, XDG_CACHE_HOME: kept};
}

function configurationText({name, environment = '', bootstrap, hosts}: ClusterConfiguration): string {
  const {database} = bootstrap;
  return [
    '# The simulated cluster of `pgaf demo` or `pgaf drill`. This file is removed when that ends.',
    'clusters:',
    `  - name: ${name}`,
    `    environment: ${environment}`,
    '    bootstrap:',
    `      ssl: ${bootstrap.ssl}`,
    ...(database === undefined
      ? []
      : [`      database: {name: ${database.name}, user: ${database.user}, from: [${database.from.join(', ')}]}`]),
    '    hosts:',
    ...hosts.flatMap(hostLines),
    '',
  ].join('\n');
}

function hostLines({name, ssh, node, monitor}: HostConfiguration): readonly string[] {
  const place = (what: string, at: {container: string; port: number} | undefined) =>
    at === undefined ? [] : [`        ${what}: {container: ${at.container}, port: ${at.port}}`];
  return [
    `      - name: ${name}`,
    `        address: ${ssh.address}`,
    `        port: ${ssh.port}`,
    `        user: ${ssh.user}`,
    ...ssh.identityFiles.map(file => `        identityFile: ${basename(file)}`),
    '        identitiesOnly: true',
    ...ssh.knownHostsFiles.map(file => `        knownHostsFile: ${basename(file)}`),
    '        jump: none',
    ...place('node', node),
    ...place('monitor', monitor),
  ];
}
