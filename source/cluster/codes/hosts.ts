import type {ExplainedCode} from './explained-code.ts';

export const hostCodes: readonly ExplainedCode[] = [
  {
    code: 'R32',
    name: 'a disk is nearly full',
    meaning:
      'PostgreSQL stops when the disk with its WAL is full, and a failover follows. Often a replication slot that nobody reads keeps the WAL.',
    effect:
      'PostgreSQL stops when the disk is full, and nobody can write until another node takes over. No acknowledged commit is lost.',
    whatToDo: [
      'Bring back the standby for which WAL is kept: `:container start NODE`. If it is gone for good: `:drop NODE --lost`',
      'Make the disk larger, or delete old logs of Docker and in PGDATA/log',
    ],
    avoid: ['Do not delete files in pg_wal: this destroys the database'],
  },
  {
    code: 'R46',
    name: 'a node or the monitor has a new address',
    meaning:
      'The nodes know each other and the monitor by address. After a change of address each of them needs the new one.',
    effect: 'Writes continue. The monitor neither replaces nor promotes a node that it cannot find.',
    whatToDo: ['Write the new address into the configuration, then: `pgaf apply --change-addresses`'],
  },
  {
    code: 'R51',
    name: 'the clocks of the hosts differ',
    meaning:
      'pg_auto_failover does not depend on it, and neither do the ages on the screen. Logs of several hosts, merged by time, are out of order.',
    effect: 'Writes and data are not affected.',
    whatToDo: [
      'See whether the clock is synchronized, on each host: `timedatectl`',
      'If it is not, start the service that does it: `sudo systemctl restart chrony`',
    ],
  },
  {
    code: 'slot-keeps-wal',
    name: 'a replication slot fills the disk',
    meaning:
      'The primary keeps all WAL since the last read from this slot, without a limit. Nothing reads from it now.',
    effect: 'Writes work until the disk is full. Then PostgreSQL stops.',
    whatToDo: [
      'If the slot is for a standby: bring it back, `:container start NODE`, or remove it for good, `:drop NODE --lost`',
      'If it is for another program: start that program',
      'If nobody needs the slot: `docker exec CONTAINER psql -c "select pg_drop_replication_slot(\'SLOT\')"`',
    ],
    avoid: ['Do not drop the slot of a standby that should come back: it could not catch up'],
  },
  {
    code: 'host-unreachable',
    name: 'pgaf cannot reach a host',
    meaning:
      'SSH to this host fails. If PostgreSQL and pg_autoctl fell silent at the same moment, the machine is gone: its power or its network. Otherwise only the connection from pgaf fails, and the finding shows who still hears from it.',
    effect:
      'If the machine with the primary is gone, nobody can write for about 55 s (20 s with `failover: quick`). If only the connection from pgaf fails, writes continue.',
    whatToDo: [
      'If it ran the primary: wait. The monitor replaces a lost primary automatically',
      'Follow the reason in the finding',
      'Try it in a shell: `ssh HOST`',
      'Try all connections: `pgaf config check`',
    ],
  },
  {
    code: 'jump-host-unreachable',
    name: 'pgaf cannot reach a jump host',
    meaning: 'Other hosts can be reached only through this one. Nothing is known to be wrong with them.',
    effect: 'Not known: pgaf sees nothing behind the jump host.',
    whatToDo: ['Use another jump host: `ProxyJump` in ~/.ssh/config, or `jump` in the configuration'],
    avoid: ['Do not change the cluster until pgaf sees it again'],
  },
  {
    code: 'docker-down',
    name: 'Docker does not answer',
    meaning: 'The Docker daemon of the host has stopped or hangs. Its containers may still run.',
    effect: 'Containers usually continue to run without the daemon, and writes with them.',
    whatToDo: ['On the host: `systemctl status docker`'],
    avoid: ['Do not restart Docker on the host of the primary before a switchover: this may stop its container'],
  },
  {
    code: 'docker-failed',
    name: 'a docker command failed',
    meaning: 'Docker answered with an error, which the finding quotes.',
    effect: 'Writes and data are not affected. Only pgaf sees less.',
    whatToDo: ['Try it on the host: `docker ps`'],
  },
  {
    code: 'docker-missing',
    name: 'the docker command is not there',
    meaning: 'The user with whom pgaf logs in finds no docker command on the host.',
    effect: 'Writes and data are not affected. Only pgaf sees less.',
    whatToDo: ['Install Docker there, or set `docker` in the configuration to the right command'],
  },
  {
    code: 'docker-permission',
    name: 'the user may not use Docker',
    meaning: 'The user with whom pgaf logs in has no access to the Docker daemon.',
    effect: 'Writes and data are not affected. Only pgaf sees less.',
    whatToDo: [
      'On the host: `sudo usermod -aG docker USER`, then press `r` in the console',
      'Or set `docker: [sudo, -n, docker]` in the configuration',
    ],
  },
  {
    code: 'not-identified',
    name: 'pgaf cannot tell to which node a container belongs',
    meaning:
      'pgaf changes only containers that prove which node they are. This one has no state of pg_autoctl, or another container claims to be the same node.',
    effect: 'Writes and data are not affected. pgaf refuses to change the container.',
    whatToDo: [
      'Look at its state on the host: `docker exec CONTAINER pg_autoctl show file --state --contents`',
      'If it is a copy of another node, stop it: `docker stop CONTAINER`',
    ],
  },
];
