import type {Check} from '../actions/action.ts';
import {check} from '../actions/checks/check.ts';
import {type ContainerOnHost, runInContainer} from '../docker/container-command.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {psqlArgv} from '../postgres/psql-command.ts';
import {parseJsonObject, texts} from '../text/json.ts';
import {lastErrorMessage} from '../text/last-error.ts';

/** What a monitor has in its catalogs, and pg_autoctl does not create. The new monitor gets the files, and with them the parameters of ALTER SYSTEM. */
const query = `select json_build_object('additions', json_agg(addition order by addition)) from (
  select format('the role %I', rolname) from pg_roles where oid >= 16384 and rolname not in ('autoctl', 'autoctl_node')
  union all
  select format('the database %I', datname) from pg_database where datname not in ('template0', 'template1', 'postgres', 'pg_auto_failover')
  union all
  select concat('the parameter ', split_part(setting, '=', 1), ' of the role ' || quote_ident(rolname), ' in the database ' || quote_ident(datname))
    from pg_db_role_setting left join pg_roles on pg_roles.oid = setrole left join pg_database on pg_database.oid = setdatabase, unnest(setconfig) as setting
) as additions (addition)`;

/** Refuses an upgrade until the user has confirmed the loss of what was added to the monitor. */
export async function monitorAdditionsCheck(
  monitor: ContainerOnHost & {port: number},
  signal: AbortSignal,
): Promise<Outcome<Check>> {
  const argv = psqlArgv({database: 'pg_auto_failover', port: monitor.port, statements: [query]});
  const ran = await runInContainer(monitor, argv, {signal});
  if (!ran.ok) return ran;
  const row = parseJsonObject(ran.value.stdout);
  if (row === undefined)
    return bad('query', `${monitor.container} did not list its roles: ${lastErrorMessage(ran.value.stderr)}`, {
      remedy: '`pgaf status` shows what is wrong',
    });
  const additions = texts(row.additions).join(', ');
  return good({
    ...check('monitor-additions', additions === '', 'the new monitor lacks nothing that you added', additions, {
      fault: `the new monitor would lack ${additions}`,
      remedy: 'note what you need, and create it again afterwards',
    }),
    isLoss: true,
  });
}
