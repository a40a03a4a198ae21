import type {ExplainedCode} from './explained-code.ts';

/** The codes for faults in a server's files that would show at its next start, or when it becomes the primary. */
export const setupCodes: readonly ExplainedCode[] = [
  {
    code: 'would-not-start',
    name: 'PostgreSQL would not start again',
    meaning:
      'PostgreSQL keeps running with files that it would refuse at its next start: a wrong line in its configuration or in pg_hba.conf, a missing library, key or folder, a key that others may read. A standby also does not start with less max_connections, max_worker_processes, max_wal_senders, max_prepared_transactions or max_locks_per_transaction than its primary.',
    effect:
      'Writes work until the next restart. A failover restarts every node, so this one could not take over. Actions that would restart it are refused.',
    whatToDo: [
      'Correct what the finding names. It gives the command',
      'To raise one of the five parameters: set it on every node, then: `:rolling-restart`',
      'To lower such a parameter in a cluster that pgaf created, change the configuration, then: `pgaf apply --rolling`',
      'To lower it in any other cluster: set it on the primary, give each standby priority 0, then: `:force restart NODE`',
      'Then set it on the standbys, restart them, and give them their priorities back',
    ],
    avoid: ['Do not restart the node, and do not start a switchover, before it is corrected'],
  },
  {
    code: 'would-lock-out',
    name: 'the files of a server would lock its clients out',
    meaning:
      'Somebody is connected whom pg_hba.conf no longer lets in. Or the files of the primary turn writes or TLS off, or allow fewer connections than there are.',
    effect: 'Open connections stay. New ones fail once the files are loaded, by a reload or a restart.',
    whatToDo: [
      'If it is a mistake: correct the line that the finding names, then: `:reload NODE`',
      'If it is intended, end the sessions of that client, or: `:force reload NODE`',
    ],
  },
  {
    code: 'differs-from-primary',
    name: 'a standby is set up differently from the primary',
    meaning:
      'Replication copies the data, but not pg_hba.conf, the parameters, the libraries or the certificate. Here they differ in a way that clients or the other nodes would notice. Parameters that only tune a machine, such as work_mem, may differ.',
    effect:
      'Writes work until this node becomes the primary, except through a URL that names it first if it refuses the login. pgaf does not count on it to take over, and a switchover that could promote it is refused.',
    whatToDo: [
      'Make the same change on every node. The finding gives the command',
      'If this node should never be the primary: `:set NODE priority 0`',
    ],
  },
  {
    code: 'not-in-effect',
    name: 'a change is not yet in effect',
    meaning: 'A parameter or pg_hba.conf was changed, and PostgreSQL still runs with the old one.',
    effect: 'Writes work. The change takes effect at the next restart, also at one that nobody has planned.',
    whatToDo: ['If it waits for a reload: `:reload NODE`', 'If it waits for a restart: `:rolling-restart`'],
  },
  {
    code: 'unsafe-timeouts',
    name: 'the timeouts of a failover do not fit each other',
    meaning:
      'A primary that is cut off stops after wal_sender_timeout and network_partition_timeout, and 4 s more. A standby takes over after node_considered_unhealthy_timeout and primary_demote_timeout. Here the standby is first, so both nodes accept writes for a while. With shortened timeouts, the primary may also never stop if pg_autoctl asks DNS for the name of the monitor, or has long TCP timeouts.',
    effect:
      'Writes work. After such a failover, the commits of the old primary that did not wait for a standby are lost: all of them without a standby in the quorum, and otherwise those with synchronous_commit off or local.',
    whatToDo: [
      'In a cluster that pgaf created, write `failover: quick` or `failover: standard` under `bootstrap`, then: `pgaf bootstrap`',
      'In any other, do what the finding says: raise primary_demote_timeout on the monitor, or change the address of the monitor on the nodes. Nothing restarts',
    ],
    avoid: ['Do not lower only the timeouts of the monitor to shorten a failover'],
  },
  {
    code: 'stale-timeline',
    name: 'pg_autoctl holds an old timeline',
    meaning:
      'While PostgreSQL is down, pg_autoctl reports the timeline that the node had when pg_autoctl started. If PostgreSQL stops on a primary with an old timeline, the monitor may tell it to fetch WAL from itself (R09). The containers of `pgaf bootstrap` prevent this about 10 s after each start.',
    effect:
      'Writes work. After a stop or a crash of PostgreSQL on such a primary, they may not come back without help.',
    whatToDo: [
      '`:restart-autoctl NODE`, the primary first. PostgreSQL keeps running. This lasts until the container starts again',
    ],
    avoid: [
      'Do not restart the service node-active by hand while the monitor is away, or under the `pg_autoctl create postgres --run` that has created the node: pg_autoctl then ends, and stops PostgreSQL',
    ],
  },
  {
    code: 'loopback-trust',
    name: 'every account on a machine can log in without a password',
    meaning:
      'initdb writes `trust` for 127.0.0.1 and ::1 into pg_hba.conf. A container with the network of its host shares these addresses with the whole machine.',
    effect: 'Writes work. Every account and every program on that machine can be a superuser of PostgreSQL.',
    whatToDo: [
      'In a cluster that pgaf created: `pgaf apply --rolling`',
      'In any other, give a password to each program that connects to 127.0.0.1. pg_autoctl uses the socket, and needs none',
      'Then replace trust by scram-sha-256 in those lines, with the command of the finding, and: `:reload NODE`',
    ],
    avoid: ['Do not change the lines that begin with `local`: pg_autoctl and pgaf connect through them'],
  },
  {
    code: 'sql-ascii',
    name: 'a database has the encoding SQL_ASCII',
    meaning:
      'The cluster was created in a container without a locale. The length of "Müller" is then 7, upper() leaves "ü" alone, and nothing checks that a text is valid.',
    effect:
      'Writes work. The encoding of a database cannot be changed, so the repair is a copy, and the application has to pause for it.',
    whatToDo: [
      'Stop the application. Create a new database in the container of the primary: `createdb --template template0 --encoding UTF8 --locale C.UTF-8 --owner OWNER NEW`',
      'Copy the data there. This stops at text that is not valid UTF-8: `pg_dump --encoding UTF8 OLD | psql -v ON_ERROR_STOP=1 --single-transaction NEW`',
      'Give the new database the old name, in psql: `alter database OLD rename to BEFORE; alter database NEW rename to OLD`',
      'Repeat the grants and settings of the database itself, and start the application. Drop BEFORE when all is well',
    ],
  },
  {
    code: 'small-shared-memory',
    name: 'a container has only the 64 MB of shared memory that Docker gives it',
    meaning: 'Parallel queries and VACUUM keep their work in /dev/shm.',
    effect:
      'Writes work. A large statement fails with "could not resize shared memory segment", although the disk has room.',
    whatToDo: [
      'In a cluster that pgaf created: `pgaf apply --rolling`',
      'In any other, add to the service of each node in its Compose file: `shm_size: 1g`',
      'For one standby after the other: `:maintenance on NODE`, on its host `docker compose up -d SERVICE`, then `:maintenance off NODE`',
      'Then `:switchover`, and the same for the old primary',
    ],
    avoid: ['Do not create a container again while R16 is shown for it: it would lose its configuration'],
  },
];
