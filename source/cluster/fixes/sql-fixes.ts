import {literal} from '../../text/quoting.ts';
import type {NodeEvidence} from '../analysis/evidence.ts';
import {sqlOn} from '../application/node-clients.ts';
import type {TableInspection} from '../readings/postgres/object-inspection.ts';
import type {FixStep} from './fix.ts';
import {forEachRow} from './psql-command.ts';

// The plain form of each of these statements would fail or do harm when it is run a second time.

export function rollBackPrepared(node: NodeEvidence, name: string, database: string | undefined): FixStep {
  const query = `select 'rollback prepared ' || quote_literal(gid) from pg_prepared_xacts where gid = ${literal(name)}`;
  return sqlOn(node, [forEachRow(query)], database);
}

/** A logical slot can be dropped only from its own database. */
export function dropSlot(node: NodeEvidence, name: string, database?: string): FixStep {
  return sqlOn(node, dropSlotStatement(name), database);
}

export function dropSlotStatement(name: string): string {
  const slot = literal(name);
  return `select pg_drop_replication_slot(${slot}) from pg_replication_slots where slot_name = ${slot}`;
}

/** Spares a session whose transaction has written. */
export function cancelReads(node: NodeEvidence, queryId: string): FixStep {
  const copies = `query_id = ${queryId} and state = 'active' and backend_type = 'client backend' and backend_xid is null`;
  return sqlOn(node, `select count(pg_cancel_backend(pid)) from pg_stat_activity where ${copies}`);
}

export function promoteServer(node: NodeEvidence): FixStep {
  return sqlOn(node, 'select pg_promote() where pg_is_in_recovery()');
}

/** An error names no schema, so the statement looks the index up. */
export function rebuildIndex(node: NodeEvidence, name: string, database: string): FixStep {
  const query = `select 'reindex index ' || oid::regclass from pg_class where relkind = 'i' and relname = ${literal(name)}`;
  return sqlOn(node, [forEachRow(query)], database);
}

/** Never moves the sequence back, because that would issue the keys of deleted or uncommitted rows again. */
export function advanceSequence(
  node: NodeEvidence,
  table: string,
  {sequence, column}: NonNullable<TableInspection['behind']>,
  database: string,
): FixStep {
  const [name, largest] = [literal(sequence), `max(${column})`];
  return sqlOn(
    node,
    `select setval(${name}, ${largest}) from ${table} having ${largest} >= nextval(${name})`,
    database,
  );
}

/** A build that has failed leaves an invalid index, which `if not exists` would accept. */
export function indexForeignKey(
  node: NodeEvidence,
  {table, columns, schema = 'public', index = 'foreign_key_idx'}: NonNullable<TableInspection['unindexed']>,
  database: string,
): FixStep {
  const invalid = `from pg_index where not indisvalid and indexrelid = to_regclass(${literal(`${schema}.${index}`)})`;
  return sqlOn(
    node,
    [
      forEachRow(`select 'drop index concurrently ' || indexrelid::regclass ${invalid}`),
      `create index concurrently if not exists ${index} on ${schema === 'public' ? 'public.' : ''}${table} (${columns})`,
    ],
    database,
  );
}
