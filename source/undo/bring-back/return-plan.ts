import {type Look, memberName, type PastSchema, type PastTable, type Present, type Tie} from '../copy/look.ts';
import type {Change} from '../loss.ts';

/** How one table comes back. */
export type TableReturn = {table: PastTable} & (
  | {way: 'own name' | 'new name'}
  | {way: 'missing rows'; into: Present['tables'][string]}
  | {way: 'with its schema'; schema: string}
  | {way: 'not at all'}
);

/** A dropped schema comes back whole. An empty schema of its name gives way to it. */
export type SchemaReturn = {schema: PastSchema; name: string; replacesEmpty: boolean};

export type ReturnPlan = {
  tables: readonly TableReturn[];
  schemas: readonly SchemaReturn[];
  /** The ties that are removed in the copy, and those that a dump leaves out. */
  cut: readonly Tie[];
  /** The ties that a `DROP` has removed, and that do not come back. */
  left: readonly Tie[];
  /** New names that exist already, as after an earlier undo. */
  taken: readonly string[];
};

/** `usual` takes the old name if it is free, and otherwise the missing rows, where a key tells which they are. */
export type Choice = 'usual' | 'new name';

export function returnPlan(look: Look, changes: readonly Change[], choice: Choice): ReturnPlan {
  const {present} = look;
  const schemas = look.schemas.map((schema): SchemaReturn => {
    const now = Object.hasOwn(present.schemas, schema.name) ? present.schemas[schema.name] : undefined;
    const isOwn = choice === 'usual' && now?.isEmpty !== false;
    return {schema, name: isOwn ? schema.name : schema.newName, replacesEmpty: isOwn && now !== undefined};
  });
  const tables = look.tables.map((table): TableReturn => {
    const schema = schemas.find(each => each.schema.oid === table.schemaOid)?.name;
    if (schema !== undefined) return {table, way: 'with its schema', schema};
    if (table.isUnlogged) return {table, way: 'not at all'};
    const into = present.tables[table.oid];
    if (choice === 'new name') return {table, way: 'new name'};
    if (into === undefined) return {table, way: isNameTaken(table, present) ? 'new name' : 'own name'};
    const isUpdated = changes.some(({oid, kind}) => oid === table.oid && kind === 'UPDATE');
    return !isUpdated && takesRows(table, into) ? {table, way: 'missing rows', into} : {table, way: 'new name'};
  });
  const taken = [
    ...schemas.flatMap(({name, schema}) => (name !== schema.name && Object.hasOwn(present.schemas, name) ? name : [])),
    ...tables.flatMap(({table, way}) =>
      way === 'new name'
        ? table.members.map(each => memberName(each, each.newName)).filter(name => present.taken.includes(name))
        : [],
    ),
  ];
  return {tables, schemas, taken, ...lostTies(tables, schemas, present)};
}

function isNameTaken({members, oid}: PastTable, {taken}: Present): boolean {
  return members.some(member => member.oid === oid && taken.includes(memberName(member, member.name)));
}

function takesRows({columns}: PastTable, {key, columns: present}: Present['tables'][string]): boolean {
  return key.length > 0 && key.every(name => columns.includes(name)) && columns.every(name => present.includes(name));
}

/**
 * A tie stays only between tables that come back together. Any other would lock a table of the application, and then restrict what it may delete.
 * A table under a new name is only for looking, so its triggers must not write to the real tables.
 */
function lostTies(
  tables: readonly TableReturn[],
  schemas: readonly SchemaReturn[],
  present: Present,
): Pick<ReturnPlan, 'cut' | 'left'> {
  const inSchemas = new Set(schemas.map(({schema}) => schema.oid));
  const isWhole = ({way}: TableReturn) => way === 'own name' || way === 'with its schema';
  const together = new Set(tables.filter(isWhole).flatMap(({table}) => table.members.map(({oid}) => oid)));
  const stays = (tie: Tie, of: TableReturn) =>
    isWhole(of) && (tie.kind === 'trigger' || together.has(tie.other) || inSchemas.has(tie.otherSchema));
  const lost = (list: readonly TableReturn[]) => {
    const ties = list.flatMap(each => each.table.ties.filter(tie => !stays(tie, each)));
    return [...new Map(ties.map(tie => [tie.statement, tie])).values()].sort((one, other) => one.other - other.other);
  };
  const dumped = tables.filter(each => isWhole(each) || each.way === 'new name');
  return {cut: lost(dumped), left: lost(dumped.filter(({table}) => present.tables[table.oid] === undefined))};
}
