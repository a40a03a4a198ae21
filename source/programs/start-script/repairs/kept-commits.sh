. ../../recovery/kept-commits.sh

# The arguments are those of pg_rewind or pg_basebackup.
read_source_history() {
  history='' source='' newest=''
  for word; do case $word in *host=*) source="$word replication=true" ;; esac; done
  [ -n "$source" ] && [ -f "$PGDATA/global/pg_control" ] || return 0
  for _ in 1 2 3; do
    newest=$(psql -X -A -t -w -d "$source" -c IDENTIFY_SYSTEM | cut -d '|' -f 2)
    [ "$newest" != 1 ] || return 0
    history=$(psql -X -A -t -w -d "$source" -c "TIMELINE_HISTORY $newest" | sed '1s/^[^|]*|//')
    [ -z "$history" ] || return 0
  done
  newest=''
}

would_lose_commits() { has_own_commits "$PGDATA" "$history" "$newest" && [ ! -e "$folder" ]; }

# From the fork or the last checkpoint, whichever is first, to the last commit. Later files are recycled ones, or have no commit.
needed_wal_files() {
  size=$(control_value "$PGDATA" 'Bytes per WAL segment')
  first=$(printf '%s\n' "$(lsn_number "$fork")" "$(lsn_number "$(control_value "$PGDATA" "Latest checkpoint's REDO location")")" | sort -n | head -n 1)
  last=$(echo "$commits" | sed -n '$s/.* lsn: \([0-9A-F/]*\), prev .*/\1/p')
  last=$(for lsn in $last "$(control_value "$PGDATA" 'Latest checkpoint location')" "$(control_value "$PGDATA" 'Minimum recovery ending location')"; do
    lsn_number "$lsn"
  done | sort -n | tail -n 1)
  for file in "$PGDATA"/pg_wal/????????????????????????; do
    name=${file##*/}
    start=$((0x$(echo "$name" | cut -c 9-16) * 4294967296 + 0x$(echo "$name" | cut -c 17-24) * size))
    if [ $((start + size)) -gt "$first" ] && { [ -z "$commits" ] || [ "$start" -le $((last + size)) ]; }; then echo "$file"; fi
  done
}

# Arguments: kilobytes, and a percentage. Whether the disk is at most that full with them.
has_space_for() { df -Pk "$PGDATA" | awk -v more="$1" -v most="$2" 'NR == 2 {exit ($3 + more) * 100 > ($3 + $4) * most}'; }

# Prints why no commit after the fork has ended its wait for a standby, or nothing.
find_proof() {
  [ "$parts" = "$own $fork" ] && [ -n "$(postgres -D "$PGDATA" -C synchronous_standby_names)" ] &&
    postgres -D "$PGDATA" -C synchronous_commit | grep -qxE 'on|remote_write|remote_apply' || return 0
  ask_about_me -v "timeline=$own" -v "fork=$fork" 2>/dev/null <<'SQL'
-- include ./confirmed-promotions.sql
SQL
}

for_data_files() { find "$PGDATA" -mindepth 1 -maxdepth 1 ! -name pg_wal ! -name pg_replslot ! -name log ! -name postmaster.pid -exec "$@" {} +; }

would_lose_unproven_commits() { would_lose_commits && [ -z "$(find_proof)" ]; }

# The node is no standby during the copy. So with a proof, it copies at most 10 GB.
copy_diverged_data() {
  wal=$(needed_wal_files)
  wal_kb=$(du -ck $wal | sed -n '$s/\s.*//p') data_kb=$(for_data_files du -cskL | sed -n '$s/\s.*//p')
  proof=$(find_proof)
  if [ -n "$proof" ]; then most=75; else most=95; fi
  has_space_for "$wal_kb" "$most" || { echo "the disk is too full to keep the commits after $fork on timeline $own" >&2; return 1; }
  mkdir -p "$partial/data/pg_wal" "$partial/data/pg_replslot" && chmod 700 "$partial/data" && cp $wal "$partial/data/pg_wal" && write_commits "$partial" || return
  find "$PGDATA/pg_wal" -maxdepth 1 -name '*.history' -exec cp -t "$partial/data/pg_wal" {} +
  if [ -n "$proof" ]; then echo "$proof" >"$partial/waited"; fi
  what='its WAL'
  if has_space_for "$data_kb" 75 && { [ -z "$proof" ] || [ "$data_kb" -le 10485760 ]; }; then
    what='a copy of its data'
    for_data_files cp -aL --reflink=auto -t "$partial/data" && write_reader "$partial" || return
  fi
  sync -f "$partial" && mv "$partial" "$folder" && sync "$data.kept"
}

keep_commits() {
  partial=$data.kept/.partial
  rm -rf "$partial"
  if copy_diverged_data; then
    report "this node has commits that the primary lacks: $what is kept in $folder"
  else
    rm -rf "$partial"
    return 1
  fi
}

# Data without a proof stays until a person deletes it.
find_expired_commits() { find "$data.kept" -mindepth 2 -maxdepth 2 -name waited ! -empty -mtime "+$((${KEPT_DAYS} - 1))" 2>/dev/null; }

has_expired_commits() { [ -n "$(find_expired_commits)" ]; }

delete_expired_commits() {
  folder=$(find_expired_commits | sed -n '1s,/waited$,,p')
  rm -rf "$folder/data" "$folder" && report "$folder is deleted after ${KEPT_DAYS} days"
}
