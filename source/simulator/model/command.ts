import {closestWord} from '../../config/parsing/closest-word.ts';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import type {MonitorCall} from '../monitor-functions/answer.ts';
import type {World} from './world.ts';

/** A command that a scenario, or the user at the prompt, can run on the simulated cluster. */
type Command = {
  name: string;
  /** The usage of the command's arguments. Brackets mark optional ones. */
  parameters: string;
  effect: string;
  run: (world: World, ...words: string[]) => void;
};

/** All simulator commands: the faults, named as in the lab, and the calls that an operator might make. */
export const commands: readonly Command[] = [
  {
    name: 'poweroff',
    parameters: 'HOST',
    effect: 'cuts the power of a machine',
    run: (world, host = '') => world.faults.powerOff(host),
  },
  {
    name: 'poweron',
    parameters: 'HOST',
    effect: 'switches a machine on',
    run: (world, host = '') => world.faults.powerOn(host),
  },
  {
    name: 'partition',
    parameters: 'HOST [HOST]',
    effect: 'cuts a machine off the network, or two from each other',
    run: (world, host = '', other) => world.faults.partition(host, other),
  },
  {
    name: 'heal',
    parameters: '[HOST [HOST]]',
    effect: 'repairs the network, or only this part of it',
    run: (world, host, other) => world.faults.heal(host, other),
  },
  {
    name: 'freeze',
    parameters: 'HOST sshd|dockerd',
    effect: 'makes a daemon stop answering',
    run: (world, host = '', daemon = '') => world.faults.freeze(host, daemonNamed(daemon)),
  },
  {
    name: 'thaw',
    parameters: '[HOST]',
    effect: 'makes frozen daemons answer again',
    run: (world, host) => world.faults.thaw(host),
  },
  {
    name: 'kill',
    parameters: 'CONTAINER',
    effect: 'kills a container; it stays down until you start it',
    run: (world, container = '') => world.faults.kill(container),
  },
  {
    name: 'stop',
    parameters: 'CONTAINER',
    effect: 'stops a container as docker stop does',
    run: (world, container = '') => world.faults.stop(container),
  },
  {
    name: 'start',
    parameters: 'CONTAINER',
    effect: 'starts a container',
    run: (world, container = '') => world.faults.start(container),
  },
  {
    name: 'kill-keeper',
    parameters: 'CONTAINER',
    effect: 'kills pg_autoctl; Postgres keeps running',
    run: (world, container = '') => world.faults.killKeeper(container),
  },
  {
    name: 'hang',
    parameters: 'NODE [off]',
    effect: 'makes PostgreSQL of a node answer nothing, although it runs; off ends it',
    run: (world, node = '', off) => world.faults.hang(node, off !== 'off'),
  },
  {
    name: 'recreate',
    parameters: 'CONTAINER',
    effect: 'recreates a container on its old volume',
    run: (world, container = '') => world.faults.recreate(container),
  },
  {
    name: 'slot',
    parameters: 'CONTAINER NAME [off]',
    effect: 'creates a replication slot that nobody reads; off drops it',
    run: (world, container = '', slot = '', off) => world.faults.slot(container, slot, off !== 'off'),
  },
  {
    name: 'forget',
    parameters: 'CONTAINER [off]',
    effect: 'leaves a transaction open, behind which a migration and all writes queue; off ends it',
    run: (world, container = '', off) => world.faults.forget(container, off !== 'off'),
  },
  {
    name: 'drop-index',
    parameters: 'CONTAINER [off]',
    effect: 'drops the index that the writes of the application need; off creates it again',
    run: (world, container = '', off) => world.faults.dropIndex(container, off !== 'off'),
  },
  {
    name: 'no-tmpfs',
    parameters: 'CONTAINER',
    effect: 'puts /tmp of a container on the disk, as a Compose file without tmpfs does',
    run: (world, container = '') => world.faults.withoutTmpfs(container),
  },
  {
    name: 'slow',
    parameters: 'HOST MS',
    effect: 'delays every round trip by this many milliseconds; 0 ends it',
    run: (world, host = '', delay) => world.faults.slow(host, amount(delay)),
  },
  {
    name: 'load',
    parameters: 'TPS',
    effect: 'sets how many transactions a second the application writes',
    run: (world, rate) => world.faults.load(amount(rate)),
  },
  {
    name: 'lag',
    parameters: 'NODE BYTES [replay]',
    effect: 'limits the bytes a second that a standby receives (or replays); off ends it',
    run: (world, node = '', bytes, what) =>
      world.faults.lag(node, bytes === 'off' ? undefined : amount(bytes), what === 'replay' ? 'replay' : 'receive'),
  },
  {
    name: 'disk',
    parameters: 'HOST PERCENT',
    effect: 'fills the disk to this percentage',
    run: (world, host = '', percent) => world.faults.fillDisk(host, amount(percent) / 100),
  },
  {
    name: 'disk-growth',
    parameters: 'HOST BYTES',
    effect: 'fills the disk by this many bytes a second',
    run: (world, host = '', bytes) => world.faults.growDisk(host, amount(bytes)),
  },
  {
    name: 'clock',
    parameters: 'HOST MS',
    effect: 'sets the clock of a machine ahead by this many milliseconds',
    run: (world, host = '', skew) => world.faults.skewClock(host, amount(skew)),
  },
  {
    name: 'flap',
    parameters: 'NUMBER',
    effect: 'makes health checks of the monitor fail and succeed in turn, this often a second; 0 ends it',
    run: (world, verdicts) => world.faults.flapHealth(amount(verdicts)),
  },
  {name: 'repair', parameters: '', effect: 'repairs everything', run: world => world.faults.repair()},
  {
    name: 'failover',
    parameters: '',
    effect: 'asks the monitor for a failover',
    run: world => ask(world, {call: 'perform_failover', formation: 'default', group: 0}),
  },
  {
    name: 'promote',
    parameters: 'NODE',
    effect: 'asks the monitor to promote a node',
    run: (world, node = '') => ask(world, {call: 'perform_promotion', formation: 'default', node}),
  },
  {
    name: 'maintenance',
    parameters: 'on|off NODE',
    effect: 'begins or ends the maintenance of a node',
    run: (world, on, node = '') =>
      ask(world, {call: on === 'off' ? 'stop_maintenance' : 'start_maintenance', nodeId: idOf(world, node)}),
  },
  {
    name: 'priority',
    parameters: 'NODE NUMBER',
    effect: 'sets the candidate priority of a node',
    run: (world, node = '', priority) =>
      ask(world, {call: 'set_node_candidate_priority', formation: 'default', node, priority: amount(priority)}),
  },
  {
    name: 'quorum',
    parameters: 'NODE on|off',
    effect: 'sets whether commits wait for a node',
    run: (world, node = '', on) =>
      ask(world, {call: 'set_node_replication_quorum', formation: 'default', node, quorum: on !== 'off'}),
  },
  {
    name: 'sync-standbys',
    parameters: 'NUMBER',
    effect: 'sets how many standbys acknowledge a commit',
    run: (world, standbys) =>
      ask(world, {call: 'set_formation_number_sync_standbys', formation: 'default', standbys: amount(standbys)}),
  },
  {
    name: 'drop',
    parameters: 'NODE',
    effect: 'drops a node from the cluster',
    run: (world, node = '') => ask(world, {call: 'remove_node', nodeId: idOf(world, node), force: false}),
  },
  {
    name: 'rejoin',
    parameters: 'CONTAINER',
    effect: 'brings a dropped node back with its data',
    run: (world, container = '') => rejoin(world, container),
  },
];

