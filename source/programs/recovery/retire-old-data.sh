# Arguments: PGDATA, the data that it has replaced, and a timeline that two nodes have written, if any. Deletes that data, unless it has commits that the new copy lacks.
. ./kept-commits.sh

data=$1 old=$2 twice_written=${3:-}
[ -e "$old" ] || exit 0
PATH=$PATH:/usr/lib/postgresql/$(cat "$data/PG_VERSION")/bin:/usr/pgsql-$(cat "$data/PG_VERSION")/bin
history_file=$(printf '%s\n' "$data"/pg_wal/*.history | tail -n 1)
history='' newest=1
if [ -e "$history_file" ]; then history=$(cat "$history_file") newest=$((0x$(basename "$history_file" .history))); fi
if [ "$(control_value "$old" 'Database system identifier')" = "$(control_value "$data" 'Database system identifier')" ] &&
  has_own_commits "$old" "$history" "$newest" "$twice_written"; then
  rm -rf "$folder" && mkdir -p "$folder" && write_commits "$folder" && write_reader "$folder" && mv "$old" "$folder/data" || exit
  echo "the old data has commits that the primary lacks, and is kept in $folder"
else
  rm -rf -- "$old"
fi
