import type {ExplainedCode} from './explained-code.ts';

/** The codes for an application that cannot write, now or soon, although every machine runs. */
export const applicationCodes: readonly ExplainedCode[] = [
  {
    code: 'read-only',
    name: 'the primary, a database or a role is read-only',
    meaning:
      'default_transaction_read_only is on: for the whole server, for a database or for a role. Often somebody switched it on for a migration, and forgot it. The monitor sees nothing wrong.',
    effect: 'Reads work. Writes are refused. No data is lost.',
    whatToDo: [
      'See for whom it is set, on the host of the primary: `docker exec CONTAINER psql -d postgres -c "\\drds" -c "show default_transaction_read_only"`',
      'For the server, in psql: `alter system set default_transaction_read_only = off`, then: `select pg_reload_conf()`',
      'For a database, and likewise for a role: `alter database NAME reset default_transaction_read_only`. Sessions that are open stay read-only',
    ],
    avoid: [
      'Do not switch it off during a failover: pg_autoctl keeps the new primary read-only until the old one has stopped',
    ],
  },
  {
    code: 'logins-refused',
    name: 'the primary refuses logins',
    meaning:
      'pg_hba.conf has no line for the client, its password is wrong or has expired, or its role or its database is closed. pgaf sees this in the catalogs and in the last minute of the log.',
    effect: 'Sessions that are open work. The client cannot open a new one.',
    whatToDo: [
      'Read the refusal in the log: press `l` on the row of the primary',
      'If pg_hba.conf has no line, add one on every node, then: `:reload NODE`',
      'To set a password, on the host of the primary: `docker exec -it CONTAINER psql -d postgres -c "\\password ROLE"`',
    ],
    avoid: ['Do not let a client in that you do not know'],
  },
  {
    code: 'wraparound',
    name: 'transaction IDs or multixacts run out',
    meaning:
      'PostgreSQL has two billion of each, and VACUUM frees the old ones. It cannot while an old transaction, a prepared transaction or a replication slot needs them, or while it fails on a table. pgaf warns when a database is 200 million older than the age at which autovacuum starts.',
    effect: 'Writes work until none is left. Then PostgreSQL refuses every write. No data is lost.',
    whatToDo: [
      'End what the finding names: the session, the prepared transaction or the slot',
      'Vacuum the database, on the host of the primary: `docker exec CONTAINER psql -d DATABASE -c "vacuum (truncate false)"`',
      "If the age stays, find the oldest tables. A temporary one goes with its session: `select oid::regclass, age(relfrozenxid) from pg_class where relkind in ('r', 'm', 't') order by 2 desc limit 5`",
    ],
    avoid: [
      'Do not start a switchover: every standby has the same age',
      'Do not use VACUUM FULL: it needs a transaction ID itself',
    ],
  },
  {
    code: 'sequence-runs-out',
    name: 'a sequence runs out of numbers',
    meaning:
      'A sequence is near its limit, or near the limit of the type of its column. A column of the type serial ends at 2,147,483,647. pgaf reads the sequences every five minutes, or up to every half hour where there are more than 10 databases. Without a standby it sees their values as of the last checkpoint.',
    effect: 'Writes work until no number is left. Then inserts into that table fail.',
    whatToDo: [
      'Change the column, and each column that refers to it. This rewrites and locks the table: `alter table TABLE alter COLUMN type bigint`',
      'Change the sequence: `alter sequence NAME as bigint no maxvalue`',
    ],
    avoid: ['Do not restart the sequence: its old numbers are still in use'],
  },
  {
    code: 'crashed',
    name: 'PostgreSQL has crashed and recovered',
    meaning:
      'A process of PostgreSQL was killed or has crashed. PostgreSQL then ends every session and recovers. This is usually over before the monitor notices.',
    effect: 'Nobody can write for some seconds, and open transactions are rolled back. No committed data is lost.',
    whatToDo: [
      'Read which statement ran: press `l` on its row, and look for "Failed process was running"',
      'After signal 9, see whether the kernel lacked memory, on its host: `dmesg | grep -i "out of memory"`',
    ],
  },
  {
    code: 'application-fails',
    name: 'a login with the address of the application fails',
    meaning:
      'With the key `application` in the configuration, pgaf logs in from this machine as the application does. That has failed, or the session may not write, although the primary accepts writes.',
    effect:
      'The application probably cannot write. If it has sessions and only the login from this machine fails, the verdict stays as it is.',
    whatToDo: [
      'Correct what the error in the finding names',
      'Compare the address with that of the cluster: `pgaf connect`',
    ],
  },
  {
    code: 'probe-fails',
    name: 'commits of the probe do not get through',
    meaning:
      'The probe commits on the primary twice a second. Its commits fail or take more than 3 s, and no other finding says why.',
    effect: 'Commits of the application fail or wait in the same way.',
    whatToDo: [
      'Read the log of the primary: press `l` on its row',
      'If commits only take long, look at the disk, on its host: `iostat -x 1`',
    ],
  },
];
