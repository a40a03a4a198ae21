#!/bin/sh
# Revision ${REVISION}
# The gate of a container of pg_auto_failover, written by `pgaf bootstrap`: waits for its turn, then becomes pg_autoctl.
#   monitor: at once.
#   node:    when the monitor answers and, unless this node was the last primary, when the last primary is up again. A node whose monitor is
#            disabled, because it is being recreated, starts without one.
# After PGAF_PATIENCE seconds it logs that and continues, where that is safe:
#   no monitor, or a new one without nodes:
#               Postgres runs as it was left until a monitor with nodes answers, and under pg_autoctl after that. A standby then serves reads; so does
#               the last primary when it sees a standby, and every commit waits for that one. No node is promoted during that time.
#   no primary: the node starts, and the monitor may promote it; but not while another standby should be there and does not report.
# PGAF_SSL and PGAF_HBA are options of pg_autoctl, several words each.
# Every 10 s the health check runs it with the argument trim-logs, a name that existing containers have stored. It then starts nothing, but deletes old
# logs and runs the automatic repairs. More repairs run when pg_autoctl calls a program of PostgreSQL.
set -u
unset PGPASSFILE PGREQUIREAUTH PGSSLMODE

configuration="$HOME/.config/pg_autoctl$PGDATA/pg_autoctl.cfg"
unfinished="$HOME/.local/share/pg_autoctl$PGDATA/pg_autoctl.init"
state_file="$HOME/.local/share/pg_autoctl$PGDATA/pg_autoctl.state"
made_here="$HOME/pgdata-is-being-made"

# Where a node finds the monitor its own configuration says once there is one: it follows when the monitor moves.
find_monitor() {
  registration=$(sed -n 's/^monitor *= *//p' "$configuration" 2>/dev/null)
  case "$registration" in *@*) PGAF_MONITOR=${registration##*@} ;; esac
}
find_monitor

log_line() { echo "$(date '+%H:%M:%S') gate: $*"; }
say() { log_line "$@"; }

# Seconds of a clock that nobody sets.
seconds() { cut -d. -f1 /proc/uptime; }

# A word of what pg_autoctl keeps of this node.
kept() { pg_autoctl show file --state --contents --json 2>/dev/null | sed -n "s/.*\"$1\": *\"\([a-z_]*\)\".*/\1/p"; }

. ./trim-logs.sh

. ./repairs.sh

. ./fencing.sh

. ./lease.sh

. ./certificate.sh

. ./wrappers.sh

# The result of the health check. `pg_autoctl status` deletes a pidfile that is just being rewritten, and pg_autoctl then ends.
is_ready() { pg_autoctl_has_started && postgres_is_ready && postmaster_runs; }

if [ $# -gt 0 ]; then
  # Docker logs only the output of process 1.
  say() { log_line "$@" >>/proc/1/fd/1; }
  data=$PGDATA
  case $1 in
  trim-logs)
    trim_logs
    repair_in_health_check
    fence_in_health_check
    report_damage
    share_certificate 2>/dev/null
    ;;
  is-ready) is_ready ;;
  before-postgres) repair_before_postgres ;;
  upstream) bound_upstream ;;
  after-status) repair_after_status ;;
  after-promote) wake_after_promotion "$2" ;;
  companion) accompany ;;
  before-overwrite) repair_before_overwrite "$@" ;;
  esac
  exit
fi

trap 'exit 0' TERM INT

# An upgrade works on the data, or exchanges it.
[ ! -e "$HOME/upgrade/hold" ] || say 'ERROR: an upgrade runs now, or was interrupted: pgaf upgrade continues it'
while [ -e "$HOME/upgrade/hold" ]; do
  sleep 1 &
  wait $!
done

finish_certificate 2>/dev/null
if [ "$(ssl active)" = 1 ]; then
  PGAF_SSL=--ssl-self-signed
  if [ -n "$(ssl ca_file)" ]; then
    PGAF_SSL="--ssl-mode $(ssl sslmode) --ssl-ca-file $(ssl ca_file) --server-cert $(ssl cert_file) --server-key $(ssl key_file)"
  fi
fi
if [ "${PGAF_SSL:-}" = --ssl-self-signed ]; then choose_certificates 2>/dev/null; fi

