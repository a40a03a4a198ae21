/** Sets `configuration` to pg_autoctl's configuration file. Waits a second if the file is empty, as it is while 2.0 to 2.2 rewrite it. */
export const configurationScript =
  'configuration="$HOME/.config/pg_autoctl$PGDATA/pg_autoctl.cfg"; if [ -f "$configuration" ] && [ ! -s "$configuration" ]; then sleep 1; fi';
