# After a node has fetched WAL in an election, pg_autoctl deletes standby.signal before the promotion. PostgreSQL then crashes, and restarts as a
# primary on the old timeline. pg_rewind sees no fork, so the old primary would rejoin with changes that no other node has.
lacks_restore_command() {
  grep -qs "^include 'postgresql-auto-failover.conf'" "$PGDATA/postgresql.conf" && ! grep -q '^ *restore_command' "$PGDATA/postgresql.conf"
}

# Right before PostgreSQL deletes that file itself, it asks restore_command for the history of a timeline that does not exist yet. Afterwards it asks only
# for the history of its old timeline, which is in pg_wal unless that is the first.
restore_line="restore_command = 'case %f in 00000001.history) ;; *.history) test -e pg_wal/%f -o -e recovery.signal || touch standby.signal ;; esac; exit 1' # For pgaf's repair standby-signal."

keep_standby_signal() {
  sed -i "/^include 'postgresql-auto-failover.conf'/a $restore_line" "$PGDATA/postgresql.conf" &&
    report 'postgresql.conf now keeps standby.signal until a promotion'
}

# New data has the line before its first start, so that no server waits for a reload.
prepare_standby_signal() { [ "${PGAF_REPAIRS:-on}" = off ] || { sed -i "1i $restore_line" "$1" && sync "$1"; }; }

# A power cut between that deletion and the promotion has the same effect. So has one while pg_autoctl restarts a standby, for which it also deletes the file.
# If the new source does not answer at that moment, pg_autoctl itself starts PostgreSQL without the file.
has_lost_standby_signal() {
  [ ! -e "$PGDATA/standby.signal" ] && [ ! -e "$PGDATA/recovery.signal" ] &&
    kept current_role | grep -qxE 'secondary|catchingup|report_lsn|join_secondary|fast_forward|prepare_promotion' &&
    LC_ALL=C pg_controldata "$PGDATA" | grep -qE '^Database cluster state: *(in archive|shut down in) recovery'
}

put_back_standby_signal() {
  touch "$PGDATA/standby.signal" && sync "$PGDATA/standby.signal" "$PGDATA" &&
    report 'standby.signal is back, so that this standby does not start as a primary'
}
