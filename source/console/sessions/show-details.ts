import {locateServer} from '../../actions/checks/cluster-facts.ts';
import {ownerIn} from '../../actions/commands.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {ListedRow} from '../../cluster/sessions/session-rows.ts';
import {dockerExec, dockerOn} from '../../docker/container-command.ts';
import {bad, good} from '../../outcome/outcome.ts';
import {explainOptions, explainStatement, type SlowStatement} from '../../postgres/explain-statement.ts';
import {psqlArgv} from '../../postgres/psql-command.ts';
import type {ScreenControls} from '../screen-record.ts';
import {rowDetails} from './row-details.ts';

/** PostgreSQL cuts the text of a session at about this length, by default. The rest could still be valid, with another plan. */
const cutBytes = 1020;

/** Shows the details of a row at once, and adds the plan of its statement. */
export async function showDetails(controls: ScreenControls, row: ListedRow): Promise<void> {
  const {showPage, situation, screen, docker} = controls;
  const page = rowDetails(row);
  showPage(page);
  const [statement, place] = [statementOf(row), locateServer(situation(), row.server)];
  const host = place && controls.host(place.host.name);
  // A simulated cluster has no planner.
  if (!statement?.role || !statement.database || !place || !host || situation().snapshot.time !== undefined) return;
  const plan = await explainStatement(statement, async (sql, database, role = '') => {
    const environment = {
      PGDATABASE: database,
      PGUSER: role,
      PGAPPNAME: 'pgaf',
      PGOPTIONS: explainOptions,
      PGCLIENTENCODING: 'UTF8',
    };
    const psql = psqlArgv({port: place.port, options: ['-w']});
    const argv = dockerExec(dockerOn(docker, host.name), place.container, psql, {
      interactive: true,
      owner: ownerIn(place),
      environment,
    });
    const ran = await host.run(argv, {deadlineMs: 15_000, stdin: `${sql}\n`});
    if (!ran.ok) return ran;
    return ran.value.exitCode === 0 ? good(ran.value.stdout) : bad('query', ran.value.stderr.split('\n', 1)[0] ?? '');
  });
  const shown = screen();
  if (shown.name === 'page' && shown.lines === page.lines)
    controls.replace({...shown, lines: [...page.lines, '', ...plan.map(maskPasswords)]});
}

function statementOf(row: ListedRow): SlowStatement | undefined {
  if (row.view === 'connections') return undefined;
  if (row.view === 'load')
    return {database: row.statement.database, role: row.statement.role, queryId: row.statement.key};
  const {database, role, query} = row.session;
  return Buffer.byteLength(query) < cutBytes ? {database, role, text: query} : undefined;
}
