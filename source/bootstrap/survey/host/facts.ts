import {innerBridge, isLoopback} from '../../../cluster/setup/network.ts';
import type {ImageIdentity} from '../../../docker/image-identity.ts';
import type {Outcome, Problem} from '../../../outcome/outcome.ts';
import type {CertificateSurvey} from '../../files/certificates.ts';
import type {Secrets} from '../../files/secrets.ts';
import {configurationScript} from '../autoctl-configuration.ts';
import type {RegistryAnswer} from '../image/registry-answer.ts';
import type {ImageSoftware} from '../image/software.ts';
import type {ServerSurvey} from '../server.ts';
import type {FolderSurvey} from './folder.ts';
import type {PeerView} from './peers.ts';
import type {HiddenFile} from './read-host-file.ts';
import {parseUfw, type UfwSurvey, ufwLine} from './ufw.ts';

/** The TLS state of a container, according to its PostgreSQL and its pg_autoctl. */
export type Encryption = {
  /** PostgreSQL in the container accepts connections with TLS. */
  isOn: boolean;
  /** The path of the server certificate that PostgreSQL uses. */
  certificate: string;
  /** The sslmode with which pg_autoctl and a standby's PostgreSQL connect to other servers. */
  mode: string;
  /** Whether the host's certificates are mounted into the container. */
  hasCertificates: boolean;
  /** Whether pg_auto_failover's lines in pg_hba.conf admit nodes or clients without TLS. */
  letsPlainIn: boolean;
};

/** The facts about a host that a bootstrap plans from. A part that could not be read holds a problem, or is undefined. */
export type HostSurvey = {
  host: string;
  /** The reason why the host cannot be reached. If this is set, the other fields are empty. */
  unreachable: Problem | undefined;
  architecture: string | undefined;
  memoryBytes: number | undefined;
  /** The free space on the file system that holds the cluster's data, usually that of Docker's volumes. */
  freeBytes: number | undefined;
  usedBytes?: number | undefined;
  /** The host's clock minus this machine's, exact to half a round trip. */
  clockSkewSeconds: number | undefined;
  listeningPorts: readonly number[];
  /** The container or process that listens on each port that the cluster needs. A port is absent if it is free, or its listener is unknown. */
  listeners?: ReadonlyMap<number, string>;
  /** The IP addresses of the host, without those of the loopback interface. */
  addresses: readonly string[];
  /** The addresses of the host with the lengths of their networks: `10.0.0.11/24`. */
  networks?: readonly string[];
  /** Those of `networks` that lead only to the host's containers and guests. */
  innerNetworks?: readonly string[];
  /** The folder of the bootstrap on this host; undefined if the host did not answer. */
  folder: FolderSurvey | undefined;
  docker: {version: string} | {problem: Problem} | undefined;
  /** Docker runs, but systemd would not start it at the next boot. */
  isDockerDisabled?: true;
  isDockerSnap?: true;
  /** No service keeps the clock right. */
  isClockUnsynchronized?: true;
  /** The addresses that the host has only for a time, as from DHCP. */
  leasedAddresses?: readonly string[];
  /** The names in /etc/hosts that are gone when cloud-init writes that file at the next boot. */
  passingNames?: readonly string[];
  /** The Compose command of this host; undefined if Compose is not installed. */
  compose: readonly string[] | undefined;
  /** The cluster's image on this host; undefined if the host does not have it. */
  image: (ImageIdentity & {software?: Outcome<ImageSoftware>}) | undefined;
  /** The registry's answer. Absent if a host has the image, so that no registry was asked. */
  registry?: RegistryAnswer;
  /** The architecture of the image on the machine that pgaf runs on. Only looked up if no host and no registry certainly has the image. */
  ownImage?: string;
  containers: ReadonlyMap<string, ContainerSurvey>;
  /** Containers of the cluster's Compose project that the configuration does not name. `strayVolumes` is the same for volumes. */
  strays: readonly StrayContainer[];
  strayVolumes: readonly string[];
  /** The content of the volume of each stopped or missing container, by container name. */
  volumes: ReadonlyMap<string, VolumeSurvey>;
  /** The text of the files in the cluster's folder, by name. Missing and unreadable files are absent. */
  files: ReadonlyMap<string, string>;
  /** The survey of PostgreSQL in each running container, by container name. Absent if PostgreSQL did not answer. */
  servers: ReadonlyMap<string, ServerSurvey>;
  /** Files of the folder that the SSH user may not read. */
  hidden: readonly HiddenFile[];
  /** The check of the TLS files. Undefined if none are needed, or if the host lacks the image in which they are checked. */
  certificates: CertificateSurvey | undefined;
  /** The passwords that are stored on the host. They must never be shown. */
  secrets: Secrets | undefined;
  /** Whether the host has the file from which the containers read their passwords. */
  hasPasswordFile?: boolean;
  /** The text of the applications' settings files, by name. They contain passwords, and must never be shown. */
  applications: ReadonlyMap<string, string>;
  /** The survey of the host's router. Absent if no router is configured and the host has no router files. */
  router?: RouterSurvey;
  /** Absent unless ufw is on. */
  ufw?: UfwSurvey;
  /** The `address:port` of other containers to which packets get no answer, unless the plan opens that port. */
  cutOff: readonly string[];
  /** The same for packets that a firewall or a router rejects. */
  rejected?: readonly string[];
  /** The same for the ports of the routers, and for that of the monitor on the other VMs. */
  closedSparePorts?: readonly string[];
  /** How this host resolves the addresses of all hosts, including its own. Empty if unknown. */
  peers: readonly PeerView[];
};

