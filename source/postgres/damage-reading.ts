import type {DamageReading} from '../cluster/readings/postgres/server-readings.ts';
import {dataScript} from '../docker/data/data-directory.ts';
import {programText} from '../programs/program-text.ts';
import {number, record, text} from '../text/json.ts';
import {unescaped} from './clients/parse-log.ts';

/** Older minor versions of PostgreSQL do not count a single wrong checksum in a base backup, a rewind resets that count, and a restart begins a new log. So actions note damage in this file beside PGDATA. */
const suffix = '.damage';

const ago = (time: string) => `extract(epoch from now() - ${time})`;

export const damageQuery = `
select jsonb_build_object('reset', ${ago('reset')},
  'failures', (select jsonb_build_object('count', sum(checksum_failures) over (), 'database', datname, 'ago', ${ago('checksum_last_failure')})
    from pg_stat_database where checksum_failures > 0 order by checksum_last_failure desc limit 1),
  'noted', (select jsonb_build_object('reason', encode(pg_read_binary_file(file, 0, 300, true), 'escape'), 'ago', ${ago('modification')})
    from concat(current_setting('data_directory'), '${suffix}') file, pg_stat_file(file, true)
   where modification > (pg_stat_file('PG_VERSION', true)).change))
  from (select max(stats_reset) as reset from pg_stat_database) r`;

/** Whether the statistics or the note show damage, as `damageOf` judges them. */
export const isDamagedQuery = `select damage -> 'failures' <> 'null' or (damage #>> '{noted,ago}')::float + 1 < coalesce((damage ->> 'reset')::float, 'infinity')
  from (${damageQuery}) reading (damage)`;

/** Parses the answer to `damageQuery`. */
export function parseDamage(answer: unknown): DamageReading | undefined {
  const row = record(answer);
  const [failures, noted, resetAgoSeconds] = [record(row.failures), record(row.noted), number(row.reset)];
  const [count, database, reason] = [number(failures.count), text(failures.database), text(noted.reason)];
  if (count === undefined && reason === undefined && resetAgoSeconds === undefined) return undefined;
  return {
    ...(count !== undefined && {
      checksumFailures: {count, agoSeconds: number(failures.ago) ?? 0, ...(database !== undefined && {database})},
    }),
    ...(reason !== undefined && {noted: {reason: unescaped(reason).trim(), agoSeconds: number(noted.ago) ?? 0}}),
    ...(resetAgoSeconds !== undefined && {resetAgoSeconds}),
  };
}

/** Notes its argument as the reason why the files of this node count as damaged. A failure must not stop the repair. */
export const noteDamageScript = `${dataScript}\nprintf '%s\\n' "$1" >"\${data%/}${suffix}" || true`;

/** Reads a server as pg_autoctl's clone does, at the same rate, and notes a wrong checksum. */
export const baseBackupProbeScript = `${dataScript}\n${programText('readings/try-base-backup.sh', {SUFFIX: suffix})}`;
