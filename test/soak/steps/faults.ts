import {faultsInPlace} from '../../lab/faults/faults-in-place.ts';
import {stopWithMostWal} from '../../lab/faults/stale-timeline.ts';
import type {LabServer} from '../../lab/lab.ts';
import type {FaultKind} from '../episode.ts';
import type {SoakCluster} from '../soak-cluster.ts';
import type {Run} from './runs.ts';

type Fault = (cluster: SoakCluster, victim: LabServer, runs: readonly Run[]) => unknown;

const filler = '/var/lib/docker/volumes/filler';

/** Sends a signal to the processes of a container. It comes from the host, because process 1 ignores those from its own container. */
function signalling(options: string, container?: string): Fault {
  const script = `first=$(docker inspect -f '{{.State.Pid}}' "$1") && [ "$first" != 0 ] && pkill --ns "$first" --nslist pid ${options}`;
  return ({onHost}, victim) => onHost(victim.host, script, container ?? victim.container);
}

function signallingPostmaster(signal: string): Fault {
  const script = `kill -${signal} $(head -n 1 "$PGDATA/postmaster.pid")`;
  return ({onHost}, {host, container}) => onHost(host, 'docker exec "$1" sh -c "$2"', container, script);
}

function cuttingLinks(count: number): Fault {
  return async ({lab}, {host}) => {
    const others = lab.hosts().filter(({name}) => name !== host);
    for (const {name} of others.slice(-count)) await lab.fault('partition', host, name);
  };
}

/** A fault whose victim is gone already does nothing. None of them destroys data on a disk. */
export const faults: Readonly<Record<FaultKind, Fault>> = {
  'power cut': ({lab}, {host}) => lab.fault('poweroff', host),
  'cut host': ({lab}, {host}) => lab.fault('partition', host),
  'cut from the other hosts': cuttingLinks(2),
  'cut link': cuttingLinks(1),
  'kill PostgreSQL': signallingPostmaster('KILL'),
  'stop PostgreSQL': signallingPostmaster('INT'),
  'stop with most WAL': ({lab}, victim) => stopWithMostWal(lab, victim),
  'freeze PostgreSQL': signalling('-STOP -x postgres'),
  'kill pg_autoctl': signalling('-KILL -x pg_autoctl'),
  'freeze pg_autoctl': signalling('-STOP -x pg_autoctl'),
  'kill router': signalling('-KILL .', 'shop_router'),
  'freeze router': signalling('-STOP .', 'shop_router'),
  'kill watcher': signalling('-KILL .', 'shop_watcher'),
  'freeze watcher': signalling('-STOP .', 'shop_watcher'),
  'fill disk': ({onHost}, {host}) => onHost(host, `fallocate -l 100G ${filler}; cat /dev/zero >>${filler}.rest`),
  'kill pgaf': (_cluster, _victim, runs) => runs.map(({kill}) => kill()),
  'cut SSH': ({onHost}, {host}) => onHost(host, "pkill -KILL -f '^sshd(-session)?: oncall'"),
  'end faults': endFaults,
};

/** Gives back power, network, processor and room. It starts and repairs nothing. */
export async function endFaults({lab, onHost}: SoakCluster): Promise<void> {
  await lab.fault('thaw');
  await lab.fault('heal');
  await Promise.all(faultsInPlace(lab.name).off.map(host => lab.fault('poweron', host)));
  await Promise.all(lab.hosts().map(({name}) => onHost(name, `rm -f ${filler}*`)));
}
