import {singleQuoted, singleQuoteWord} from '../../text/quoting.ts';
import type {NodeEvidence} from '../analysis/evidence.ts';
import {latest} from '../sample.ts';
import type {Container, Snapshot} from '../snapshot.ts';
import {execCommand} from './exec-command.ts';
import {type FixStep, fixCommand} from './fix.ts';

/** A statement, or a query whose rows are the statements to run. */
export type FixStatement = string | {query: string};

/** For a statement that has no IF EXISTS, and cannot run in a DO block. */
export function forEachRow(query: string): FixStatement {
  return {query};
}

/** The psql command that runs statements on a node, to be typed on its host. It names a database, because the user may have none of its own. */
export function psqlCommand(
  node: NodeEvidence,
  statements: string | readonly FixStatement[],
  database = 'postgres',
): string {
  return commandLine(node, portOptions(node), [statements].flat(), database);
}

/** The psql command for statements on the monitor, with the host on which to type it. */
export function monitorPsqlCommand(
  {hosts}: Snapshot,
  statements: string | readonly string[],
  use: FixStep['use'],
): FixStep {
  const host = hosts.find(({monitor}) => monitor !== undefined);
  const {container: name = 'pg_monitor', port = 5432} = host?.monitor ?? {};
  const container = latest(host?.containers)?.value.find(each => each.name === name);
  const options = ['-p', String(portInside(port, container))];
  const line = commandLine({name, containerName: name, container}, options, [statements].flat(), 'postgres');
  return {...fixCommand(host?.name, line), use};
}

function commandLine(
  server: Parameters<typeof execCommand>[0],
  port: readonly string[],
  statements: readonly FixStatement[],
  database: string,
): string {
  const texts = statements.map(each => printable(typeof each === 'string' ? each : each.query));
  const settings = sessionSettings(texts, database);
  const all = [...settings, ...texts];
  const stop = texts.length > 1 ? ['-v ON_ERROR_STOP=1'] : [];
  const psql = ['psql', ...port, '-d', databaseWord(database)];
  if (statements.every(each => typeof each === 'string'))
    return [execCommand(server), ...psql, ...stop, ...all.map(each => `-c ${quoted(each)}`)].join(' ');
  // psql knows \gexec only in its input.
  const input = all.map((text, index) =>
    typeof statements[index - settings.length] === 'object' ? `${quoted(text)} '\\gexec'` : quoted(`${text};`),
  );
  return ["printf '%s\\n'", ...input, '|', execCommand(server, ['-i']), ...psql, '-v ON_ERROR_STOP=1'].join(' ');
}

/** Comes before all SQL that changes something. A statement that waits for a lock holds up all that come after it. */
export const lockTimeout = "set lock_timeout = '2s'";

/** A concurrent build holds up nobody, and has to outwait the open transactions. */
function sessionSettings(statements: readonly string[], database: string): readonly string[] {
  const isPatient = statements.some(each => each.startsWith('create index concurrently'));
  // The application's objects must not stand in for a function or an operator in the query of a superuser.
  const isExposed = database !== 'postgres' && statements.some(each => each.startsWith('select'));
  return [
    isPatient ? "set lock_timeout = '1min'" : lockTimeout,
    ...(isExposed ? ['set search_path = pg_catalog'] : []),
  ];
}

/** What a screen would change: characters that cannot be printed, and a colon that looks like the start of an action. */
const fragile = /[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]|:(?=[a-z])/gu;

/** Writes such characters of names and literals as escapes, so that the statement on the screen still means the same object. */
function printable(statement: string): string {
  return statement.replaceAll(/(\bE)?'(?:[^']|'')*'|"(?:[^"]|"")*"/g, (token, prefix: string | undefined) => {
    if (token.search(fragile) < 0) return token;
    const body = prefix === undefined ? token.replaceAll('\\', '\\\\') : token.slice(1);
    const isName = token.startsWith('"');
    const escaped = body.replaceAll(fragile, character => {
      const code = (character.codePointAt(0) ?? 0).toString(16);
      return isName ? `\\+${code.padStart(6, '0')}` : `\\U${code.padStart(8, '0')}`;
    });
    return `${isName ? 'U&' : 'E'}${escaped}`;
  });
}

/** psql takes a name with `=` or `://` for a connection string. */
function databaseWord(name: string): string {
  const isPlain = !/[=:]/.test(name) && name.search(fragile) < 0;
  return singleQuoteWord(isPlain ? name : `postgresql:///${encodeURIComponent(name.toWellFormed())}`);
}

/** Quotes a statement for a shell. Double quotes read better around literals, but a shell expands some characters in them. */
function quoted(statement: string): string {
  const needsSingle = /[$`\\!]/.test(statement) || (statement.includes('"') && !statement.includes("'"));
  return needsSingle ? singleQuoted(statement) : `"${statement.replaceAll('"', '\\"')}"`;
}

/** The options that psql needs in a node's container to connect to the right port. */
export function portOptions({host, container}: NodeEvidence): readonly string[] {
  const port = portInside(host?.node?.port ?? 5432, container);
  return port === 5432 ? [] : ['-p', String(port)];
}

/** The port inside the container. The configuration may name the published port instead. */
function portInside(port: number, container: Container | undefined): number {
  const ports = container?.ports ?? [];
  return ports.some(({inside}) => inside === port)
    ? port
    : (ports.find(({outside}) => outside === port)?.inside ?? port);
}
