import type {ServerCatalog} from '../model/simulation.ts';
import {type Token, tokensOf} from '../sql/tokens.ts';

/**
 * The statements that `\\gexec` runs for a bootstrap query such as `select 'create role …' where not exists (select from pg_roles where rolname =
 * 'app')`. Other queries yield no statements.
 */
export function statementsOf(query: string, {roles, databases}: ServerCatalog): readonly string[] {
  const tokens = tokensOf(query);
  const statement = tokens.find(token => token.kind === 'string')?.text;
  const name = tokens.findLast(token => token.kind === 'string')?.text ?? '';
  if (statement === undefined) return [];
  if (/^create role /.test(statement)) return roles.has(name) ? [] : [statement];
  if (/^create database /.test(statement)) return databases.has(name) ? [] : [statement];
  return [];
}

/** Runs a statement that creates or alters a role or a database. Returns the command tag, or undefined for any other statement. */
export function changeCatalog(tokens: readonly Token[], {roles, databases}: ServerCatalog): string | undefined {
  const [verb, kind, name] = tokens.map(token => token.text);
  const owner = tokens.at(-1)?.text ?? '';
  if (name === undefined) return undefined;
  switch (`${verb} ${kind}`) {
    case 'create role':
    case 'create user':
      roles.add(name);
      return 'CREATE ROLE';
    case 'alter role':
    case 'alter user':
      return 'ALTER ROLE';
    case 'create database':
      databases.set(name, tokens.length > 3 ? owner : 'postgres');
      return 'CREATE DATABASE';
    default:
      return undefined;
  }
}
