import {restartingVersions} from '../../cluster/readings/keeper-process.ts';
import {findKeeperFunction, restartNotes} from '../../docker/keeper-process.ts';
import {findStallFunction} from '../../docker/keeper-stall.ts';
import {repairElectionsFunction} from './election-script.ts';
import {rewindFunctions} from './rewind-script.ts';

/**
 * The part of gate.sh that the health check of each container runs every 10 s. It lets a cluster stay able to fail over with no pgaf running. It
 * needs the gate's variables `configuration`, `unfinished` and `PGAF_MONITOR`.
 */
export const upkeepFunction = `
# PostgreSQL deletes none of its log files. The newest always stays, the others for 30 days and up to 500 MB. Files with other names are not touched.
trim_logs() (
  cd "$PGDATA/log" 2>/dev/null || exit 0
  stat -c '%Y %s %n' postgresql-????-??-??_??????.log 2>/dev/null | sort -rn |
    awk -v oldest=$(($(date +%s) - 30 * 86400)) '{sum += $2} NR > 1 && ($1 < oldest || sum > 500e6) {print $3}' | xargs rm -f
)

# After a node has fetched WAL in an election, pg_autoctl writes that position as a recovery target whenever the node becomes a standby again. Its
# replay then pauses for good. pg_autoctl needs no target, so two later lines override it. PostgreSQL refuses to start with only one of them.
override_recovery_target() {
  grep -q '# Written by pgaf: ' "$PGDATA/postgresql.conf" ||
    sed -i "/^include 'postgresql-auto-failover.conf'/a\\\\
recovery_target = '' # Written by pgaf: pg_autoctl repeats old recovery targets.\\\\
recovery_target_lsn = '' # Keep or delete both lines." "$PGDATA/postgresql.conf"
}

${findKeeperFunction}

# Without the timeout, psql would stay behind if the monitor is lost during the query.
ask_about_me() {
  PGCONNECT_TIMEOUT=2 timeout 10 psql "postgresql://autoctl_node@$PGAF_MONITOR" -X -A -t -q -v "me=$PGAF_NAME" -v "formation=$PGAF_FORMATION" 2>/dev/null
}

# pg_autoctl ends when its service node-active starts without an answer of the monitor, as during an election.
is_at_rest() {
  answer=$(
    ask_about_me <<'SQL'
select bool_or(nodename = :'me' and goalstate in ('primary', 'wait_primary', 'secondary')) and bool_or(goalstate in ('primary', 'wait_primary'))
  from pgautofailover.node
 where formationid = :'formation' and reportedstate = goalstate and reportedpgisrunning and reporttime > now() - interval '3 seconds'
SQL
  )
  [ "$answer" = t ] && [ "$(sed -n 8p "$PGDATA/postmaster.pid" | tr -d ' ')" = ready ]
}

# In other versions, the same signal puts the node into maintenance, or does what nobody has tried.
restarts_on_signal() {
  case $(pg_autoctl version 2>/dev/null | sed -n 's/^pg_autoctl extension version //p') in
  ${restartingVersions['node-active'].join(' | ')}) ;;
  *) return 1 ;;
  esac
}

# A pg_autoctl that starts before PostgreSQL remembers the timeline, and reports it whenever PostgreSQL is down. After a failover that timeline is old,
# and the next election can get stuck. One restart of the service node-active beside the running PostgreSQL makes it forget the timeline for good.
forget_timeline() {
  [ ! -e ${restartNotes}node-active ] && find_keeper && [ "$origin" = started ] && restarts_on_signal && is_at_rest || return 0
  date +%s >>${restartNotes}node-active && kill "$reporter" &&
    say 'pg_autoctl restarts its service node-active once, so that it reports no old timeline; PostgreSQL keeps running' >/proc/1/fd/1
}

${findStallFunction}

# Two kinds of orphans become children of process 1. Docker ends only the shell of a health check that takes too long, and leaves its
# \`pg_autoctl status\`. A busy session outlives a postmaster that was killed, and PostgreSQL cannot start until it has ended.
end_orphans() {
  grep -qx pg_autoctl /proc/1/comm || return 0
  grep -lsxzE 'status|postgres: .*' /proc/[0-9]*/cmdline | cut -d/ -f3 | while read -r each; do
    if grep -qsE '^[0-9]* .(pg_autoctl|postgres). . 1 ' "/proc/$each/stat"; then kill -KILL "$each"; fi
  done
}

# A standby in another state may be on its way to become the primary.
only_follows() {
  [ -f "$PGDATA/standby.signal" ] && [ "$(sed -n 8p "$PGDATA/postmaster.pid" | tr -d ' ')" = ready ] &&
    timeout -s KILL 2 pg_autoctl show file --state --contents --json 2>/dev/null | grep -qE '"current_role": *"(secondary|catchingup)"'
}

# A running PostgreSQL counts only if it is a plain standby, or cannot stop. On a full disk pg_autoctl cannot write its state, and a restart would not help.
is_hung() {
  read -r program </proc/1/comm && [ "$program" = pg_autoctl ] && find_stall || return 1
  case $stall in zombie | shutdown) return 0 ;; esac
  [ "$stall" = idle ] && [ "$PGAF_ROLE" = node ] && [ ! -f "$unfinished" ] || return 1
  ! echo "$processes" | grep -q '^(post[a-z]*) [^Z]' || only_follows || return 1
  head -c 8192 /dev/zero 2>/dev/null >"$state.pgaf"
  set -- $?
  rm -f "$state.pgaf"
  return "$1"
}

# Docker restarts no container for being unhealthy. So a container whose pg_autoctl hangs in one check after another ends, and Docker starts it again.
end_if_hung() {
  is_hung || {
    rm -f /tmp/pgaf-hangs
    return 0
  }
  echo >>/tmp/pgaf-hangs
  case $stall in idle) checks=5 ;; *) checks=2 ;; esac
  [ "$(wc -l </tmp/pgaf-hangs)" -ge $checks ] || return 0
  say "pg_autoctl hangs ($stall), and this server accepts no writes: the container ends, and Docker starts it again" >/proc/1/fd/1
  kill -CONT 1
  kill -TERM 1
  # Process 1 must have seen the signal first, or it would start its services again.
  sleep 1
  kill -KILL -1
}

${rewindFunctions}

${repairElectionsFunction}

keep_up() {
  data=$PGDATA
  trim_logs
  [ -n "\${PGAF_ROLE:-}" ] && [ -f "$configuration" ] || return 0
  end_orphans
  end_if_hung
  [ "$PGAF_ROLE" != monitor ] || repair_elections
  [ "$PGAF_ROLE" = node ] && [ ! -f "$unfinished" ] || return 0
  override_recovery_target
  end_for_rewind
  forget_timeline
}`.trim();
