import {literal} from '../../text/quoting.ts';
import {carrySettingsFunction, serverLines} from './servers.ts';

/** Asks the old monitor for the statements that give a new one its password and its formation. */
export function monitorStatementsQuery(formation: string): string {
  return `select format('alter role autoctl_node password %L;', rolpassword) from pg_authid where rolname = 'autoctl_node'
union all
select format('select pgautofailover.create_formation(%L, %L, %L, true, 0);', formationid, kind, dbname)
  from pgautofailover.formation where formationid = ${literal(formation)} and formationid <> 'default'`;
}

export const monitorVolume = '/volume';

/**
 * Creates a monitor without nodes beside the running one, with all of its settings. Standard input has those statements. pg_autoctl creates a monitor only
 * at the path where it will run, so the volume is mounted elsewhere.
 */
export const createMonitorScript = String.raw`${serverLines}
${carrySettingsFunction}
statements=$(cat)
export PGDATA="$HOME/pgaf" LANG=C.UTF-8
new=${monitorVolume}/upgrade/new
env -u PGHOST -u PGDATABASE pg_autoctl create monitor --no-ssl --skip-pg-hba --hostname 127.0.0.1 --pgport 5432 </dev/null >/tmp/create.log 2>&1 ||
  fail "the new monitor cannot be created: $(tail -n 2 /tmp/create.log | tr '\n' ' ')"
start "$PGDATA"
printf '%s\n' "$statements" | psql -Xq -v ON_ERROR_STOP=1 -d pg_auto_failover >/dev/null
stop
mkdir -p "$new/.config"
cp -a "$PGDATA" "$new/pgaf"
carry_settings ${monitorVolume}/pgaf "$new/pgaf"
cp -a ${monitorVolume}/.config/pg_autoctl "$new/.config/"
sed -i "s,^pg_ctl *=.*,pg_ctl = $(command -v pg_ctl)," "$new/.config/pg_autoctl$PGDATA/pg_autoctl.cfg"
start "$new/pgaf"
stop
sync -f "$new"`;