/** Why pgaf cannot work on a host. */
export function problemOn({unreachable, docker}: HostSurvey): Problem | undefined {
  return unreachable ?? (docker !== undefined && 'problem' in docker ? docker.problem : undefined);
}

export type RouterSurvey = {
  container: ContainerSurvey | undefined;
  /** The id of the router's image; undefined if the host does not have the image. */
  imageId: string | undefined;
  /** The things that a router needs and that the router's image lacks. */
  lacks: readonly string[];
  /** The text of router.env. It has a password, and must never be shown. */
  login: string | undefined;
  /** The ports in the router's present haproxy.cfg. */
  ports: readonly number[];
  /** That file sends clients to the routers of other VMs, as it does beside the monitor. */
  forwards?: boolean;
};

/** A container that the configuration does not name. The system identifier of its data tells apart clusters that have the same name. */
export type StrayContainer = {container: string; isRunning: boolean; systemIdentifier?: string | undefined};

export type ContainerSurvey = {
  id: string;
  image: string;
  /** The id that the image name had when the container was created; undefined if unknown. */
  imageId: string | undefined;
  state: string;
  project: string | undefined;
  /** The volume or folder with the container's data; undefined if the container has none. */
  storage?: string | undefined;
  /** The labels that pgaf has put on the container, by name. May be empty. */
  labels?: Readonly<Record<string, string>>;
  /** Whether the container's labels match the present Compose file. Undefined if the container has no labels of pgaf. */
  isCurrent: boolean | undefined;
  /** The monitor that the node uses. Set only for a running node whose creation is complete. */
  registration?: MonitorRegistration;
  /** The container's TLS state. Set only if the container runs and its PostgreSQL answers. */
  encryption?: Encryption;
  /** The software in the container. Set only if the container runs. */
  software?: ImageSoftware;
};

/**
 * `place` is the monitor's address from a node's configuration, or `disabled` if the node runs without a monitor. `answers` is true if a monitor answers
 * at that address. `partitionSeconds` is the node's network_partition_timeout.
 */
export type MonitorRegistration = {place: string; answers: boolean; partitionSeconds?: number};

/** The facts about the content of a container's volume or data folder. */
export type VolumeSurvey = {
  exists: boolean;
  systemIdentifier: string | undefined;
  hasData: boolean;
  /** The major version of PostgreSQL that wrote the data. */
  postgres?: number;
  /** Whether the image's user may write to the volume or folder. */
  isOwn: boolean;
  isEmpty: boolean;
  /** The volume has the ~/.pgpass of its node, so new passwords would not match. */
  hasPasswords?: boolean;
  /** pg_autoctl has finished creating the server in this volume. */
  isMade?: boolean;
  /** A restore into this volume has not finished. */
  isRestoring?: boolean;
  /** A running container uses this volume. */
  isInUse?: boolean;
};

