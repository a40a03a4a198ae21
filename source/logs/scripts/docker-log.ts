/** The line that the log script prints to standard error where lines are missing from Docker's log. */
export const damageMark = 'pgaf: the log is damaged here';

/** The script counts at most `mostCounted` lines, and looks for at most `longestTail` lines after a damaged place. */
const mostCounted = 20_000;
const longestTail = 1_000_000;

/**
 * Runs `docker logs --timestamps`, also on a log that a power cut has damaged. The arguments are the container, the number of lines or `all`, the
 * value of `--since` or nothing, `--follow` or nothing, and the docker command.
 *
 * A power cut leaves zero bytes in Docker's file, and Docker appends behind them. A read that meets them ends there or skips hundreds of lines, in
 * most versions with status 0 and without a word. Only a `--tail` that begins behind them gives the newer lines. So the log is damaged if a shorter
 * tail has more lines since the container's start than the wanted one. Then the script prints what is before the damage, the mark, and the longest
 * tail that works. It prints no mark if the damage is older than `--since`. Docker notes the start a moment after the first lines, so the script
 * counts from the whole second.
 *
 * A read that skips lines may still give many. So the script first finds the longest tail of which every line arrives, and then adds earlier lines.
 */
export const dockerLogScript = `
container=$1 tail=$2 since=$3 follow=$4
shift 4
lines() { "$@" "$container" 2>&1 | head -n ${mostCounted} | grep -c '^[0-9]'; }
fresh() { count=$1; shift; lines "$@" logs --timestamps --tail "$count" --since "$started"; }
enough() { count=$1; shift; test -n "$since" && test "$(lines "$@" logs --timestamps --tail "$count" --until "$since")" -gt 0; }
started=$("$@" inspect --format '{{json .State.StartedAt}}' "$container" 2>/dev/null | sed 's/"//g; s/[.][0-9]*//')
most=$tail
test "$tail" != all || most=${longestTail}
if test -n "$started" && seen=$(fresh "$tail" "$@"; :) && test "$seen" -lt "$most" && test "$seen" -lt ${mostCounted} &&
  good=$((seen + 1)) && best=$(fresh "$good" "$@"; :) && test "$best" -gt "$seen" && test "$(fresh "$tail" "$@")" -lt "$best"; then
  for wanted in every earlier; do
    bad=$most
    while test $((bad - good)) -gt $((1 + good / 1000)) && ! enough $(((good + 1) / 2)) "$@"; do
      next=$(((good + bad) / 2))
      test "$next" -le $((good * 8)) || next=$((good * 8))
      seen=$(fresh "$next" "$@") least=$best
      test $wanted = earlier || least=$next
      if test "$seen" -ge "$least"; then good=$next best=$seen; else bad=$next; fi
    done
  done
  if ! enough "$good" "$@"; then
    "$@" logs --timestamps --tail "$tail" \${since:+--since "$since"} --until "$started" "$container"
    echo '${damageMark}' >&2
  fi
  tail=$good
fi
exec "$@" logs --timestamps $follow --tail "$tail" \${since:+--since "$since"} "$container"`.trim();

type WantedLines = {tail?: number | 'all'; since?: string | undefined; follow: boolean};

/** The command line that prints the log of a container with its times. */
export function dockerLogArgv(
  docker: readonly string[],
  container: string,
  {tail = 'all', since = '', follow}: WantedLines,
): readonly string[] {
  return ['sh', '-c', dockerLogScript, 'logs', container, String(tail), since, follow ? '--follow' : '', ...docker];
}
