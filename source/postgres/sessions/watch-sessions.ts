import type {Sample} from '../../cluster/sample.ts';
import type {SessionsReading} from '../../cluster/sessions/session.ts';
import {runInContainer} from '../../docker/container-command.ts';
import {pollSamples} from '../../docker/poll-samples.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {number, text} from '../../text/json.ts';
import {type PostgresOptions, type PostgresWatch, watchingPsql} from '../postgres.ts';
import {parseProcesses, processesScript} from './process-list.ts';
import {jsonRows, parseSessions, sessionsStatement} from './sessions-query.ts';

export type SessionsWatch = {
  /** Resolves when a reading that began after this call has been delivered. */
  read(): Promise<void>;
  close(): void;
};

const periodMs = 2000;

/**
 * Reads the sessions of a server every two seconds, through the psql that is already open. If PostgreSQL has no free connection for psql, it reads
 * the container's process list instead.
 */
export function watchSessions(
  options: PostgresOptions,
  psql: Pick<PostgresWatch, 'ask' | 'owner'>,
  listener: (sample: Sample<SessionsReading>) => void,
): SessionsWatch {
  const {host, docker, container, clock} = options;
  const tables = tableNames(options, psql);
  let isFirst = true;

  async function readOnce(): Promise<Outcome<SessionsReading>> {
    const answer = await psql.ask(sessionsStatement);
    if (!answer.ok && answer.problem.kind === 'no-free-connection') {
      const listed = await runInContainer({host, docker, container}, ['sh', '-c', processesScript], {
        owner: psql.owner(),
      });
      return listed.ok && listed.value.exitCode === 0 ? good(parseProcesses(listed.value.stdout)) : answer;
    }
    if (!answer.ok) return answer;
    let parsed = parseSessions(answer.value, tables.nameOf);
    if (parsed === undefined) return bad('query', `${container} on ${host.name} did not list its sessions within 2 s`);
    // The first list of sessions is delivered without waiting for the names of the locked tables.
    const naming = tables.lookUp();
    if (!isFirst && (await naming)) parsed = parseSessions(answer.value, tables.nameOf) ?? parsed;
    return good(parsed);
  }

  const poller = pollSamples(
    {
      source: `sessions of ${container}@${host.name}`,
      clock,
      read: readOnce,
      restMs: () => periodMs,
      backOff: {firstMs: periodMs, maxMs: periodMs},
    },
    sample => {
      isFirst = false;
      listener(sample);
    },
  );
  return {read: poller.readAgain, close: poller.close};
}

/** A cache of table names, which need a connection to the table's database. Each is queried once. Until that succeeds, the OID is shown. */
function tableNames(options: PostgresOptions, psql: Pick<PostgresWatch, 'owner'>) {
  const names = new Map<string, string>();
  const wanted: {database: string; oid: number}[] = [];
  return {
    nameOf(database: string, oid: number): string {
      const key = `${oid} ${database}`;
      if (!names.has(key) && database !== '') wanted.push({database, oid});
      return names.getOrInsert(key, `oid ${oid}`);
    },
    /** Queries the missing table names. Resolves with true if any were missing. */
    async lookUp(): Promise<boolean> {
      const databases = Map.groupBy(wanted.splice(0), ({database}) => database);
      for (const [database, tables] of databases) {
        // A name with `=` would be read as a connection string.
        const argv = watchingPsql(
          {...options, database: `dbname='${database.replaceAll(/['\\]/g, '\\$&')}'`},
          psql.owner(),
        );
        const stdin = `select json_build_array(oid::bigint, oid::regclass) from pg_class where oid in (${tables.map(({oid}) => oid).join(', ')});\n`;
        const answer = await options.host.run(argv, {deadlineMs: 3000, stdin});
        for (const [oid, name] of jsonRows(answer.ok ? answer.value.stdout.split('\n') : []))
          names.set(`${number(oid)} ${database}`, text(name) ?? '?');
      }
      return databases.size > 0;
    },
  };
}
