import type {StepTools} from '../actions/action.ts';
import {librariesIn} from '../bootstrap/files/extensions.ts';
import {giveUp} from '../exec/psql-session.ts';
import {type ImportTarget, readTarget, type TargetDatabase} from './import-target.ts';
import {type RehearsedImport, rehearse} from './rehearsal/rehearse.ts';
import {scanScript} from './rehearsal/run-script.ts';
import {type DumpFile, type OwnDatabase, openDump} from './source/open-dump.ts';
import {openServer, type SourceLogin} from './source/open-server.ts';
import type {OpenedSource} from './source/opened-source.ts';
import type {ImportWorkplace} from './workplace.ts';

export type ImportRequest = {
  from: SourceLogin | DumpFile | OwnDatabase;
  database: TargetDatabase;
  /** The application's role in the source, if the user has named it. */
  role: string | undefined;
  /** Whether pgaf can give the nodes an extension that they lack. */
  canAdd(extension: string): boolean;
};

/** An import that only has to be confirmed. `isWritten`: the source's rows have changed during the rehearsal. */
export type PreparedImport = {
  source: OpenedSource;
  target: ImportTarget;
  rehearsal: RehearsedImport;
  isWritten: boolean;
};

/** Reads the source and rehearses its schema, unless the nodes need extensions first. It changes nothing in the cluster. */
export async function prepareImport(
  workplace: ImportWorkplace,
  {from, database, role, canAdd}: ImportRequest,
  tools: StepTools,
): Promise<PreparedImport | {missingExtensions: readonly string[]}> {
  const target = await readTarget(workplace, database);
  if ('url' in from) tools.note(`reading the schema of the source from ${workplace.host}`);
  const source = await ('url' in from
    ? openServer(workplace, from, target.major)
    : openDump(workplace, from, target.major, tools));
  const facts = await scanScript(workplace);
  if (facts.isTruncated) giveUp('the dump is truncated: it lacks the last line that pg_dump writes');
  const isMissing = (name: string) =>
    name === 'pg_cron' ? !librariesIn(target.preload).includes(name) : !target.availableExtensions.includes(name);
  const missingExtensions = facts.extensions.filter(name => isMissing(name) && canAdd(name));
  if (missingExtensions.length > 0) return {missingExtensions};
  tools.note('rehearsing on a temporary server');
  const rehearsal = await rehearse(workplace, {source, facts, target, role});
  return {source, target, rehearsal, isWritten: (await source.server?.isWritten()) === true};
}
