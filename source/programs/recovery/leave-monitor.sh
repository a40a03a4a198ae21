# `pg_autoctl disable monitor` would unregister the node if the old monitor came back at this moment. That monitor could then let its primary commit alone.
configuration="$HOME/.config/pg_autoctl$PGDATA/pg_autoctl.cfg"
sed -i 's/^monitor *=.*/monitor = PG_AUTOCTL_DISABLED/' "$configuration"
sync "$configuration" "${configuration%/*}"
