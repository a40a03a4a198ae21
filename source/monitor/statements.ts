import {readingQuery} from './reading-query.ts';

/**
 * Finds the holder of an advisory lock with two keys (objsubid 2 in pg_locks, where the second key is unsigned). PostgreSQL hides the address and times
 * of another role's session.
 */
export const lockHolderQuery = `
  select a.application_name, host(a.client_addr) as client_address,
         extract(epoch from clock_timestamp() - a.backend_start)::float8 as seconds
    from pg_locks l join pg_stat_activity a on a.pid = l.pid
   where l.locktype = 'advisory' and l.granted and l.objsubid = 2
     and l.database = (select oid from pg_database where datname = current_database())
     and l.classid = $1::int::oid and l.objid = (hashtext($2)::int8 & 4294967295)::oid`;

/** PostgreSQL allows NOTIFY in a read-only transaction. pg_autoctl does not listen to this channel. */
export const announceLockStatement = 'notify pgaf';

/**
 * All statements that pgaf sends on its own to the monitor's database, or from the monitor's container. They read tables and views, and call only
 * PostgreSQL's own functions. The functions of the extension pgautofailover lock the formation, and one of them can crash the server.
 */
export const monitorStatements = {
  /** Subscribes to the monitor's notifications of state changes and log messages, and to those of pgaf. */
  listen: 'listen state; listen log; listen pgaf',
  /** Reads the state of the formation $1, and its events after the id $2. */
  reading: readingQuery,
  /** Reads the system identifier of the node with the id $1. */
  nodeIdentity: 'select sysidentifier::text as system from pgautofailover.node where nodeid = $1::bigint',
  /** Takes the session lock that keeps other pgaf processes from acting on a formation. $1 and $2 are the lock's keys. */
  lock: 'select pg_try_advisory_lock($1::int, hashtext($2)) as locked',
  /** Makes every watch read who holds the lock. Only an action sends it. */
  announceLock: announceLockStatement,
  /** Finds the session that holds the lock of a formation. */
  lockHolder: lockHolderQuery,
  /** The statement that pgaf sends to a node's PostgreSQL to imitate the monitor's health check. */
  healthCheck: 'select 1',
} as const;
