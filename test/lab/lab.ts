import {mkdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {type LoadProgress, loadProgress} from './clients/load.ts';
import {
  hastenCheckpoints,
  isSettled,
  lowerTimeouts,
  monitorQuery,
  type NodeState,
  rowOf,
  showState,
} from './cluster.ts';
import {configurationFile, writeClusterFiles} from './cluster-files.ts';
import type {CommandOptions, LocalCommandResult} from './command.ts';
import {injectFault, machineNamed} from './faults/faults.ts';
import {describeFaults, faultsInPlace} from './faults/faults-in-place.ts';
import {rebuild, restore} from './faults/restore.ts';
import {withLock} from './lock.ts';
import {prepareCompose, prepareImage, prepareNewestCompose, prepareRoot, prepareSystemdRoot} from './machines/image.ts';
import {userKey} from './machines/keys.ts';
import {
  anyMachineRuns,
  bootMachine,
  firstProcess,
  inside,
  networkOf,
  prepareMachine,
  runInside,
} from './machines/machine.ts';
import {createNetwork, findNetwork, portOf} from './machines/network.ts';
import {installPackages} from './machines/packages.ts';
import {claim, removeLab, removeRemains} from './machines/remove.ts';
import {prepareAccounts} from './machines/ubuntu.ts';
import {startWatchdog} from './machines/watchdog.ts';
import {checkedName, labDirectory} from './places.ts';
import {type LabPlan, machinesOf, readPlan, type ShapeName, type SuiteName, writePlan} from './plan.ts';
import {makeCluster} from './program/bootstrap.ts';
import {
  containerArgv,
  hasLaptop,
  hostName,
  type LabApplication,
  type ServerDefinition,
  serverName,
  shapeOf,
} from './shape.ts';
import {imageOf} from './suite.ts';
import {waitUntil} from './wait.ts';

/** A machine of the lab as tests see it. `pid` is its first process, as this machine numbers it; undefined while it is off. */
type LabHost = {name: string; address: string; namespace: string; pid: number | undefined};

/** Where pg_autoctl runs. Faults know it by its `name`. */
export type LabServer = {name: string; host: string; container: string; port: number};

/** A running lab. Hosts are named vm1 to vm3 (a bare one may have vm4), containers pg_node1 to pg_node3 and pg_monitor; see shape.ts for others. */
export type Lab = {
  name: string;
  /** .lab or .lab-NAME in the repository: keys, logs, configuration. */
  directory: string;
  /** The console's configuration for it. */
  configFile: string;
  /** The data nodes, in the order in which they were created. */
  nodes: readonly LabServer[];
  monitor: LabServer;
  application: LabApplication;
  /** The name of the image on its machines. */
  image: string;
  hosts(): LabHost[];
  /** Runs argv in a machine as root, without ssh or the network. */
  exec(host: string, argv: readonly string[], options?: CommandOptions): Promise<LocalCommandResult>;
  /** The argv that runs a command in a machine as root, for callers that spawn it themselves; undefined while the machine is off. */
  argvInside(host: string, argv: readonly string[]): string[] | undefined;
  dockerExec(
    host: string,
    container: string,
    argv: readonly string[],
    options?: CommandOptions,
  ): Promise<LocalCommandResult>;
  /** The rows of a query in the monitor's database. Rejects when the monitor does not answer. */
  monitorQuery(sql: string): Promise<Record<string, unknown>[]>;
  /** `pg_autoctl show state --json`, parsed. Rejects when the monitor does not answer. */
  showState(): Promise<NodeState[]>;
  /** The data node that a row of the monitor is about; undefined where it is none of the lab's. */
  nodeOf(row: NodeState): LabServer | undefined;
  /** Injects a fault by its name, see faults.ts. */
  fault(name: string, ...args: (string | number)[]): Promise<void>;
  /** The progress of the load; undefined if no load was ever started. */
  loadProgress(): LoadProgress | undefined;
  /** Waits until the monitor's states match the predicate, and returns them. `deadline` is in ms. */
  waitFor(predicate: (nodes: NodeState[]) => boolean, deadline: number): Promise<NodeState[]>;
  /** Undoes the injected faults, and waits for a primary and healthy secondaries. Rejects if a node needs help. */
  restore(): Promise<NodeState[]>;
  /** The same for a test that expects a stopped, stuck or dropped node: the lab starts, promotes or reclones it. */
  rebuild(): Promise<NodeState[]>;
  /** Removes the lab and everything that it created. */
  down(): Promise<void>;
};

/**
 * `fast` lowers the monitor's timeouts, so that failovers take seconds. `bare`: machines with Docker and the image, but no cluster; only a bare lab may
 * have four. `owner` is a process: the lab is removed when it dies, even by kill -9. `say` receives one line per step.
 */
type RaiseOptions = {
  name: string;
  fast?: boolean;
  shape?: ShapeName | undefined;
  suite?: SuiteName | undefined;
  bare?: boolean;
  machines?: number;
  owner?: number;
  say?: (line: string) => void;
};

/** Starts a lab, or creates its missing parts. Machines and containers that a fault took down stay down. */
export async function raiseLab(options: RaiseOptions): Promise<Lab> {
  const name = checkedName(options.name);
  const say = options.say ?? (() => undefined);
  if (options.owner !== undefined) startWatchdog(name, options.owner);
  await installPackages(say);
  await withLock(`lab-${name}`, async () => {
    const plan = await planFor(options, say);
    await prepareMachines(plan);
    writeClusterFiles(plan);
    const {off} = faultsInPlace(name);
    const wanted = machinesOf(plan).filter(index => !off.includes(hostName(plan, index)));
    say(`booting ${wanted.map(index => hostName(plan, index)).join(', ')}`);
    await Promise.all(wanted.map(index => bootMachine(plan, index)));
    const faults = describeFaults(faultsInPlace(name));
    if (plan.bare) return;
    if (faults.length > 0) return say(`left as it is, because of faults: ${faults.join('; ')}`);
    await makeCluster(plan, say);
    await hastenCheckpoints(plan);
    if (plan.fast) await lowerTimeouts(plan);
  });
  return openLab(name);
}

const opened = new Set<string>();

/** The labs that this process has opened, and that still exist. */
export function openedLabs(): readonly Lab[] {
  return [...opened].filter(name => readPlan(name) !== undefined).map(openLab);
}

/** What runs before a lab is restored. A rebuild wipes the disk of a node that is stuck, and with it the logs. */
export const beforeRestore = new Set<() => Promise<void>>();

/** Opens a running lab by its name. */
export function openLab(name: string): Lab {
  const plan = planOf(name);
  opened.add(name);
  const exec: Lab['exec'] = (host, argv, options) => runInside(name, machineNamed(plan, host), argv, options);
  const {nodes, monitor, application} = shapeOf(plan);
  const describeServer = (server: ServerDefinition) => {
    const {machine, container, port} = server;
    return {name: serverName(plan, server), host: hostName(plan, machine), container, port};
  };
  const settle = async (repair: typeof restore) => {
    for (const step of beforeRestore) await step();
    await repair(plan);
    return waitForState(plan, rows => isSettled(rows, nodes.length), 10_000);
  };
  const lab: Lab = {
    name,
    directory: labDirectory(name),
    configFile: configurationFile(name),
    nodes: nodes.map(describeServer),
    monitor: describeServer(monitor),
    application,
    image: imageOf(plan.suite),
    hosts: () => machinesOf(plan).map(index => describeHost(plan, index)),
    exec,
    argvInside: (host, argv) => inside(name, machineNamed(plan, host), argv),
    dockerExec: (host, container, argv, options) => {
      const isMeant = (server: ServerDefinition) =>
        server.container === container && hostName(plan, server.machine) === host;
      const server = [monitor, ...nodes].find(isMeant);
      return exec(host, server ? containerArgv(server, argv) : ['docker', 'exec', container, ...argv], options);
    },
    monitorQuery: async sql => present(await monitorQuery(plan, sql)),
    showState: async () => present(await showState(plan)),
    nodeOf: row => {
      const node = nodes.find(candidate => rowOf(plan, candidate, [row]) !== undefined);
      return node === undefined ? undefined : describeServer(node);
    },
    fault: (fault, ...args) => injectFault(plan, fault, ...args.map(String)),
    loadProgress: () => loadProgress(name),
    waitFor: (predicate, deadline) => waitForState(plan, predicate, deadline),
    restore: () => settle(restore),
    rebuild: () => settle(rebuild),
    down: () => removeLab(name),
  };
  return lab;
}

/** Returns the plan of an existing lab. */
export function planOf(name: string): LabPlan {
  const plan = readPlan(checkedName(name));
  if (plan === undefined) throw new Error(`there is no lab "${name}" here: raise it with "up"`);
  return plan;
}

/** The number of machines for each shape. A bare lab can ask for another number. */
const usualMachines: Readonly<Record<ShapeName, number>> = {
  three: 3,
  two: 3,
  foreign: 4,
  bridge: 1,
  ubuntu: 4,
  systemd: 4,
};

async function planFor(
  {name, fast = false, shape, suite, bare = false, machines = usualMachines[shape ?? 'three']}: RaiseOptions,
  say: (line: string) => void,
): Promise<LabPlan> {
  if (machines !== usualMachines[shape ?? 'three'] && !bare)
    throw new Error('only a bare lab can be told how many machines it has');
  if (bare && (shape === 'foreign' || shape === 'bridge'))
    throw new Error(`a bare lab is for a bootstrap, and the cluster of the shape ${shape} is made by hand`);
  claim(name);
  const plan = readPlan(name);
  const powerless = plan !== undefined && faultsInPlace(name).off.length === plan.machines;
  const stands = (await findNetwork(name)) !== undefined && (powerless || anyMachineRuns(name));
  if (plan !== undefined && stands) {
    if (shape !== undefined && shape !== plan.shape)
      throw new Error(`lab "${name}" has the shape ${plan.shape}: take it down first, or choose another --name`);
    if (suite !== undefined && suite !== plan.suite)
      throw new Error(`lab "${name}" runs ${plan.suite}: take it down first, or choose another --name`);
    if (!fast || plan.fast) return plan;
    await lowerTimeouts(plan);
    writePlan({...plan, fast});
    return {...plan, fast};
  }
  await removeRemains(name);
  claim(name);
  const chosen = suite ?? 'bookworm';
  // Of the newer roots, only that with the newest Docker can serve the mirror that such VMs need.
  const newestDocker = shape === 'ubuntu' && chosen !== 'bookworm';
  const image = await prepareImage(chosen, say);
  const root = await (shape === 'systemd'
    ? prepareSystemdRoot(say)
    : prepareRoot(newestDocker ? 'forky' : chosen, say));
  const ubuntu = hasLaptop({shape: shape ?? 'three'})
    ? {bare: true, compose: await (newestDocker ? prepareNewestCompose : prepareCompose)(say)}
    : {};
  const {number} = await createNetwork(name);
  const layout = {shape: shape ?? 'three', suite: chosen, newestDocker, bare, machines, ...ubuntu};
  const made: LabPlan = {name, networkNumber: number, fast, ...layout, image, ...(root === undefined ? {} : {root})};
  writePlan(made);
  return made;
}

async function prepareMachines(plan: LabPlan): Promise<void> {
  const directory = labDirectory(plan.name);
  mkdirSync(directory, {recursive: true});
  const key = await userKey(directory);
  const knownHosts = await Promise.all(machinesOf(plan).map(index => prepareMachine(plan, index, key)));
  writeFileSync(join(directory, 'known_hosts'), `${knownHosts.flat().join('\n')}\n`);
  if (hasLaptop(plan)) prepareAccounts(plan, knownHosts);
}

function describeHost(plan: LabPlan, index: number): LabHost {
  const {address, namespace} = portOf(networkOf(plan), index);
  return {name: hostName(plan, index), address, namespace, pid: firstProcess(plan.name, index)};
}

async function waitForState(
  plan: LabPlan,
  predicate: (nodes: NodeState[]) => boolean,
  deadline: number,
): Promise<NodeState[]> {
  let last: NodeState[] | undefined;
  const wanted = async (): Promise<NodeState[] | undefined> => {
    last = await showState(plan);
    return last !== undefined && predicate(last) ? last : undefined;
  };
  try {
    return await waitUntil('the states that were wanted', deadline, wanted);
  } catch (error) {
    throw new Error(`the monitor last said: ${describeStates(last)}`, {cause: error});
  }
}

function describeStates(nodes: readonly NodeState[] | undefined): string {
  if (nodes === undefined) return 'nothing';
  const line = (node: NodeState) =>
    `${node.nodename} ${node.current_group_state}/${node.assigned_group_state} health ${node.health}`;
  return nodes.map(line).join(', ');
}

function present<T>(answer: T | undefined): T {
  if (answer === undefined) throw new Error('the monitor does not answer');
  return answer;
}
