import {readingQuery} from './reading-query.ts';

/** Who holds a lock of two keys (pg_locks: objsubid 2; the second key is unsigned there). Another role's address and times are not shown. */
export const lockHolderQuery = `
  select a.application_name, host(a.client_addr) as client_address,
         extract(epoch from clock_timestamp() - a.backend_start)::float8 as seconds
    from pg_locks l join pg_stat_activity a on a.pid = l.pid
   where l.locktype = 'advisory' and l.granted and l.objsubid = 2
     and l.database = (select oid from pg_database where datname = current_database())
     and l.classid = $1::int::oid and l.objid = (hashtext($2)::int8 & 4294967295)::oid`;

/**
 * Every statement that pgaf sends to the monitor's database, or from its container, on its own. They read tables and views, and call functions of PostgreSQL only:
 * those of the extension pgautofailover take locks of the formation, and one of them can crash the server.
 */
export const monitorStatements = {
  /** Subscribes to the monitor's notifications of state changes and log messages. */
  listen: 'listen state; listen log',
  /** One reading; $1 formation, $2 event id. */
  reading: readingQuery,
  /** The system identifier of the node with the number $1. */
  nodeIdentity: 'select sysidentifier::text as system from pgautofailover.node where nodeid = $1::bigint',
  /** The lock that keeps other pgafs from acting on a formation; it belongs to the session. $1 and $2 are its keys. */
  lock: 'select pg_try_advisory_lock($1::int, hashtext($2)) as locked',
  /** Finds the session that holds the lock of a formation. */
  lockHolder: lockHolderQuery,
  /** What the monitor's health check asks a node; sent to PostgreSQL of that node. */
  healthCheck: 'select 1',
} as const;
