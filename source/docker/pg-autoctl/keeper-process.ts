import type {KeeperProcess} from '../../cluster/readings/containers/keeper-process.ts';
import {programText} from '../../programs/program-text.ts';

/** pgaf notes the time of each restart of a service of pg_autoctl in a file. The file's name is this, and then the name of the service. */
export const restartNotes = '/tmp/pgaf-restarts-';

/**
 * Notes the restart of a service, and then runs its arguments: `pg_autoctl do service restart SERVICE`. Up to 2.2, that command fails if it reads the
 * pidfile while pg_autoctl writes the new pid into it. Its exit status is the same as for a restart that never began, so the pid decides.
 */
export const notedRestartScript = [
  `date +%s >>${restartNotes}$5`,
  'getpid="$1 $2 $3 getpid $5"',
  'old=$($getpid 2>/dev/null)',
  '"$@" && exit',
  'status=$?',
  'sleep 1',
  'new=$($getpid 2>/dev/null) && [ -n "$old" ] && [ "$new" != "$old" ] || exit $status',
  'echo "$5 was restarted despite this error, and has pid $new"',
].join('; ');

/**
 * Keeps the health check from restarting the service node-active, which it does only without a file of notes. Then waits until a restart that has just
 * begun is over.
 */
export const holdRestartScript = `
notes=${restartNotes}node-active
[ -e $notes ] || touch $notes || exit 0
for _ in 1 2 3 4 5 6 7 8; do [ $(($(date +%s) - $(stat -c %Y $notes))) -gt 3 ] || sleep 1; done`.trim();

/** pg_autoctl counts the restarts of the last 300 s. A note is older than its restart, because the service has to stop first. */
const countedSeconds = 330;

/**
 * A shell function that finds the running pg_autoctl of the node in `data`, whose configuration is the file `configuration`. It only reads. It sets
 * `reporter` to the pid of the service node-active, `origin` to that of `KeeperProcess`, and `began` to the time at which pg_autoctl started. That time
 * comes from its semaphore: the start time of a process would move when the clock is set.
 */
export const findKeeperFunction = programText('readings/find-keeper.sh', {RESTART_NOTES: restartNotes}).trim();

/** Shell lines that print one line for `parseKeeperProcess`, after `prefix`. They need what `findKeeperFunction` needs. */
export function keeperProcessLines(prefix: string): string {
  return `
${findKeeperFunction}
if find_keeper; then
  newest=$(stat -c %Y "$data"/pg_wal/*.history | sort -n | tail -n 1)
  if [ "\${newest:-0}" -ge "$began" ]; then changed=1; else changed=0; fi
  lately=$(($(date +%s) - ${countedSeconds}))
  [ "$lately" -gt "$began" ] || lately=$began
  echo "${prefix} $origin $changed $(restarts_since postgres "$lately") $(restarts_since node-active "$lately")"
fi`.trim();
}

/** Parses the words that `keeperProcessLines` prints after its prefix. Returns undefined for any other text. */
export function parseKeeperProcess(words: string): KeeperProcess | undefined {
  const [, origin, changed, postgres, nodeActive] = /^(\w+) ([01]) +(\d+) +(\d+)$/.exec(words) ?? [];
  if (origin !== 'created' && origin !== 'started' && origin !== 'restarted') return undefined;
  return {
    origin,
    hasTimelineChanged: changed === '1',
    recentRestarts: {postgres: Number(postgres), 'node-active': Number(nodeActive)},
  };
}
