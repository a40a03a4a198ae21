# Sets `orphans` to the children of process 1 with this program and this argument. The parent is tested first, because a server may have many sessions.
find_orphans() {
  orphans=$(
    grep -hsE "^[0-9]* .$1. . 1 " /proc/[0-9]*/stat | while read -r child _; do
      ! grep -qsxzE "$2" "/proc/$child/cmdline" || echo "$child"
    done
  )
  [ -n "$orphans" ]
}

end_orphans() {
  for each in $orphans; do kill -KILL "$each" || [ ! -d "/proc/$each" ] || return; done
}

# Docker ends only the shell of a health check that takes too long. In a container from before revision 8, that leaves its `pg_autoctl status`.
has_orphan_checks() { find_orphans pg_autoctl status; }
end_orphan_checks() { end_orphans && report 'killed a health check that had hung'; }

# A busy session outlives a postmaster that was killed, and PostgreSQL cannot start until it has ended.
has_orphan_sessions() { find_orphans postgres 'postgres: .*'; }
end_orphan_sessions() { end_orphans && report 'killed a process of PostgreSQL that had outlived its postmaster'; }
