import type {SeldomReading} from '../cluster/readings/server-readings.ts';
import {parseJsonObject, text} from '../text/json.ts';
import {clientsQueries} from './clients/clients-queries.ts';
import {parseClients} from './clients/parse-clients.ts';
import {stampQuery} from './setup/setup-queries.ts';

/** What stands in front of the answer. */
export const seldomMark = 'pgaf_seldom';

/** Each gives one value. They read catalogs that all databases share and the end of the log, and never a table of an application. */
const parts: Readonly<Record<string, string>> = {
  setup_stamp: stampQuery,
  ...clientsQueries,
};

const fields = Object.entries(parts).map(([name, query]) => `'${name}', (${query})`);

/** One statement, so that all of it ends after the session's statement_timeout. On one line. */
export const seldomStatement = `select '${seldomMark} ' || jsonb_build_object(${fields.join(', ')})::text;`.replaceAll(
  /\s*\n\s*/g,
  ' ',
);

/** For the psql that reads once a second. A catalog can be locked, and that must not end psql. */
export const askSeldom = `\\set ON_ERROR_STOP off\n${seldomStatement}\n\\set ON_ERROR_STOP on\n`;

/** The reading in a line that psql printed; undefined for any other line. */
export function parseSeldom(line: string): SeldomReading | undefined {
  const row = line.startsWith(`${seldomMark} `) ? parseJsonObject(line.slice(seldomMark.length)) : undefined;
  return row && {setupStamp: text(row.setup_stamp) ?? '', clients: parseClients(row)};
}
