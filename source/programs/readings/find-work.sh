# Each function sets `work` to a phase of the long work during which pg_autoctl is silent, and `worker` to the folder of the process that does it.
# A process that is stopped or a zombie does no work.
has_worker() { [ -n "$worker" ] && grep -qsE '^[0-9]+ \(.*\) [RDS]' "$worker/stat"; }
worker_is_awake() { grep -qsE '^[0-9]+ \(.*\) [RD]' "$worker/stat"; }

find_titled() {
  worker=$(grep -lszE "^postgres: ([^ ]*: )?$1" /proc/[0-9]*/cmdline | sed -n '1s,/cmdline$,,p')
  has_worker
}

# pg_basebackup has a child of the same name, which streams the WAL. The label is the first file of a copy, and the manifest is the last.
find_copy() {
  copiers=$(grep -lsxE 'pg_basebackup|pg_rewind' /proc/[0-9]*/comm | sed 's,/comm$,,')
  for worker in $copiers; do
    parent=$(cut -d' ' -f4 "$worker/stat" 2>/dev/null)
    if ! has_worker || grep -qsx pg_basebackup "/proc/$parent/comm"; then continue; fi
    work=rewind
    grep -qsx pg_basebackup "$worker/comm" || return 0
    target=$(tr '\0' '\n' <"$worker/cmdline" | sed -n '/^--pgdata$/{n;p;}')
    work=checkpoint
    [ ! -e "$target/backup_label" ] || work=copy
    [ ! -e "$target/backup_manifest.tmp" ] || work=sync
    return 0
  done
  return 1
}

# After a crash, the startup process syncs PGDATA before it replays WAL. A checkpoint follows.
find_recovery() {
  if find_titled 'checkpointer performing (end-of-recovery|shutdown)'; then
    work=sync
  elif find_titled 'startup .*[0-9A-F]{24}'; then
    work=replay
  else
    find_titled 'startup *$' && work=sync
  fi
}