/** Prints the names that only /etc/hosts has, if cloud-init writes that file from its template at every boot. `etc` is the directory /etc. */
export function passingNamesLine(etc = '/etc'): string {
  return `if grep -qs manage_etc_hosts ${etc}/hosts; then for name in $(awk '{sub(/#.*/, ""); $1 = ""; print}' ${etc}/hosts); do grep -qswF -e "$name" ${etc}/cloud/templates/hosts.* || echo "passing-name $name"; done; fi`;
}

/** Prints facts about a host as `name value` lines. The arguments are the folders that may hold Docker's volumes; the first existing one counts. */
export const hostFactsScript = [
  'echo "architecture $(uname -m)"',
  'echo "clock $(date +%s.%N)"',
  // Docker from a snap, or without root, does not run as this unit.
  'if systemctl is-active --quiet docker.service 2>/dev/null; then echo "docker-unit $(systemctl is-enabled docker.service)"; fi',
  'for folder do if [ -d "$folder" ]; then break; fi; done',
  'df -Pk "$folder" | awk \'NR == 2 {print "free", $4; print "used", $3}\'',
  'echo "memory $(awk \'$1 == "MemTotal:" {print $2}\' /proc/meminfo)"',
  'awk \'$4 == "0A" {split($2, at, ":"); print "port", at[2]}\' /proc/net/tcp /proc/net/tcp6 2>/dev/null',
  '{ ip -o address | awk \'{print $4}\'; hostname -I | tr " " "\\n"; } 2>/dev/null | sed -n "s|^\\([0-9a-f][^/]*\\).*|address \\1|p"',
  'ip -o address 2>/dev/null | awk \'{print "network", $4, $2} / dynamic / {sub("/.*", "", $4); print "leased", $4}\'',
  'case $(command -v docker) in /snap/*) echo "docker-snap yes" ;; esac',
  'if [ -d /run/systemd/system ]; then echo "synchronized $(timeout 3 timedatectl show -p NTPSynchronized --value 2>/dev/null)"; fi',
  passingNamesLine(),
  ufwLine(),
].join('\n');

/** Where Docker keeps its volumes, the most exact place first. */
export const volumeFolders = ['/var/lib/docker/volumes', '/var/snap/docker/common', '/var/lib/docker', '/'];

/** Parses the output of `hostFactsScript`. `askedAt` and `answeredAt` are in milliseconds, by this machine's clock. */
export function parseHostFacts(
  output: string,
  askedAt: number,
  answeredAt: number,
): Pick<
  HostSurvey,
  | 'architecture'
  | 'memoryBytes'
  | 'freeBytes'
  | 'usedBytes'
  | 'clockSkewSeconds'
  | 'listeningPorts'
  | 'addresses'
  | 'networks'
  | 'innerNetworks'
  | 'isDockerDisabled'
  | 'isDockerSnap'
  | 'isClockUnsynchronized'
  | 'leasedAddresses'
  | 'passingNames'
  | 'ufw'
> {
  const facts = output.split('\n').map(line => line.split(' '));
  const value = (name: string) => facts.find(([each]) => each === name)?.[1];
  const kilobytes = (name: string) => {
    const text = value(name);
    return text === undefined || !/^\d+$/.test(text) ? undefined : Number(text) * 1024;
  };
  const clock = Number(value('clock'));
  const ports = facts.flatMap(([name, port]) =>
    name === 'port' && port !== undefined ? [Number.parseInt(port, 16)] : [],
  );
  const addresses = facts.flatMap(([name, address]) =>
    name === 'address' && address !== undefined && !isLoopback(address) ? [address] : [],
  );
  const all = (name: string) => facts.flatMap(([each, text]) => (each === name && text !== undefined ? [text] : []));
  const inner = parseInterfaces(output).filter(({name}) => innerBridge.test(name));
  const [leasedAddresses, passingNames] = [all('leased'), all('passing-name')];
  const ufw = parseUfw(output);
  return {
    ...(ufw && {ufw}),
    ...(value('docker-snap') === 'yes' && {isDockerSnap: true}),
    ...(value('synchronized') === 'no' && {isClockUnsynchronized: true}),
    ...(leasedAddresses.length > 0 && {leasedAddresses}),
    ...(passingNames.length > 0 && {passingNames}),
    ...(value('docker-unit') === 'disabled' && {isDockerDisabled: true}),
    addresses: [...new Set(addresses)],
    networks: all('network'),
    ...(inner.length > 0 && {innerNetworks: inner.map(({address, length}) => `${address}/${length}`)}),
    architecture: /^\w+$/.exec(value('architecture') ?? '')?.[0],
    memoryBytes: kilobytes('memory'),
    freeBytes: kilobytes('free'),
    usedBytes: kilobytes('used'),
    clockSkewSeconds: Number.isFinite(clock) && clock > 0 ? clock - (askedAt + answeredAt) / 2000 : undefined,
    listeningPorts: [...new Set(ports)].sort((a, b) => a - b),
  };
}

