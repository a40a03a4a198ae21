import {dockerfile} from '../../source/bootstrap/files/built-image.ts';
import type {SuiteName} from './plan.ts';

/** What a release of Debian has for a lab: its tag on Docker Hub, the major version of PostgreSQL, and what the machines need where they run that release too. */
type Suite = {debian: string; postgres: number; machinePackages: readonly string[] | undefined};

/** The machines of the usual lab run this machine's own programs; those of a newer release need all of these. The last three are login shells. */
const ownPrograms = [
  ...['docker.io', 'docker-cli', 'docker-compose', 'iptables', 'openssh-server', 'openssh-client', 'iproute2'],
  ...['libatomic1', 'procps', 'ca-certificates', 'less', 'python3-minimal', 'tmux', 'sudo', 'fish', 'tcsh', 'zsh'],
];

/** The newest Docker builds with BuildKit. The VMs of the shape ubuntu also serve a mirror, and have psql. */
const newestPrograms = [...ownPrograms, 'mount', 'docker-buildx', 'docker-registry', 'python3', 'postgresql-client'];

/** The VMs of the shape systemd, from Debian 13: the services of an Ubuntu server. */
export const systemdPackages = [
  ...['systemd', 'systemd-sysv', 'libpam-systemd', 'dbus', 'sudo', 'openssh-server', 'ufw', 'nftables', 'fail2ban'],
  ...['python3-systemd', 'docker.io', 'docker-cli', 'docker-compose', 'iproute2', 'procps', 'ca-certificates', 'less'],
];

const suites: Readonly<Record<SuiteName, Suite>> = {
  bookworm: {debian: '12', postgres: 15, machinePackages: undefined},
  trixie: {debian: '13', postgres: 17, machinePackages: ownPrograms},
  forky: {debian: 'forky', postgres: 18, machinePackages: newestPrograms},
};

/** The packages that pgaf's Dockerfile installs. */
export function imagePackages(suite: SuiteName): readonly string[] {
  return packagesOf(dockerfile.replaceAll('$POSTGRES', String(suites[suite].postgres)));
}

export function packagesOf(text: string): readonly string[] {
  const [, names = ''] = /--no-install-recommends ([^;]+);/.exec(text) ?? [];
  return names.split(/[\s\\]+/);
}

/** The packages of the machines' own root file system; undefined: they share this machine's. */
export function machinePackages(suite: SuiteName): readonly string[] | undefined {
  return suites[suite].machinePackages;
}

/** The arguments of pgaf's Dockerfile. */
export function buildArguments(suite: SuiteName): {DEBIAN: string; POSTGRES: string} {
  return {DEBIAN: suites[suite].debian, POSTGRES: String(suites[suite].postgres)};
}

/** The major version of PostgreSQL in a release of Debian, as /etc/debian_version names it. */
export function postgresOfDebian(version: string): number {
  return (Object.values(suites).find(({debian}) => version.startsWith(debian)) ?? suites.forky).postgres;
}

/** The name of the image that is built from pgaf's Dockerfile. */
export function imageOf(suite: SuiteName): string {
  return `pgaf-postgres:${suites[suite].postgres}`;
}
