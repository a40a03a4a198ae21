import {giveUp} from '../../exec/psql-session.ts';
import type {Schema} from '../schema/objects.ts';
import type {OtherTransactions, SchemaState} from './follow-others.ts';

/** What other transactions have changed between the copies: the keys of the objects, and those of the names. */
export function changedByOthers(
  first: SchemaState,
  last: SchemaState,
  {schemaTurns}: Pick<OtherTransactions, 'schemaTurns'>,
): ReadonlySet<string> {
  const [own, theirs] = [new Map<string, string>(), new Map<string, string>()];
  let previous = first;
  for (const {isOwn, state = last} of schemaTurns) {
    for (const {key, label} of [...previous.schema.values(), ...state.schema.values()])
      if (previous.schema.get(key)?.text !== state.schema.get(key)?.text) (isOwn ? own : theirs).set(key, label);
    for (const [key, {name}] of state.names)
      if ((previous.names.get(key)?.name ?? name) !== name) (isOwn ? own : theirs).set(key, `name ${name}`);
    previous = state;
  }
  const [, shared] = [...theirs].find(([key]) => own.has(key)) ?? [];
  if (shared !== undefined)
    giveUp(
      `a commit in between has also changed the ${shared}: add that one, or undo the parts one by one, the newest first`,
    );
  return new Set(theirs.keys());
}

/** The schema from before the accident, with the changes of the others. */
export function withOthers(before: Schema, after: Schema, theirs: ReadonlySet<string>): Schema {
  return new Map([
    ...[...before].filter(([key]) => !theirs.has(key)),
    ...[...after].filter(([key]) => theirs.has(key)),
  ]);
}
