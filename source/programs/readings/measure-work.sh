age_of() { echo $(($(date +%s) - $(stat -L -c %Y "$1" 2>/dev/null || date +%s))); }
written_by() { cat "$1/io" 2>/dev/null | sed -n 's/^wchar: //p' | grep . || echo 0; }

# The position at which the WAL file with this name begins.
start_of() {
  name=$(echo "$1" | grep -oE '[0-9A-F]{24}' || echo 000000000000000000000000)
  echo $((0x$(echo "$name" | cut -c9-16) * 4294967296 + 0x$(echo "$name" | cut -c17-24) * segment))
}

# A recycled file has a later name than the end of the WAL, but an earlier date.
measure_replay() {
  last=$(ls -t "$data/pg_wal" | sed -n '/^[0-9A-F]\{24\}$/{p;q;}')
  segment=$(stat -c %s "$data/pg_wal/$last")
  from=$(start_of "$(LC_ALL=C pg_controldata "$data" | grep 'REDO WAL file')")
  position=$(start_of "$(tr '\0' ' ' <"$worker/cmdline")")
  to=$(($(start_of "$last") + segment))
  worker_is_awake || still=$(age_of "$data/pg_wal/$last")
}

measure_copy() {
  position=$(written_by "$worker")
  seconds=$(age_of "$target/backup_label")
  worker_is_awake || still=$(age_of "$(find "$worker/fd" -lname "$target/*" | head -n 1)")
}

# Prints the words that `parseKeeperLook` reads. The ticks and the context switches of a process grow while it computes, and while its disk answers.
measure_work() {
  fields=$(sed 's/.*) //' "$worker/stat")
  set -- $fields
  [ $# -ge 20 ] || return 0
  effort=$((${12} + ${13}))
  switches=$(sed -n 's/.*_ctxt_switches://p' "$worker/status")
  for each in $switches; do effort=$((effort + each)); done
  seconds=$(($(cut -d. -f1 /proc/uptime) - ${20} / 100))
  still=0 from=0 position=0 to=0
  case $work in
  replay) measure_replay ;;
  copy) measure_copy ;;
  *) for each in $copiers; do position=$((position + $(written_by "$each"))); done ;;
  esac
  echo "${worker##*/} $1 $effort $seconds $still $from $position $to"
}