/** An address of a network interface, with the length of its network. */
export type InterfaceAddress = {name: string; address: string; length: number};

/** The network interfaces in the output of `hostFactsScript`. */
export function parseInterfaces(output: string): readonly InterfaceAddress[] {
  const lines = [...output.matchAll(/^network (\S+)\/(\d+) (\S+)$/gm)];
  return lines.map(([, address = '', length, name = '']) => ({name, address, length: Number(length)}));
}

/** Prints a node's monitor address, and whether it answers; nothing in the monitor's container. Never prints a password: ~/.pgpass has it. */
export const registrationScript = [
  '[ -f "$HOME/.local/share/pg_autoctl$PGDATA/pg_autoctl.init" ] && exit 1',
  configurationScript,
  'place=$(sed -n "s/^monitor *= *//p" "$configuration" | sed "s/.*@//")',
  'if [ -z "$place" ]; then exit 0; fi',
  'echo "place $place"',
  'sed -n "s/^network_partition_timeout *= */partition /p" "$configuration"',
  'if [ "$place" = PG_AUTOCTL_DISABLED ]; then exit 0; fi',
  'PGCONNECT_TIMEOUT=3 psql -XAtq "postgresql://autoctl_node@$place" -c "select \'answers\'" 2>/dev/null || true',
].join('\n');

export function parseRegistration(output: string): MonitorRegistration | undefined {
  const lines = output.split('\n').map(line => line.trim());
  const place = lines.find(line => line.startsWith('place '))?.slice('place '.length);
  if (place === undefined) return undefined;
  const partition = /^partition (\d+)/m.exec(output)?.[1];
  return {
    place: place === 'PG_AUTOCTL_DISABLED' ? 'disabled' : place,
    answers: lines.includes('answers'),
    ...(partition !== undefined && {partitionSeconds: Number(partition)}),
  };
}

/**
 * Prints whether the volume or folder at /volume has a PGDATA, and its system identifier. Runs in a container of the image. Arguments: the path of
 * PGDATA below the volume, and the volume's mount point in the real container.
 */
export const volumeFactsScript = [
  'if [ "$(stat -c %u /volume)" = "$(id -u)" ]; then echo own; fi',
  'if [ -r /volume ] && [ -z "$(ls -A /volume)" ]; then echo empty; fi',
  'if [ -f "/volume/$1/PG_VERSION" ]; then echo data; echo "postgres $(cat "/volume/$1/PG_VERSION")"; fi',
  'if [ -f /volume/.pgpass ]; then echo passwords; fi',
  'if [ -e "/volume/$1.restoring" ]; then echo restoring; fi',
  'kept="pg_autoctl$2/$1/pg_autoctl"',
  'if [ -f "/volume/.config/$kept.cfg" ] && [ ! -f "/volume/.local/share/$kept.init" ]; then echo made; fi',
  'pg_controldata "/volume/$1" 2>/dev/null | sed -n "s/^Database system identifier: *//p"',
].join('\n');

export function parseVolumeFacts(output: string): VolumeSurvey {
  const lines = output.split('\n').map(line => line.trim());
  const postgres = /^postgres (\d+)/m.exec(output)?.[1];
  return {
    exists: true,
    ...(postgres !== undefined && {postgres: Number(postgres)}),
    hasData: lines.includes('data'),
    isOwn: lines.includes('own'),
    isEmpty: lines.includes('empty'),
    hasPasswords: lines.includes('passwords'),
    ...(lines.includes('restoring') && {isRestoring: true}),
    isMade: lines.includes('made'),
    systemIdentifier: lines.find(line => /^\d{10,}$/.test(line)),
  };
}
