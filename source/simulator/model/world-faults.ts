import {flapHealth} from './health-checks.ts';
import {endLoop} from './keeper/keeper.ts';
import {startNode} from './keeper/node-start.ts';
import {takePidfile} from './keeper/pidfile.ts';
import {writeLine} from './log-lines.ts';
import {exitContainer, killContainer, nodeOf, startContainer, stopContainer} from './machines/container.ts';
import {removeOverlay} from './machines/container-files.ts';
import {writeComposeFile} from './machines/host-files.ts';
import {announce, powerOff, powerOn, settleAll} from './machines/host-power.ts';
import {pairOf} from './machines/network.ts';
import {endSession} from './postgres/clients.ts';
import {crashPostgres} from './postgres/postgres.ts';
import {dropIndex, lacksIndex} from './postgres/statements.ts';
import {reviewStreams} from './postgres/streaming.ts';
import {
  type ContainerState,
  type DataNode,
  diskUsed,
  isDiskFull,
  type SimulatedHost,
  type Simulation,
} from './simulation.ts';
import type {FaultInjector} from './world.ts';

/** The fraction of a disk that is in use when no fault fills it. */
const usual = 0.35;

/** Creates the functions that inject faults. `inPlace` lists the active faults as text. */
export function createFaults(simulation: Simulation): {faults: FaultInjector; inPlace: () => readonly string[]} {
  const {hosts, partitions} = simulation;
  const network = (change: () => void, touched: readonly SimulatedHost[]) => {
    settleAll(simulation);
    change();
    reviewStreams(simulation);
    for (const host of touched) announce(simulation, host, 'network');
  };
  const faults: FaultInjector = {
    powerOff: host => powerOff(simulation, hostNamed(simulation, host)),
    powerOn: host => powerOn(simulation, hostNamed(simulation, host)),
    partition(host, other) {
      const ends = [hostNamed(simulation, host), ...(other === undefined ? [] : [hostNamed(simulation, other)])];
      network(() => partitions.add(other === undefined ? host : pairOf(host, other)), ends);
    },
    heal(host, other) {
      network(() => {
        if (host === undefined) partitions.clear();
        else partitions.delete(other === undefined ? host : pairOf(host, other));
      }, [...hosts.values()]);
    },
    freeze(name, daemon) {
      const host = hostNamed(simulation, name);
      host.frozen[daemon] = true;
      announce(simulation, host, 'freeze');
    },
    thaw(name) {
      for (const host of hosts.values()) {
        if (name !== undefined && host.name !== name) continue;
        host.frozen = {sshd: false, dockerd: false};
        announce(simulation, host, 'thaw');
      }
    },
    kill: name => killContainer(simulation, containerNamed(simulation, name)),
    stop: name => stopContainer(simulation, containerNamed(simulation, name), true),
    start(name) {
      const container = containerNamed(simulation, name);
      const node = nodeOf(simulation, container);
      if (container.state === 'running' && node?.keeper.running === false) {
        startNode(simulation, node, code => exitContainer(simulation, container, code));
      } else if (container.host.powered) startContainer(simulation, container);
    },
    killKeeper(name) {
      const node = nodeOf(simulation, containerNamed(simulation, name));
      if (node !== undefined) endLoop(node);
    },
    recreate(name) {
      const container = containerNamed(simulation, name);
      killContainer(simulation, container);
      removeOverlay(container.host.files, name);
      if (container.state === 'restarting') container.state = 'exited';
      startContainer(simulation, container);
    },
    slot(name, slot, exists) {
      settleAll(simulation);
      const node = nodeOf(simulation, containerNamed(simulation, name));
      if (exists) node?.postgres.otherSlots.set(slot, Math.floor(node.postgres.lsn));
      else node?.postgres.otherSlots.delete(slot);
    },
    forget(name, isOpen) {
      const {postgres} = nodeNamed(simulation, name);
      settleAll(simulation);
      postgres.forgottenAt = isOpen && postgres.running ? simulation.engine.now() : undefined;
      postgres.endedSessions.clear();
    },
    dropIndex(name, isDropped) {
      settleAll(simulation);
      dropIndex(nodeNamed(simulation, name).postgres, isDropped);
    },
    endSession(name, pid) {
      const node = nodeOf(simulation, containerNamed(simulation, name));
      settleAll(simulation);
      if (node !== undefined) endSession(node.postgres, pid);
    },
    withoutTmpfs(name) {
      const container = containerNamed(simulation, name);
      container.tmpfs = false;
      if (container.state === 'running') takePidfile(container);
      writeComposeFile(container.host);
    },
    hang(name, hangs) {
      const {postgres} = nodeNamed(simulation, name);
      settleAll(simulation);
      postgres.hangs = hangs && postgres.running;
      reviewStreams(simulation);
    },
    slow(name, milliseconds) {
      hostNamed(simulation, name).delay = milliseconds;
    },
    load(transactionsPerSecond, moreClients = 0) {
      settleAll(simulation);
      simulation.transactionsPerSecond = transactionsPerSecond;
      simulation.moreClients = moreClients;
    },
    lag(name, bytesPerSecond, what = 'receive') {
      settleAll(simulation);
      nodeNamed(simulation, name).fault[what] = bytesPerSecond;
    },
    fillDisk: (name, part) => setDisk(simulation, hostNamed(simulation, name), part, 0),
    growDisk(name, bytesPerSecond) {
      const host = hostNamed(simulation, name);
      setDisk(simulation, host, diskUsed(simulation, host) / host.disk.totalBytes, bytesPerSecond);
    },
    skewClock(name, milliseconds) {
      hostNamed(simulation, name).clockSkew = milliseconds;
    },
    flapHealth: verdictsPerSecond => flapHealth(simulation, verdictsPerSecond),
    repair() {
      faults.heal();
      faults.thaw();
      faults.flapHealth(0);
      for (const host of hosts.values()) {
        host.delay = 0;
        host.clockSkew = 0;
        setDisk(simulation, host, usual, 0);
        powerOn(simulation, host);
      }
      for (const node of simulation.nodes) {
        node.fault = {receive: undefined, replay: undefined};
        faults.hang(node.name, false);
        node.postgres.otherSlots.clear();
        node.postgres.forgottenAt = undefined;
        dropIndex(node.postgres, false);
      }
      for (const host of hosts.values()) {
        for (const container of host.containers.values()) container.stoppedByHand = false;
        for (const {name} of host.containers.values()) if (host.powered) faults.start(name);
      }
    },
  };
  return {faults, inPlace: () => inPlace(simulation)};
}