/** Runs one line such as `poweroff vm1`. An invalid line, or one that the monitor refuses, returns a problem and changes nothing. */
export function runCommand(world: World, line: string): Outcome<undefined> {
  const [name = '', ...words] = line.trim().split(/\s+/);
  const command = commands.find(each => each.name === name);
  if (command === undefined) {
    const names = commands.map(each => each.name);
    const close = closestWord(name, names);
    return bad('configuration', `there is no "${name}"`, {
      remedy: close === undefined ? `one of ${names.join(', ')}` : `did you mean ${close}?`,
    });
  }
  const parameters = command.parameters.split(' ').filter(word => word !== '');
  const needed = parameters.filter(word => !word.startsWith('[') && !word.endsWith(']')).length;
  if (words.length < needed || words.length > parameters.length) {
    return bad('configuration', `"${line.trim()}" has too few or too many words`, {
      remedy: `${command.name} ${command.parameters}`.trim(),
    });
  }
  try {
    command.run(world, ...words);
    return good(undefined);
  } catch (error) {
    return bad('configuration', `"${line.trim()}": ${errorText(error)}`);
  }
}

function ask(world: World, call: MonitorCall): void {
  if (!world.monitor.answers()) throw new Error('the monitor does not answer');
  const answer = world.monitor.call(call);
  if (!answer.ok) throw new Error(answer.error.message);
}

function rejoin({docker, hosts, containers}: World, name: string): void {
  const host = hosts().find(each => containers(each.name).some(container => container.name === name))?.name;
  if (host === undefined) throw new Error(`there is no container "${name}"`);
  const withoutError = (complaint: string | undefined) => {
    if (complaint !== undefined) throw new Error(complaint);
  };
  // Turn the restart policy off first: a container that Docker keeps restarting would still use its data directory.
  withoutError(docker.updateRestartPolicy(host, name, 'no'));
  withoutError(
    docker.createAgain(host, name, () => {
      docker.updateRestartPolicy(host, name, 'unless-stopped');
      docker.start(host, name);
    }),
  );
}

function idOf(world: World, node: string): number {
  const row = world.monitor.nodes().find(each => each.nodename === node);
  if (row === undefined) throw new Error(`the monitor knows no node "${node}"`);
  return row.nodeid;
}

function daemonNamed(name: string): 'sshd' | 'dockerd' {
  if (name !== 'sshd' && name !== 'dockerd') throw new Error('only sshd and dockerd can be frozen');
  return name;
}

/** Parses a non-negative amount such as `200`, `64kB` or `5MB`. */
function amount(text: string | undefined): number {
  const match = /^(\d+(?:\.\d+)?)(kB|MB|GB)?$/.exec(text ?? '');
  if (match === null) throw new Error(`"${text ?? ''}" is not a number of 0 or more`);
  const unit = {kB: 1e3, MB: 1e6, GB: 1e9}[match[2] ?? ''] ?? 1;
  return Number(match[1]) * unit;
}
