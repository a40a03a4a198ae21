# Keeps data with commits that the primary does not have, before a rewind or a new copy replaces it. Each `$data.kept/timeline-N-LSN` has:
#   commits  one line of pg_waldump for each such commit, up to a limit, and always the last; empty if that WAL is no longer there
#   data     a PGDATA, or only its pg_wal
#   read.sh  runs psql or pg_dump on that data; absent if there is only WAL
#   waited   the proof that none of these commits has ended its wait for a standby; an empty file, as pgaf 0.5 writes it, proves nothing

control_value() { LC_ALL=C pg_controldata "$1" | sed -n "s/^$2: *//p"; }

lsn_number() { echo $((0x${1%/*} * 4294967296 + 0x${1#*/})); }

# Prints `TIMELINE LSN` for each part of the WAL that the primary does not have. The input is the primary's history, `=`, and the history of timeline `own`.
own_wal_parts() {
  awk -v own="$1" -v newest="$2" -v forked="$3" '
    $1 == "=" {is_own = 1; next}
    $1 !~ /^[0-9]+$/ {next}
    {$1 = $1}
    !is_own {primary_end[$1] = $2; primary_line[$1] = $0; next}
    {timeline[++count] = $1; end[count] = $2; line[count] = $0}
    END {
      timeline[++count] = own
      for (each = 1; each <= count; each++) {
        number = timeline[each]
        if (has_left || number == forked || !(number in primary_end) && number != newest) {
          print number, (each > 1 ? end[each - 1] : "0/0")
          has_left = 1
        } else if (line[each] != primary_line[number]) {
          if (number != newest && end[each] != primary_end[number]) print number, primary_end[number]
          has_left = 1
        }
      }
    }'
}

# Whether the server in a PGDATA was a primary when it stopped. A base backup that has never started says the same.
was_primary() { [ ! -e "$1/backup_label" ] && control_value "$1" 'Database cluster state' | grep -qxE 'in production|shut down|shutting down|in crash recovery'; }

# Arguments: a PGDATA that is not in use, the text of the primary's timeline history, the primary's timeline, and a timeline that two nodes are known to have
# written, if any. Sets `parts`, `fork`, `commits` and `folder` if there is something to keep.
has_own_commits() {
  own=$({ control_value "$1" "Latest checkpoint's TimeLineID" && control_value "$1" "Min recovery ending loc's timeline"; } | sort -n | tail -n 1)
  [ -n "$own" ] && [ -n "$3" ] || return 1
  forked=${4:-}
  # Two promotions at the same LSN write the same history.
  if [ -z "$forked" ] && [ "$own" = "$3" ] && was_primary "$1"; then forked=$own; fi
  own_history=$(cat "$1/pg_wal/$(printf %08X "$own").history" 2>/dev/null)
  parts=$(printf '%s\n=\n%s\n' "$2" "$own_history" | own_wal_parts "$own" "$3" "$forked")
  [ -n "$parts" ] || return 1
  fork=$(echo "$parts" | sed -n '1s/.* //p')
  folder=$data.kept/timeline-$own-${fork%/*}-${fork#*/}
  commits=$(echo "$parts" | while read -r timeline start; do
    LC_ALL=C pg_waldump --path "$1/pg_wal" --timeline "$timeline" --start "$start" --rmgr Transaction 2>/dev/null
  done | awk '/desc: COMMIT/ {last = substr($0, 1, 300); if (++count < ${LISTED_COMMITS}) print last} END {if (count >= ${LISTED_COMMITS}) print last}')
  [ -z "$commits" ] || return 0
  # A checkpoint after the fork may have removed the first WAL file.
  [ "$(lsn_number "$(control_value "$1" 'Latest checkpoint location')")" -gt "$(lsn_number "$fork")" ] &&
    ! pg_waldump --path "$1/pg_wal" --timeline "${parts%% *}" --start "$fork" --limit 1 >/dev/null 2>&1
}

write_reader() {
  cat >"$1/read.sh" <<'READER'
. ./read-kept.sh
READER
}

write_commits() { printf %s "${commits:+$commits
}" >"$1/commits"; }
