import {type LabPlan, machinesOf} from './plan.ts';

/**
 * A container that pg_autoctl runs in, the number of its machine, the port of its PostgreSQL, and the volume of its data. In a network of Docker's
 * it has an `address` of its own, and its machine may have another port that leads to it. `execOptions` are those that `docker exec` needs where
 * the container's own user and environment are not those of pg_autoctl.
 */
export type ServerDefinition = {
  machine: number;
  container: string;
  port: number;
  volume: string;
  address?: string;
  published?: number;
  execOptions?: readonly string[];
};

/** How users log in to a machine: the user, the port, a jump host, and what they type for `docker`. */
type Access = {user: string; port: number; loginShell: string; jump?: number; docker: readonly string[]};

/** The application's login. */
export type LabApplication = {user: string; password: string; database: string};

/** What a lab's machines are called and what runs on them. */
type Shape = {
  /** The name of each machine, as ssh, the console and the lab's commands use it. */
  hosts: readonly string[];
  /** The domain that the cluster's servers append to the host names; undefined if they use addresses. */
  domain: string | undefined;
  /** The data nodes, in the order in which they are created. */
  nodes: readonly ServerDefinition[];
  monitor: ServerDefinition;
  application: LabApplication;
  access?: readonly Access[];
};

/** The passwords in the Compose files of the folder foreign, and that of the application. */
export const foreignPasswords = {
  monitor: 'monitor-4711',
  replication: 'replication-4711',
  application: 'application-4711',
};

/**
 * The shape of a lab. `three`: a data node on each machine, and the monitor beside the third one. `two`: the third machine has only the monitor.
 * `foreign`: a cluster created manually, see foreign-cluster.ts. `bridge`: everything on one machine, see bridge-cluster.ts. `ubuntu`: three fresh VMs
 * without an image, and the user's own machine. `systemd`: the same with the image, and with systemd and ufw on the VMs, see boot-systemd.sh.
 */
export function shapeOf(plan: LabPlan): Shape {
  if (plan.shape === 'foreign') return foreign;
  if (plan.shape === 'bridge') return bridge;
  const isUbuntu = hasLaptop(plan);
  const machines = machinesOf(plan).filter(machine => !isUbuntu || machine !== personsMachine);
  const server = (machine: number, container: string, port: number) => {
    return {machine, container, port, volume: `${plan.name}_${container}`};
  };
  const monitor = server(3, 'pg_monitor', 6000);
  return {
    hosts: isUbuntu
      ? [...machines.map(machine => `ubuntu24.04-${machine}`), 'laptop']
      : machines.map(machine => `vm${machine}`),
    domain: undefined,
    nodes: machines
      .filter(machine => plan.shape !== 'two' || machine !== monitor.machine)
      .map(machine => server(machine, `pg_node${machine}`, 5432)),
    monitor,
    application: {user: 'docker', password: 'load', database: 'postgres'},
  };
}

export function hasLaptop({shape}: Pick<LabPlan, 'shape'>): boolean {
  return shape === 'ubuntu' || shape === 'systemd';
}

/** The laptop, which is the machine of the person and of the application, and the VM of the shape ubuntu that is in another subnet. */
export const personsMachine = 4;
export const distantMachine = 2;

export function hostName(plan: LabPlan, machine: number): string {
  return shapeOf(plan).hosts[machine - 1] ?? `vm${machine}`;
}

/** How users log in to a machine. Only the bare labs and the shape bridge use root, whose cluster has its files in /opt. */
export function accessTo(plan: LabPlan, machine: number): Access {
  const user = plan.shape === 'bridge' || (plan.bare && !hasLaptop(plan)) ? 'root' : 'oncall';
  return shapeOf(plan).access?.[machine - 1] ?? {user, port: 22, loginShell: '/bin/bash', docker: ['docker']};
}

/** Argv that runs argv in a server's container as pg_autoctl runs there. */
export function containerArgv(
  {container, execOptions = []}: ServerDefinition,
  argv: readonly string[],
): readonly string[] {
  return ['docker', 'exec', ...execOptions, container, ...argv];
}

/** The name for a server: its container, with the host if another host has a container of the same name. */
export function serverName(plan: LabPlan, {machine, container}: ServerDefinition): string {
  const {nodes, monitor} = shapeOf(plan);
  const namesakes = [monitor, ...nodes].filter(server => server.container === container);
  return namesakes.length === 1 ? container : `${hostName(plan, machine)}/${container}`;
}

const ordersDatabase = ['--env=PGUSER=orders', '--env=PGDATABASE=orders'];
const sudoDocker = ['sudo', '-n', 'docker'];

const foreign: Shape = {
  hosts: ['orders-db-a', 'orders-db-b', 'orders-db-c', 'orders-db-m'],
  domain: 'acme.internal',
  access: [
    {user: 'ops', port: 2222, loginShell: '/bin/bash', jump: 4, docker: sudoDocker},
    {user: 'ops', port: 2222, loginShell: '/usr/bin/fish', jump: 4, docker: sudoDocker},
    {user: 'ops', port: 2222, loginShell: '/bin/tcsh', jump: 4, docker: sudoDocker},
    {user: 'ops', port: 22, loginShell: '/bin/bash', docker: sudoDocker},
  ],
  // The monitor calls them node_1, node_2 and node_3: the container node_1 is node_2.
  nodes: [
    {
      ...{machine: 1, container: 'orders_pg_1', port: 5544, volume: 'orders_data'},
      execOptions: ['--user=postgres', '--env=PGDATA=/var/lib/postgresql/orders', ...ordersDatabase],
    },
    {machine: 2, container: 'node_1', port: 5432, volume: 'orders_node_1_data'},
    {
      ...{machine: 3, container: 'orders_pg_1', port: 5544, volume: 'orders_data'},
      execOptions: ['--env=PGDATA=/var/lib/postgres/orders'],
    },
  ],
  monitor: {
    ...{machine: 4, container: 'orders_pg_1', port: 5432, volume: 'orders_data'},
    execOptions: ['--user=postgres'],
  },
  application: {user: 'orders', password: foreignPasswords.application, database: 'orders'},
};

const bridge: Shape = {
  hosts: ['box'],
  domain: undefined,
  nodes: [
    {machine: 1, container: 'shop_db1_1', port: 5432, volume: 'shop_db1', address: 'db1', published: 6001},
    {machine: 1, container: 'shop_db2_1', port: 5432, volume: 'shop_db2', address: 'db2', published: 6002},
  ],
  monitor: {machine: 1, container: 'shop_monitor_1', port: 5432, volume: 'shop_monitor', address: 'monitor'},
  application: {user: 'shop', password: 'load', database: 'shop'},
};
