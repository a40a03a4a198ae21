import type {InfrequentReading} from '../cluster/readings/postgres/server-readings.ts';
import {parseJsonObject, text} from '../text/json.ts';
import {clientsQueries} from './clients/clients-queries.ts';
import {parseClients} from './clients/parse-clients.ts';
import {damageQuery, parseDamage} from './damage-reading.ts';
import {stampQuery} from './setup/setup-queries.ts';

/** The first word of the line with the answer to `infrequentStatement`. */
export const infrequentMark = 'pgaf_seldom';

/** The queries of the catalog reading, each with a single value. They read shared catalogs and the log, never an application's table. */
const parts: Readonly<Record<string, string>> = {
  setup_stamp: stampQuery,
  damage: damageQuery,
  ...clientsQueries,
};

const fields = Object.entries(parts).map(([name, query]) => `'${name}', (${query})`);

/** This CTE shadows the view pg_stat_activity, so that all queries share one pass through the sessions. */
const activity = 'with pg_stat_activity as (select * from pg_catalog.pg_stat_activity)';

/** All queries as a single statement on one line, so that one statement_timeout limits them all. */
export const infrequentStatement =
  `${activity} select '${infrequentMark} ' || jsonb_build_object(${fields.join(', ')})::text;`.replaceAll(
    /\s*\n\s*/g,
    ' ',
  );

/** Planning the statement costs more than running it. */
export const prepareInfrequent = `prepare ${infrequentMark} as ${infrequentStatement}`;

/** The input that runs `infrequentStatement` in the long-lived psql, until it is known to be prepared. An error, as from a locked catalog, must not end that psql. */
export function askInfrequent(isPrepared: boolean): string {
  return `\\set ON_ERROR_STOP off\n${isPrepared ? '' : `${prepareInfrequent}\n`}execute ${infrequentMark};\n\\set ON_ERROR_STOP on\n`;
}

/** Parses the catalog reading from a line of psql's output. Returns undefined for any other line. */
export function parseInfrequent(line: string): InfrequentReading | undefined {
  const row = line.startsWith(`${infrequentMark} `) ? parseJsonObject(line.slice(infrequentMark.length)) : undefined;
  const damage = parseDamage(row?.damage);
  return row && {setupStamp: text(row.setup_stamp) ?? '', clients: parseClients(row), ...(damage && {damage})};
}