/** Finds a host by name, and throws when there is none. */
export function hostNamed(simulation: Simulation, name: string): SimulatedHost {
  const host = simulation.hosts.get(name);
  if (host === undefined) throw new Error(`"${name}" is no host: ${[...simulation.hosts.keys()].join(', ')}`);
  return host;
}

function containerNamed(simulation: Simulation, name: string): ContainerState {
  for (const host of simulation.hosts.values()) {
    const container = host.containers.get(name);
    if (container !== undefined) return container;
  }
  throw new Error(`there is no container "${name}"`);
}

function nodeNamed(simulation: Simulation, name: string): DataNode {
  const node = simulation.nodes.find(each => each.name === name);
  if (node === undefined) throw new Error(`there is no node "${name}"`);
  return node;
}

function setDisk(simulation: Simulation, host: SimulatedHost, part: number, growth: number): void {
  const {engine} = simulation;
  const {totalBytes} = host.disk;
  host.disk = {totalBytes, usedBytes: Math.min(1, part) * totalBytes, growth, at: engine.now()};
  const {disk} = host;
  const full = () => {
    if (host.disk === disk && isDiskFull(simulation, host)) diskIsFull(simulation, host);
  };
  if (part >= 1) full();
  else if (growth > 0) engine.after(((totalBytes - disk.usedBytes) / growth) * 1000 + 1, full);
}

function diskIsFull(simulation: Simulation, host: SimulatedHost): void {
  for (const node of simulation.nodes) {
    if (node.host !== host || !node.postgres.running) continue;
    const panic = 'PANIC:  could not write to file "pg_wal/xlogtemp.71": No space left on device';
    writeLine(simulation, node.container, panic);
    crashPostgres(simulation, node);
  }
}

function inPlace(simulation: Simulation): readonly string[] {
  const words: string[] = [...simulation.partitions].map(ends => `partition ${ends}`);
  for (const host of simulation.hosts.values()) {
    if (!host.powered) words.push(`poweroff ${host.name}`);
    if (host.frozen.sshd) words.push(`freeze ${host.name} sshd`);
    if (host.frozen.dockerd) words.push(`freeze ${host.name} dockerd`);
    if (host.delay > 0) words.push(`slow ${host.name} ${host.delay}`);
    if (host.clockSkew !== 0) words.push(`clock ${host.name} ${host.clockSkew}`);
    if (host.disk.growth > 0) words.push(`disk growing ${host.name}`);
    else if (isDiskFull(simulation, host)) words.push(`disk full ${host.name}`);
    for (const container of host.containers.values()) {
      if (host.powered && container.state !== 'running') words.push(`stop ${container.name}`);
    }
  }
  const {flapping} = simulation.monitor;
  if (flapping !== undefined) words.push(`flap ${flapping.verdictsPerSecond}`);
  for (const node of simulation.nodes) {
    for (const slot of node.postgres.otherSlots.keys()) words.push(`slot ${node.container.name} ${slot}`);
    if (node.postgres.forgottenAt !== undefined) words.push(`forget ${node.name}`);
    if (lacksIndex(node.postgres)) words.push(`drop-index ${node.name}`);
    if (node.postgres.hangs) words.push(`hang ${node.name}`);
    if (node.fault.receive !== undefined) words.push(`lag ${node.name} ${node.fault.receive}`);
    if (node.fault.replay !== undefined) words.push(`lag ${node.name} ${node.fault.replay} replay`);
    const {container, keeper, host} = node;
    if (host.powered && container.state === 'running' && !keeper.running && node.postgres.running) {
      words.push(`keeper dead ${node.name}`);
    }
  }
  return words;
}
