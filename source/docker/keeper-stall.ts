/**
 * A shell function that tells whether pg_autoctl of the server in `data` has stopped working. It only reads. It sets `processes` to their names
 * and states, `idle` to the seconds since the service node-active has written its state, and `stall` to one of these:
 *
 * - `zombie`: PostgreSQL has ended, and pg_autoctl has not noticed. Up to 2.2 it waits for ever for a postmaster that was killed during its start.
 * - `shutdown`: PostgreSQL cannot stop. A session that ends drops its temporary tables, and that commit waits for a standby and ignores signals.
 *   No standby is connected, and a server that stops lets none in.
 * - `copy`: pg_autoctl waits for a program that copies or rewinds the data.
 * - `idle`: node-active sleeps or is stopped, and has not written its state for 15 s. It does so every second, also without a monitor.
 * - nothing: pg_autoctl works, or does not run.
 */
export const findStallFunction = `
has_title() { grep -qszE "^postgres: .*$1" /proc/[0-9]*/cmdline; }
find_stall() {
  stall='' idle=0
  state=\${XDG_DATA_HOME:-\${HOME:-}/.local/share}/pg_autoctl$data/pg_autoctl.state
  first=$(sed -n 1p "$data/postmaster.pid" 2>/dev/null)
  postmaster=$(sed -n 's/^[0-9]* (post[a-z]*) \\(.\\).*/\\1/p' "/proc/\${first:-0}/stat" 2>/dev/null)
  processes=$(cat /proc/[0-9]*/stat 2>/dev/null | cut -d' ' -f2,3)
  [ ! -f "$state" ] || idle=$(($(date +%s) - $(stat -c %Y "$state")))
  case $processes in *'(pg_autoctl)'*) ;; *) return 0 ;; esac
  if echo "$processes" | grep -qE '^\\((pg_basebackup|pg_rewind)\\) [^Z]'; then
    stall=copy
  elif [ "$postmaster" = Z ]; then
    stall=zombie
  elif grep -qs '^stopping' "$data/postmaster.pid" && has_title 'waiting for [0-9A-F]+/' && ! has_title 'walsender pgautofailover_replicator'; then
    stall=shutdown
  elif [ "$idle" -ge 15 ] && ! echo "$processes" | grep -qE '^\\((pg_autoctl\\) D|pg_ctl\\))'; then
    stall=idle
  fi
}`.trim();
