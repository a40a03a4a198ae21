import {type DatabaseClient, psqlProgram, withPsql} from '../../exec/psql-session.ts';
import {shownName} from '../../postgres/table-names.ts';
import {markConflicts, referencesOf} from '../rows/conflicts.ts';
import {missingRows} from '../rows/missing.ts';
import {countRows, countRowsInCopy, type RowCounts} from '../rows/row-counts.ts';
import {decidingStatement, type FutureSchema, stagedOf, stageRows} from '../rows/staged.ts';
import {sideSchemaPrefix} from '../schema/objects.ts';
import {renameLabel} from '../schema/renames.ts';
import type {SchemaChange, SchemaPlan} from '../schema/schema-plan.ts';
import {readSequences, rewoundSequences} from '../schema/sequences.ts';
import {unquoted} from '../schema/table-text.ts';
import type {Accident} from './accident.ts';
import {readCurrentSchema, sessionOnPrimary} from './current-schema.ts';
import {findLastingDamage} from './lasting-damage.ts';

/** What an undo would do now. `bytes` is the size of the rows that it sends to the primary. */
export type UndoPreview = {
  tallies: readonly RowCounts[];
  schema: SchemaPlan;
  sequences: number;
  unlogged: readonly string[];
  bytes: number;
  renames: readonly string[];
  others: Accident['others'];
  /** After a time: the rows of the table that others have deleted since. */
  missing: number;
  /** What it cannot restore besides, and the commits that may belong to the accident. */
  gaps: readonly string[];
};

/** Nobody has confirmed anything yet, so the primary gets no more rows than this. */
const mostBytes = 64 * 1024 ** 2;

/** The schema after some changes. */
export function comingOf(changes: readonly SchemaChange[]): FutureSchema {
  const has = (verb: SchemaChange['verb'], kind: string, table: string, column?: string) =>
    changes.some(
      change =>
        change.verb === verb &&
        change.objects.some(
          each =>
            each.kind === kind &&
            each.table?.name === table &&
            (each.table.column && unquoted(each.table.column.name)) === column,
        ),
    );
  return {
    hasTable: table => has('create', 'TABLE', table),
    hasColumn: (table, name) => has('create', 'COLUMN', table, name),
    losesColumn: (table, name) => has('remove', 'COLUMN', table, name),
  };
}

/** Compares the accident with the primary. It writes only to temporary tables there, and locks no row. */
export function previewOf(accident: Accident, primary: DatabaseClient): Promise<UndoPreview> {
  return withPsql(primary(psqlProgram), async psql => {
    await psql.run(sessionOnPrimary, 'set synchronous_commit = local');
    const {tables, plan} = await readCurrentSchema(accident, psql, primary, sideSchemaPrefix);
    let bytes = 0;
    const small = accident.differences
      .toSorted((one, other) => one.counts.bytes - other.counts.bytes)
      .filter(({counts}) => {
        bytes += counts.bytes;
        return bytes <= mostBytes;
      });
    const large = accident.differences.filter(each => !small.includes(each));
    await stageRows(psql, accident.copy, small, () => undefined);
    const coming = comingOf(plan.changes);
    const staged = small.map(each => stagedOf(each, tables, coming));
    await psql.runAll(staged.map(each => decidingStatement(each, coming)));
    const references = referencesOf(
      staged,
      accident.tables,
      tables,
      large.map(({before}) => before.name),
    );
    await markConflicts(psql, staged, references, accident.transactions);
    const tallies = [...(await Promise.all(staged.map(each => countRows(psql, each)))), ...large.map(countRowsInCopy)];
    const missing = await missingRows(accident, primary, tables);
    const lasting = await findLastingDamage(psql, accident, staged, tables);
    return {
      gaps: [...lasting.map(({label, reason}) => `${label}: ${reason}`), ...accident.doubts],
      renames: accident.renames.map(renameLabel),
      others: accident.others,
      missing: Math.max(0, missing - (accident.differences[0]?.counts.lost ?? 0)),
      tallies: tallies.toSorted((one, other) => one.name.localeCompare(other.name, 'en')),
      schema: plan,
      sequences: rewoundSequences(accident.sequences, await readSequences(psql)).size,
      unlogged: accident.unlogged.map(shownName),
      bytes,
    };
  });
}
