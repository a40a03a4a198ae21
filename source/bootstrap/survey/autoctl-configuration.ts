/** A line of a script in a container: where pg_autoctl keeps its configuration. It is empty for a moment while pg_autoctl rewrites it (2.0 to 2.2). */
export const configurationScript =
  'configuration="$HOME/.config/pg_autoctl$PGDATA/pg_autoctl.cfg"; if [ -f "$configuration" ] && [ ! -s "$configuration" ]; then sleep 1; fi';
