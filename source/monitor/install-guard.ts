import {literal} from '../text/quoting.ts';
import {guardedVersions, guardRevision, guardScript} from './election-guard.ts';
import {guardRevisionQuery} from './reading-query.ts';

/**
 * The input of `installGuardArgv`. It decides under the lock, so a newer guard stays, and an unknown version of the extension gets none. No node can
 * report while the lock is awaited, hence the timeout.
 */
export const installGuardStatements = String.raw`set local lock_timeout = '2s';
lock table pgautofailover.node;
select extversion in (${guardedVersions.map(literal).join(', ')}) as is_supported, ${guardRevisionQuery} <= ${guardRevision} as is_replaceable
  from pg_catalog.pg_extension where extname = 'pgautofailover' \gset
\if :is_supported
\if :is_replaceable
${guardScript}
\endif
alter table pgautofailover.node enable trigger pgaf_guard;
\endif
`;

/** Runs standard input as one transaction on the monitor, whose port is $1. Between the attempts, the nodes can report. */
export const installGuardScript = [
  'sql=$(cat) left=3',
  'install() { psql -Xq -v ON_ERROR_STOP=1 --single-transaction -f - -p "$1" -d pg_auto_failover; }',
  String.raw`until problem=$(printf '%s\n' "$sql" | install "$1" 2>&1 >/dev/null); do`,
  '  [ "$left" -gt 0 ] || { echo "$problem" >&2; exit 1; }; left=$((left - 1)); sleep 2',
  'done',
].join('\n');

/** The command for the monitor's container. */
export function installGuardArgv(port: number): readonly string[] {
  return ['sh', '-c', installGuardScript, 'election-guard', String(port)];
}
