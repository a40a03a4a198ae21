import type {Lab, LabServer} from '../lab.ts';
import {inContainer, onHost, sql, type Trouble} from './trouble.ts';

/** Failures of pg_autoctl and PostgreSQL inside running containers. */
export const postgresTroubles: readonly Trouble[] = [
  {
    name: 'pg_autoctl of the primary hangs',
    make: ({lab, primary}) => signal(lab, primary, 'STOP', keeper),
    codes: ['R11'],
    about: ({primary}) => primary,
    known: 15,
    lasts: 20,
    repair: ({lab, primary}) => signal(lab, primary, 'CONT', keeper),
  },
  {
    name: 'pg_autoctl of a standby hangs',
    make: ({lab, standby}) => signal(lab, standby, 'STOP', keeper),
    codes: ['R11'],
    about: ({standby}) => standby,
    known: 25,
    repair: ({lab, standby}) => signal(lab, standby, 'CONT', keeper),
  },
  {
    name: 'PostgreSQL of the primary is killed again and again',
    make: ({lab, primary}) => {
      const script = 'for i in $(seq 100); do pkill -KILL -x postgres; sleep 0.2; done';
      return onHost(lab, primary.host, 'docker', 'exec', '--detach', primary.container, 'sh', '-c', script);
    },
    codes: ['postgres-down', 'R34'],
    about: ({primary}) => primary,
    lasts: 25,
    // The script has ended by now, but pg_autoctl may still wait for a server that is dead.
    repair: ({lab, primary}) => onHost(lab, primary.host, 'docker', 'restart', '-t', '1', primary.container),
  },
  {
    name: 'PostgreSQL of the primary hangs',
    make: ({lab, primary}) => signal(lab, primary, 'STOP', 'postgres'),
    codes: ['psql-failed'],
    about: ({primary}) => primary,
    lasts: 20,
    repair: ({lab, primary}) => signal(lab, primary, 'CONT', 'postgres'),
  },
  {
    name: 'PostgreSQL of a standby hangs',
    make: ({lab, standby}) => signal(lab, standby, 'STOP', 'postgres'),
    codes: ['psql-failed'],
    about: ({standby}) => standby,
    repair: ({lab, standby}) => signal(lab, standby, 'CONT', 'postgres'),
  },
  {
    name: 'a standby receives no WAL, because its receiver hangs',
    make: ({lab, standby}) => signal(lab, standby, 'STOP', 'walreceiver'),
    codes: ['lagging', 'not-streaming'],
    about: ({standby}) => standby,
    known: 36,
    repair: ({lab, standby}) => signal(lab, standby, 'CONT', 'walreceiver'),
  },
  {
    name: 'somebody pauses the replay on a standby',
    make: ({lab, standby}) => sql(lab, standby, 'select pg_wal_replay_pause()'),
    codes: ['replay-paused'],
    about: ({standby}) => standby,
    repair: ({lab, standby}) => sql(lab, standby, 'select pg_wal_replay_resume()'),
  },
  {
    name: 'a firewall keeps the monitor from PostgreSQL of a standby',
    make: ({lab, standby}) => firewall(lab, standby, '--insert'),
    codes: ['R26'],
    about: ({standby}) => standby,
    known: 15,
    lasts: 20,
    repair: ({lab, standby}) => firewall(lab, standby, '--delete'),
  },
  {
    name: 'pg_hba.conf of the primary refuses a standby',
    make: async ({lab, primary, standby}) => {
      await refuse(lab, primary, 'replication all');
      await sql(
        lab,
        primary,
        `select pg_terminate_backend(active_pid) from pg_replication_slots where ${slotOf(await idOf(lab, standby))}`,
      );
    },
    codes: ['not-streaming'],
    about: ({standby}) => standby,
    repair: ({lab, primary}) => acceptAgain(lab, primary),
  },
  {
    name: 'somebody promotes a standby by hand',
    make: ({lab, standby}) => sql(lab, standby, 'select pg_promote()'),
    codes: ['R29'],
    about: ({standby}) => standby,
    repair: ({pgaf, standby}) => pgaf('reclone', standby.name, '--yes'),
  },
];

/** The process that reports to the monitor. */
const keeper = 'pg_autoctl: node active';

/** Signals the processes in a container whose command line has these words. */
function signal(lab: Lab, server: LabServer, name: 'STOP' | 'CONT', words: string): Promise<string> {
  return inContainer(lab, server, 'pkill', `-${name}`, '-f', words);
}

/** Drops the packets from the monitor's machine to a node's PostgreSQL. */
async function firewall(lab: Lab, {host, port}: LabServer, change: '--insert' | '--delete'): Promise<void> {
  const address = lab.hosts().find(({name}) => name === lab.monitor.host)?.address ?? '';
  const rule = ['--protocol', 'tcp', '--source', address, '--dport', String(port), '--jump', 'DROP'];
  await onHost(lab, host, 'iptables', change, 'INPUT', ...rule);
}

const accessFile = '$PGDATA/pg_hba.conf';

/** Adds a first pg_hba.conf rule that rejects connections from other machines. */
async function refuse(lab: Lab, server: LabServer, what: string): Promise<void> {
  const script = `cp ${accessFile} ${accessFile}.kept && { echo "host ${what} 0.0.0.0/0 reject"; cat ${accessFile}.kept; } >${accessFile}`;
  await inContainer(lab, server, 'sh', '-c', script);
  await sql(lab, server, 'select pg_reload_conf()');
}

async function acceptAgain(lab: Lab, server: LabServer): Promise<void> {
  await inContainer(lab, server, 'sh', '-c', `mv ${accessFile}.kept ${accessFile}`);
  await sql(lab, server, 'select pg_reload_conf()');
}

async function idOf(lab: Lab, server: LabServer): Promise<number> {
  const row = (await lab.showState()).find(({nodename}) => nodename === server.name);
  if (row === undefined) throw new Error(`the monitor does not know ${server.name}`);
  return row.node_id;
}

function slotOf(id: number): string {
  return `slot_name = 'pgautofailover_standby_${id}'`;
}