# Passwords are kept in ~/.pgpass, where every connection finds them: never on a command line, in the environment of pg_autoctl, or in a URI that
# would be logged. They come from a file of the host, and in older containers from the environment. A ~/.pgpass that is there is newer:
# `pgaf change-passwords` writes it while the container runs.
keep_passwords() (
  umask 077
  if [ -n "${PGAF_MONITOR_PASSWORD:-}" ]; then
    printf '*:*:*:autoctl_node:%s\n*:*:*:pgautofailover_replicator:%s\n' "$PGAF_MONITOR_PASSWORD" "$PGAF_REPLICATION_PASSWORD" >"$HOME/.pgpass.new"
  else
    cat "${PASSWORD_FILE}" >"$HOME/.pgpass.new"
  fi && mv "$HOME/.pgpass.new" "$HOME/.pgpass"
)
if [ "$PGAF_AUTHENTICATION" != trust ] && [ ! -f "$HOME/.pgpass" ] && ! keep_passwords; then
  say 'the passwords are missing: pgaf bootstrap writes them to the host'
  exit 1
fi
unset PGAF_MONITOR_PASSWORD PGAF_REPLICATION_PASSWORD PGAF_NEXT_MONITOR_PASSWORD PGAF_NEXT_REPLICATION_PASSWORD PGAF_NEXT_APPLICATION_PASSWORD
if [ "$PGAF_ROLE" = node ]; then export PG_AUTOCTL_MONITOR="postgresql://autoctl_node@$PGAF_MONITOR"; fi

# Nothing runs in a container that has just started. What a power cut left of Postgres would name a process that is another one now.
rm -f "$PGDATA/postmaster.pid" "/var/run/postgresql/.s.PGSQL.$PGAF_PORT" "/var/run/postgresql/.s.PGSQL.$PGAF_PORT.lock"

# The lease of a primary, and the notifications of a monitor. They end with the container, so only its process 1 starts them.
[ "${PGAF_REPAIRS:-on}" = off ] || [ $$ != 1 ] || sh "$0" companion </dev/null >/dev/null 2>&1 &

# Asks until a command succeeds; fails after the patience.
wait_for() {
  what=$1
  shift
  began=$(seconds)
  said=
  until "$@"; do
    waited=$(($(seconds) - began))
    [ -n "$said" ] || say "waiting for $what"
    said=yes
    if [ "$waited" -ge "$PGAF_PATIENCE" ]; then
      say "$what: not there after $waited s"
      return 1
    fi
    pause
  done
  [ -z "$said" ] || say "$what: there after $(($(seconds) - began)) s"
}

# A second, during which the monitor shows to other gates that this one waits.
pause() {
  { echo 'select pg_sleep(1)' | ask_monitor >/dev/null || sleep 1; } &
  wait $!
}

psql_on_monitor() {
  PGAPPNAME="gate $PGAF_NAME" PGCONNECT_TIMEOUT=3 psql "$PG_AUTOCTL_MONITOR" -X -A -t -q -v ON_ERROR_STOP=1 -v "me=$PGAF_NAME" -v "formation=$PGAF_FORMATION" "$@"
}

ask_monitor() { psql_on_monitor "$@" 2>/dev/null; }

# A new monitor. The first node to register would become its primary, and that must not be left to chance.
is_without_nodes() {
  [ "$(echo "select count(*) from pgautofailover.node where formationid = :'formation'" | ask_monitor)" = 0 ]
}

# This node runs without a monitor: while that is recreated, or permanently.
is_disabled() { grep -q '^monitor *= *PG_AUTOCTL_DISABLED' "$configuration" 2>/dev/null; }

# Logs why it does not, whenever the reason changes.
monitor_answers() {
  reason=$(echo 'select 1' | psql_on_monitor 2>&1 >/dev/null) && return
  [ "$reason" = "${last_reason:-}" ] || say "the monitor: $(printf %s "$reason" | tr -s '\n\t' ' ')"
  last_reason=$reason
  return 1
}

# A node that was dropped and is started again on purpose, or whose data was deleted to be copied again, registers again.
is_registered() {
  [ "$(echo "select count(*) from pgautofailover.node where formationid = :'formation' and nodename = :'me' and goalstate <> 'dropped'" | ask_monitor)" = 1 ]
}

# Nothing to wait for when this node was the primary, when there is none, or when an election is under way: that one waits for us.
# What it reported before this gate was there may be of the time before a power cut.
primary_serves() {
  : "${asked:=$(echo 'select now()' | ask_monitor)}"
  answer=$(
    ask_monitor -v "asked=$asked" <<'SQL'
select count(*) from pgautofailover.node
 where formationid = :'formation' and goalstate = 'primary' and reportedstate = 'primary' and nodename <> :'me'
   and groupid = coalesce((select groupid from pgautofailover.node where formationid = :'formation' and nodename = :'me'), 0)
   and (health <> 1 or not reportedpgisrunning or reporttime < greatest(:'asked'::timestamptz, now() - interval '5 seconds'))
SQL
  )
  [ "$answer" = 0 ]
}

