. ./find-work.sh

has_title() { grep -qszE "^postgres: .*$1" /proc/[0-9]*/cmdline; }
# The pid file still says "ready" while PostgreSQL recovers from the crash of one backend.
is_closed() {
  grep -qs '^ready' "$data/postmaster.pid" || return 0
  worker_is_awake || return 1
  pg_isready -q -t 1 -d postgres -p "$(sed -n 4p "$data/postmaster.pid")" -h "$(sed -n 5p "$data/postmaster.pid")"
  [ $? = 1 ]
}
find_stall() {
  stall='' work='' idle=0
  state=${XDG_DATA_HOME:-${HOME:-}/.local/share}/pg_autoctl$data/pg_autoctl.state
  first=$(sed -n 1p "$data/postmaster.pid" 2>/dev/null)
  postmaster=$(sed -n 's/^[0-9]* (post[a-z]*) \(.\).*/\1/p' "/proc/${first:-0}/stat" 2>/dev/null)
  processes=$(cat /proc/[0-9]*/stat 2>/dev/null | cut -d' ' -f2,3)
  [ ! -f "$state" ] || idle=$(($(date +%s) - $(stat -c %Y "$state")))
  case $processes in *'(pg_autoctl)'*) ;; *) return 0 ;; esac
  if find_copy; then
    stall=$work
  elif [ "$postmaster" = Z ]; then
    stall=zombie
  elif find_recovery && is_closed; then
    stall=$work
  elif grep -qs '^stopping' "$data/postmaster.pid" && has_title 'waiting for [0-9A-F]+/' && ! has_title 'walsender pgautofailover_replicator'; then
    stall=shutdown
  elif [ "$idle" -ge 15 ] && ! echo "$processes" | grep -qE '^\((pg_autoctl\) D|pg_ctl\))'; then
    stall=idle
  fi
}
