# max_slot_wal_keep_size is meant for a standby that is away, but PostgreSQL also ends those that stream. One import could end them all, and every commit
# would then wait. A checkpoint enforces the limit without warning, so a primary keeps it raised to what fits on its disk until it is needed.
# The note is `CONFIGURED,RAISED,RAISED`. Any value that it does not list is a new configured one.

auto_setting() { sed -n "s/^$1 = '\(.*\)'$/\1/p" "$PGDATA/postgresql.auto.conf" 2>/dev/null | tail -n 1; }

has_wrong_slot_limit() {
  written=$(auto_setting max_slot_wal_keep_size) note=$(auto_setting '${SLOT_LIMIT_NOTE}')
  configured=$written
  case ,${note#*,}, in *,"$written",*) configured=${note%%,*} ;; esac
  may_raise=true
  if [ -e "$PGDATA/standby.signal" ] || [ "${PGAF_REPAIRS:-on}" = off ]; then may_raise=false; fi
  [ -n "$written" ] && { $may_raise || [ "$written" != "$configured" ]; } && postgres_is_ready || return 1
  space=$(df -Pk "$PGDATA/pg_wal/" | awk 'NR == 2 {print $3, $4}')
  set -- $space
  # ALTER SYSTEM needs space too.
  [ "${2:-0}" -gt 1024 ] || return 1
  wanted=$(
    ask_own_node -v "configured=$configured" -v "may_raise=$may_raise" -v "used_kb=$1" -v "free_kb=$2" 2>/dev/null <<'SQL'
-- include ./slot-limit.sql
SQL
  ) && [ -n "$wanted" ] && [ "$wanted" != "$written" ]
}

# The note comes first, and has the value in effect too, so that an interruption cannot make a raised value look configured.
# A server that has stopped since the test, as in a switchover, is no failure.
set_slot_limit() {
  note=$configured
  for value in "$written" "$wanted"; do [ "$value" = "$configured" ] || note=$note,$value; done
  ask_own_node -v "note=$note" -v "wanted=$wanted" >/dev/null <<'SQL' || { ! postgres_is_ready; return; }
set ${SLOT_LIMIT_NOTE} = :'note';
alter system set ${SLOT_LIMIT_NOTE} = :'note';
alter system set max_slot_wal_keep_size = :'wanted';
select pg_reload_conf();
SQL
  if [ "$wanted" = "$configured" ]; then
    report "max_slot_wal_keep_size is $configured again"
  else
    report "max_slot_wal_keep_size is $wanted for standbys that stream, and stays $configured for others"
  fi
}
