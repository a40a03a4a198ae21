import type {ContainerChecks} from '../../cluster/readings/containers/container-checks.ts';
import {startScriptPath} from '../../cluster/readings/containers/start-script-revision.ts';

/** The file beside PGDATA in which the start script records its repairs: `SECONDS CODE acted` or `SECONDS CODE failed`. */
export const repairRecordName = '.pgaf-repairs';

/** The directory in the home of a node through which pg_autoctl runs the programs of PostgreSQL. */
export const wrapperFolderName = '.pgaf-postgres';

/**
 * Prints `awaits replay` if the running pg_autoctl calls the wrapper that holds an election up until its WAL is replayed. That hangs on a call of
 * `pg_ctl status`, which builds after the release 2.2 lack although they have its extension. Line 3 of the pidfile has the version of the program,
 * to which a package may add its revision.
 */
export const awaitsReplayLine = `[ "\${PGAF_REPAIRS:-}" != off ] && grep -qsz '^PGAF_START_SCRIPT=' /proc/1/environ &&
  sed -n 3p "/tmp/pg_autoctl$data/pg_autoctl.pid" | grep -qxE '2\\.[012](-[0-9][^-]*)?' &&
  grep -qs '^pg_ctl = .*/${wrapperFolderName}/pg_ctl$' "$HOME/.config/pg_autoctl$data/pg_autoctl.cfg" && echo 'awaits replay'`;

/** Prints the revision of the script that the container really has. Until its next start, it does not see a file that was replaced on the host. */
export const startScriptRevisionLine = `[ ! -r ${startScriptPath} ] || echo "gate 0$(sed -n '2s/^# Revision //p' ${startScriptPath})"`;

export function parseStartScriptRevision(output: string): {gateRevision?: number} {
  const revision = /^gate (\d+)$/m.exec(output)?.[1];
  return revision === undefined ? {} : {gateRevision: Number(revision)};
}

/** Prints whether the repairs are off, and the last repairs of the server in `data`, each after the present time of the same clock. */
export const repairsLine = `[ "\${PGAF_REPAIRS:-}" != off ] || echo 'repairs off'
[ ! -r "$data/../${repairRecordName}" ] || tail -n 10 "$data/../${repairRecordName}" | sed -n "s/^/repair $(date +%s) /p"`;

/** An older repair is only in the timeline. So a watch that starts does not report the repairs of last week. */
const recentSeconds = 900;

export function parseRepairs(output: string): Pick<ContainerChecks, 'repairs' | 'repairsAreOff'> {
  const repairs = [...output.matchAll(/^repair (\d+) (\d+) ([a-z-]{1,40}) (acted|failed)$/gm)].flatMap(
    ([, now, at, code = '', result]) => {
      const ageSeconds = Number(now) - Number(at);
      return ageSeconds < recentSeconds
        ? [{at: Number(at) * 1000, ageSeconds, code, hasFailed: result === 'failed'}]
        : [];
    },
  );
  return {...(repairs.length > 0 && {repairs}), ...(/^repairs off$/m.test(output) && {repairsAreOff: true})};
}
