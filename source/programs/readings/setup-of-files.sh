sed -n -E 's/^(MemTotal|SwapTotal|HugePages_Total|Hugepagesize): *([0-9]+).*/${SETUP_MARK} \1 \2/p' /proc/meminfo
printf '%s\n' "${SETUP_MARK} data $data" "${SETUP_MARK} user $(id -u)"
stat -f -c '${SETUP_MARK} shm %S %b' /dev/shm
case $(stat -L -c %a .) in *700 | *750) ;; *) bad open data "$data" ;; esac
[ -e recovery.conf ] && bad invalid leftover "$data/recovery.conf"
for link in pg_tblspc/*; do
  [ -L "$link" ] || continue
  echo "${SETUP_MARK} tablespace $(readlink "$link")"
  if ! [ -d "$link/" ]; then bad missing tablespace "$(readlink "$link")"
  elif ! [ -w "$link/" ]; then bad unwritable tablespace "$(readlink "$link")"; fi
done
read -r program _ <postmaster.opts
[ -x "$program" ] || program=$(command -v postgres)
LC_ALL=C "${program%/*}/pg_controldata" -D "$data" | sed -n -E -e 's/^Data page checksum version: */${SETUP_MARK} checksums /p' \
  -e "s/^(Latest checkpoint's TimeLineID|Min recovery ending loc's timeline): */${SETUP_MARK} timeline /p"
LC_ALL=C ls -r pg_wal/ | sed -n -E '/^([0-9A-F]{8})[0-9A-F]{16}$/{s//${SETUP_MARK} wal-timeline \1/p;q;}'
if [ -n "$program" ] && ! words=$("$program" -C port -D "$data" -c lc_messages=C -c log_line_prefix= -c log_destination=stderr -c log_error_verbosity=default -c log_min_messages=warning 2>&1); then
  printf '%s\n' "$words" | sed -n 's/^/${SETUP_MARK} refusal /p'
elif ! { sed -n 8p postmaster.pid | grep -q ready && [ -d "/proc/$(sed -n 1p postmaster.pid)" ]; }; then
  for name in ${REQUIRED_PARAMETERS}; do
    echo "${SETUP_MARK} value $name $("$program" -C "$name" -D "$data")"
  done
  [ -e standby.signal ] && "${program%/*}/pg_controldata" -D "$data" |
    sed -n -E -e 's/xacts/transactions/; s/xact/transaction/' -e 's/^(max_[a-z_]+) setting: */${SETUP_MARK} replayed \1 /p'
  { ls -t log/* | head -n 2; echo startup.log; } | while read -r log; do tail -n 100 "$log"; done |
    sed -n -E 's/.*FATAL:  (directory|could not set permissions on directory) "(.*)"( does not exist|: .*)$/\2/p' | sort -u |
    while read -r folder; do
      if ! [ -d "$folder" ]; then bad missing replay "$folder"; elif ! [ -O "$folder" ]; then bad foreign replay "$folder"; fi
    done
fi
