# Reads every table and B-tree index of a copy with pg_amcheck. The argument is the log of its server, with the SQLSTATE at the start of each line.
# Prints `damaged REASON`, `unread REASON` or nothing. An error that proves no damage, such as a library that is not preloaded, leaves data unread.
read_data() {
  command -v pg_amcheck >/dev/null || { echo 'unread the image has no pg_amcheck'; return; }
  PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c session_replication_role=replica -c role=none' \
    nice pg_amcheck --all --install-missing --no-password >/tmp/amcheck.log 2>&1 && return
  if grep -q -E '^heap table .*, block [0-9]' /tmp/amcheck.log || grep -q -E '^(XX00[12] ERROR:|58P01 ERROR: +could not open file "(base|global)/)' "$1"; then
    verdict=damaged
  else
    verdict=unread
  fi
  echo "$verdict $(grep -v '^WARNING' /tmp/amcheck.log | head -n 2 | tr -s '\n ' ' ')"
}