# Every node of a formation has to register with the same database as the first one.
formation_database() {
  echo "select dbname from pgautofailover.formation f where formationid = :'formation' and exists (select from pgautofailover.node n where n.formationid = f.formationid)" | ask_monitor
}

# Whether the monitor hears of another standby that takes part in the quorum, or of its gate; there may be none to hear of.
another_standby_is_there() {
  answer=$(
    ask_monitor <<'SQL'
select count(*) = 0 or bool_or(reporttime > now() - interval '5 seconds'
    or exists (select from pg_stat_activity where application_name = 'gate ' || nodename))
  from pgautofailover.node
 where formationid = :'formation' and nodename <> :'me' and replicationquorum and goalstate not in ('primary', 'dropped')
   and groupid = (select groupid from pgautofailover.node where formationid = :'formation' and nodename = :'me')
SQL
  )
  [ "$answer" = t ]
}

timeline() { pg_controldata "$PGDATA" 2>/dev/null | sed -n "s/^Latest checkpoint's TimeLineID: *//p"; }

# Whether none of the other nodes, which pg_hba.conf lists, is a primary, and one is a standby whose timeline is not newer than this node's.
a_standby_and_no_primary() {
  seen=1
  own=$(timeline)
  database=$(sed -n 's/^dbname *= *//p' "$configuration")
  for host in $(sed -n 's/^host[a-z]* *replication *"\{0,1\}pgautofailover_replicator"\{0,1\} *\([^ /]*\).*/\1/p' "$PGDATA/pg_hba.conf" | sort -u); do
    [ "$host" != "$PGAF_HOSTNAME" ] || continue
    case $(PGCONNECT_TIMEOUT=3 psql "$(node_login "$host" "$PGAF_PORT" "$database")" -X -A -t -q -F ' ' \
      -c "select pg_is_in_recovery(), timeline_id <= $own from pg_control_checkpoint()" 2>/dev/null) in
    't t') seen=0 ;;
    t* | f*) return 1 ;;
    esac
  done
  return $seen
}

# During a change of state, or as the only node that would acknowledge commits, it does not start.
may_run_alone() {
  role=$(kept current_role)
  [ "$role" = "$(kept assigned_role)" ] || return 1
  case $role in
  secondary) [ -f "$PGDATA/standby.signal" ] ;;
  primary) [ ! -f "$PGDATA/standby.signal" ] && [ -n "$(postgres -D "$PGDATA" -C synchronous_standby_names 2>/dev/null)" ] && a_standby_and_no_primary ;;
  *) return 1 ;;
  esac
}

# Its creation was completed, so it starts again as what it was.
is_made() { [ -f "$configuration" ] && [ ! -f "$unfinished" ]; }

pg_autoctl_can_go_on() { is_disabled || { monitor_answers && { ! is_made || ! is_without_nodes; }; }; }

start_postgres() {
  postgres -D "$PGDATA" -p "$PGAF_PORT" "$@" >>"$PGDATA/startup.log" 2>&1 &
  postgres=$!
  trap 'stop_postgres; exit 0' TERM INT
}

stop_postgres() {
  kill -INT $postgres 2>/dev/null
  wait $postgres
  trap 'exit 0' TERM INT
}

# Postgres as it was left, until a monitor with nodes answers, or this node has to run without one.
run_alone() {
  say "Postgres runs without pg_autoctl until the monitor answers; this node was $role"
  upstream=$(bound_upstream)
  start_postgres -h '*' ${upstream:+-c "primary_conninfo=$upstream"}
  until pg_autoctl_can_go_on; do
    kill -0 $postgres 2>/dev/null || exit 1
    pause
  done
  say 'Postgres stops, and starts again under pg_autoctl'
  stop_postgres
}

do_without_the_monitor() {
  until pg_autoctl_can_go_on; do
    if is_made && may_run_alone; then run_alone; else pause; fi
  done
  is_disabled || say 'the monitor: there'
}

# The wrappers keep these variables from PostgreSQL, which verifies its source.
become_keeper() {
  record_members || withhold_password '' 2>/dev/null
  if [ "$pg_ctl" != "$real_pg_ctl" ]; then guard_keeper_logins; fi
  exec pg_autoctl "$@"
}

