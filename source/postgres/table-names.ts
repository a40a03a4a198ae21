import {identifier, plainIdentifier} from '../text/quoting.ts';

export function nameOf(schema: string, name: string): string {
  return `${identifier(schema)}.${identifier(name)}`;
}

/** Whether people leave this schema out of a name. */
export function isImplied(schema: string): boolean {
  return schema === 'public' || schema === 'pg_catalog';
}

/** The name as people write it. */
export function shownName({schema, ownName}: {schema: string; ownName: string}): string {
  return (isImplied(schema) ? [ownName] : [schema, ownName]).map(plainIdentifier).join('.');
}
