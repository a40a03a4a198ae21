import {urlVariables} from '../bootstrap/files/application.ts';
import {certificateFileName} from '../bootstrap/files/router/pool-files.ts';
import type {KnownBackup} from '../cluster/readings/backups/backup-readings.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {typedExec} from '../docker/container-command.ts';
import type {HostSettings} from '../ssh/host-settings.ts';
import {pastedCommand} from '../ssh/quote.ts';
import {routerFolder} from './application-router.ts';
import {poolLines} from './application-snippet.ts';
import {type ConnectionDetails, otherDriversNote, poolAdvice, routerUrl, urlsOf} from './connection-details.ts';
import {lastBackupText} from './last-backup.ts';
import type {NodeStorage} from './node-storage.ts';

/** The connection details as text for an application's developer. The ways that depend on no single VM come first. The password appears only with `showPassword`. */
export function connectionLines(
  configuration: ClusterConfiguration,
  handover: ConnectionDetails,
  now: number,
  newest?: KnownBackup,
  showPassword = false,
): readonly string[] {
  const {file, password, data, notes} = handover;
  const urls = urlsOf(handover, showPassword ? password : undefined);
  const routed = routerLines(handover, showPassword ? password : undefined);
  const rows: readonly (readonly [string, readonly string[]])[] = [
    ['Writes', [urls.writes]],
    ['Reads', [urls.reads, 'this is the primary: only a router knows which standbys are up to date']],
    ['One host', ['for a driver that takes no list of hosts: pgaf connect --router']],
    ...(routed.length === 0 ? [] : [['Router', routed] as const]),
    ...poolRows(configuration, handover, showPassword ? password : undefined),
    ['Try it', [loginTestCommand(configuration, handover)]],
    [
      'Password',
      [password === undefined ? 'not known here' : showPassword ? password : 'pgaf connect --show-password'],
    ],
    ...(file === undefined
      ? []
      : [
          [
            'Variables',
            [`${Object.values(urlVariables).join(', ')} and PG* in ${file.path} on ${file.hosts.join(', ')}`],
          ] as const,
        ]),
    ['Data', data.map(({host, container, storage}) => `${container} on ${host}: ${storageText(storage)}`)],
    ['Last backup', [lastBackupText(now, newest, configuration.backup?.archive !== undefined)]],
    [
      'Failover',
      [
        'connections break: the application reconnects and tries again (docs/application.md)',
        'a dead VM blocks them for minutes, unless you follow `pgaf connect FRAMEWORK`',
      ],
    ],
  ];
  const width = Math.max(...rows.map(([name]) => name.length));
  const lines = rows.flatMap(([name, values]) =>
    values.map((value, index) => `${(index === 0 ? name : '').padEnd(width)}  ${value}`),
  );
  return notes.length === 0 ? lines : [...lines, '', ...notes];
}

function routerLines(handover: ConnectionDetails, password: string | undefined): readonly string[] {
  const [first, ...others] = handover.routers;
  if (first === undefined) return [];
  const also = others.length === 0 ? '' : `; also on ${others.map(({address}) => address).join(', ')}`;
  return [
    routerUrl(handover, first.address, first.port, password),
    'this address is gone while its VM is down; the ways above find a primary on another VM',
    `reads on port ${first.readPort}${also}`,
    otherDriversNote,
  ];
}

function poolRows(
  {name}: ClusterConfiguration,
  handover: ConnectionDetails,
  password: string | undefined,
): readonly (readonly [string, readonly string[]])[] {
  const [first] = handover.routers;
  if (first?.poolPort === undefined) return [];
  const {certificate} = handover;
  const file =
    certificate !== undefined && 'text' in certificate ? `${routerFolder(name)}/${certificateFileName}` : undefined;
  const settings = poolLines({...handover, password}, {address: first.address, port: first.poolPort}, file);
  const source = file === undefined ? [] : [`pgaf connect --router writes ${file}`];
  return [['Pool', [...settings, ...source, ...poolAdvice(first.port)]]];
}

/** A command to try the connection: psql in a node's container with the host's settings file, or else psql with the connection string. */
export function loginTestCommand({hosts}: ClusterConfiguration, handover: ConnectionDetails): string {
  const {file} = handover;
  const host = hosts.find(({name, node}) => node !== undefined && file?.hosts.includes(name));
  if (file === undefined || host?.node === undefined) return pastedCommand(['psql', urlsOf(handover).writes]);
  return pastedCommand([
    ...['ssh', '-t', ...sshArgumentsFor(host.ssh)],
    ...typedExec(host.docker, ['-it', '--env-file', file.path], host.node.container, ['psql']),
  ]);
}

/** The ssh arguments that reach a host. They are built here only for a simulated host, which has no entry in ssh_config. */
function sshArgumentsFor({
  sshWords,
  address,
  port,
  user,
  identitiesOnly,
  identityFiles,
}: HostSettings): readonly string[] {
  if (sshWords !== undefined) return sshWords;
  const key = identitiesOnly ? identityFiles.slice(0, 1).flatMap(each => ['-i', each]) : [];
  return [...key, ...(port === 22 ? [] : ['-p', String(port)]), `${user}@${address}`];
}

function storageText(storage: NodeStorage | undefined): string {
  if (storage === undefined) return 'not known: Docker does not say';
  const {pgdata, place} = storage;
  if (pgdata === undefined) return 'not known: the container has no PGDATA in its environment';
  if (place === undefined) return `PGDATA ${pgdata}, in no volume: the data is deleted with the container`;
  return 'volume' in place ? `volume ${place.volume}, PGDATA ${pgdata}` : `directory ${place.folder}, PGDATA ${pgdata}`;
}