go_on_without_a_monitor() {
  say 'no monitor for now: continuing as before'
  become_keeper run
}

start_without_the_primary() {
  said=
  until another_standby_is_there; do
    if primary_serves; then
      say 'the primary: there'
      return
    fi
    [ -n "$said" ] || say 'no other standby reports either: a single one may lack acknowledged commits'
    said=yes
    pause
  done
  say 'starting without it'
}

# The monitor's pg_autoctl writes its address into URIs as it is, where an IPv6 address needs brackets; and it cannot be created with these.
run_monitor() {
  case $PGAF_HOSTNAME in *:*) pg_autoctl config set pg_autoctl.hostname "[$PGAF_HOSTNAME]" >/dev/null ;; esac
  exec pg_autoctl run
}

# Creating a monitor ends with the rule that lets the nodes in. Before that nobody has written anything there, and one whose creation was interrupted
# is created from the start: a second creation does not add that rule.
if [ "$PGAF_ROLE" = monitor ]; then
  if grep -q autoctl_node "$PGDATA/pg_hba.conf" 2>/dev/null; then rm -f "$made_here"; fi
  if [ -f "$made_here" ]; then rm -rf "$PGDATA" "$configuration"; fi
  if [ -f "$configuration" ]; then run_monitor; fi
  if [ -z "$(ls -A "$PGDATA" 2>/dev/null)" ]; then : >"$made_here"; fi
  case $PGAF_HOSTNAME in
  *:*) pg_autoctl create monitor $PGAF_SSL $PGAF_HBA --hostname "$PGAF_HOSTNAME" --pgport "$PGAF_PORT" && run_monitor ;;
  *) exec pg_autoctl create monitor $PGAF_SSL $PGAF_HBA --hostname "$PGAF_HOSTNAME" --pgport "$PGAF_PORT" --run ;;
  esac
  exit 1
fi

choose_pg_ctl
if is_disabled; then go_on_without_a_monitor; fi
wait_while_fenced
wait_for 'the monitor' monitor_answers || do_without_the_monitor
if is_made && is_without_nodes; then
  say 'this monitor is new and has no nodes: pgaf rebuild-monitor registers them'
  do_without_the_monitor
fi
if is_disabled; then go_on_without_a_monitor; fi
if is_made && { ! monitor_answers || is_registered; }; then
  repair_before_start
  wait_for 'the primary' primary_serves || start_without_the_primary
  become_keeper run
fi
# pg_autoctl cannot give initdb an option, but it accepts a PGDATA that is there. The other nodes copy the checksums from the first one.
if [ ! -e "$PGDATA" ] && [ ! -f "$configuration" ] && is_without_nodes; then
  rm -rf "$PGDATA.initdb"
  initdb --data-checksums --auth=trust --pgdata "$PGDATA.initdb" >/dev/null && prepare_standby_signal "$PGDATA.initdb/postgresql.conf" &&
    is_without_nodes && mv "$PGDATA.initdb" "$PGDATA" && sync "$PGDATA/.."
  rm -rf "$PGDATA.initdb"
fi
if [ -f "$unfinished" ] && [ "$(kept current_role)" = init ]; then
  # The initdb of pg_autoctl was interrupted: there was no PGDATA before, as it has noted, and no client has used it yet.
  if pg_autoctl show file --init --contents | grep -q 'does not exist'; then rm -rf "$PGDATA"; fi
  # pg_autoctl keeps the address of its first try, which may be why that failed.
  if grep -q '^hostname *=' "$configuration" && ! grep -qxF "hostname = $PGAF_HOSTNAME" "$configuration"; then
    ask_monitor -v "address=$PGAF_HOSTNAME" >/dev/null <<'SQL' && sed -i "s/^hostname *=.*/hostname = $PGAF_HOSTNAME/" "$configuration"
select pgautofailover.update_node_metadata(nodeid, nodename, :'address', nodeport) from pgautofailover.node where formationid = :'formation' and nodename = :'me'
SQL
  fi
fi
database=$(formation_database)
become_keeper create postgres $PGAF_SSL $PGAF_HBA --hostname "$PGAF_HOSTNAME" --pgport "$PGAF_PORT" --pgctl "$pg_ctl" \
  --name "$PGAF_NAME" --formation "$PGAF_FORMATION" --dbname "${database:-${PGAF_DATABASE:-postgres}}" \
  --candidate-priority "$PGAF_PRIORITY" --replication-quorum "$PGAF_QUORUM" --run
