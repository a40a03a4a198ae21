import {restartingVersions} from '../../cluster/readings/keeper-process.ts';
import {findKeeperFunction, restartNotes} from '../../docker/keeper-process.ts';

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

# pg_autoctl ends when its service node-active starts without an answer of the monitor, as during an election.
is_at_rest() {
  answer=$(
    PGCONNECT_TIMEOUT=2 psql "postgresql://autoctl_node@$PGAF_MONITOR" -X -A -t -q -v "me=$PGAF_NAME" -v "formation=$PGAF_FORMATION" 2>/dev/null <<'SQL'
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

keep_up() {
  trim_logs
  [ "\${PGAF_ROLE:-}" = node ] && [ -f "$configuration" ] && [ ! -f "$unfinished" ] || return 0
  data=$PGDATA
  override_recovery_target
  forget_timeline
}`.trim();
