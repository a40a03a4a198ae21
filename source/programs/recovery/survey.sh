#!/bin/sh
# Prints facts about a surviving node, from its files and its network. Four arguments for each lost server: `monitor` or `node`, its container,
# its configured address and its port.
configuration="$HOME/.config/pg_autoctl$PGDATA/pg_autoctl.cfg"
state_file="$HOME/.local/share/pg_autoctl$PGDATA/pg_autoctl.state"
members="$HOME/${MEMBERS_RECORD}"

[ -f "$state_file" ] && [ ! -f "${state_file%state}init" ] && [ -s "$PGDATA/global/pg_control" ] || exit 0
pg_controldata "$PGDATA" | sed -n 's/^Database system identifier: */system /p'
pg_autoctl show file --state --contents --json 2>/dev/null | sed -n 's/.*"current_role": *"\([a-z_]*\)".*/role \1/p'
sed -n "s/^${NOTE_PARAMETER} = '\(.*\)'$/note \1/p" "$PGDATA/postgresql.auto.conf" | sed "s/''/'/g; s/\\\\\\\\/\\\\/g"
echo "synchronous-commit $(postgres -D "$PGDATA" -C synchronous_commit)"
# With --help, pg_autoctl only looks the command up. Version 2.3 has moved it.
PG_AUTOCTL_DEBUG=1 pg_autoctl do fsm assign --help >/dev/null 2>&1 || echo "cannot-assign $(pg_autoctl version | head -n 1)"

if [ -f "$members" ]; then
  sed 's/^/member /' "$members"
  echo "recorded-at $(stat -c %Y "$members")"
  # This is last_monitor_contact of KeeperStateData, in state.h.
  echo "contact-at $(od -An -tu8 -j48 -N8 "$state_file" | tr -d ' ')"
fi

while [ $# -gt 0 ]; do
  case $1 in
  monitor) address=$(sed -n 's/^monitor *=.*@\[\{0,1\}\([^]/]*\)\]\{0,1\}:[0-9]*\/.*/\1/p' "$configuration") ;;
  *) address=$(awk -F '|' -v "name=$2" '$1 == name {print $2}' "$members" 2>/dev/null) ;;
  esac
  echo "address $2 ${address:=$3}"
  { pg_isready -q -t 3 -h "$address" -p "$4"; [ $? -gt 1 ] || echo "answers $2"; } &
  shift 4
done
wait
