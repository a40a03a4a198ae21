#!/bin/sh
# Waits until a detached standby has replayed all WAL that it has, and prints `end-of-wal TIMELINE LSN`.
. ../readings/find-work.sh

ask() { psql -X -A -t -q -p "$PGAF_PORT" -d "$1" -c "$2"; }

question="select pg_last_wal_replay_lsn() from pg_stat_activity
  where backend_type = 'startup' and wait_event = 'RecoveryRetrieveRetryInterval' and current_setting('primary_conninfo') = ''"
idle=0
until lsn=$(ask postgres "$question" 2>/dev/null) && [ -n "$lsn" ]; do
  work=none
  if find_recovery && worker_is_awake; then idle=0; else idle=$((idle + 1)); fi
  [ "$idle" -lt 1000 ] || { echo "PostgreSQL has not reached the end of its WAL, and has made no progress for five minutes; phase of recovery: $work" >&2; exit 1; }
  sleep 0.3
done

# The control file learns of a new timeline only at a restartpoint.
echo "end-of-wal $(ask replication=true IDENTIFY_SYSTEM | cut -d '|' -f 2) $lsn"
