import {execFileSync} from 'node:child_process';
import {describe, expect, onTestFinished, test} from 'vitest';
import {parameterChecks, parameterRefusal} from '../../../source/bootstrap/checks/parameter-checks.ts';
import {imageSurveyCommand, parseSoftware, softwareScript} from '../../../source/bootstrap/survey/image/software.ts';
import {
  definitionMistake,
  definitionsQuery,
  parseDefinition,
} from '../../../source/bootstrap/survey/parameter-definitions.ts';
import {parameterMistake} from '../../../source/config/schema/server-parameters.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {records} from '../../../source/text/json.ts';
import {serverPrograms, startPrimary} from '../../connect/postgres-pair.ts';
import {bareHost, bareServer, hosts, withSettings} from '../fixtures.ts';

const programs = serverPrograms();

/** The survey of an image that has this machine's PostgreSQL. */
function surveyed(parameters: Readonly<Record<string, string>>) {
  const argv = imageSurveyCommand(['docker'], 'image', parameters);
  const owner = process.getuid?.() === 0 ? {uid: 65_534, gid: 65_534} : {};
  const options = {...owner, cwd: '/', env: {PATH: `${programs}:/usr/bin:/bin`}};
  const output = execFileSync('sh', ['-c', ...argv.slice(argv.indexOf(softwareScript))], options).toString();
  return parseSoftware(output) ?? expect.fail(output);
}

async function openServer() {
  const libraries = "shared_preload_libraries = 'pg_stat_statements, auto_explain'";
  const server = await startPrimary(programs ?? '', {user: 'admin', password: 'secret', database: 'shop'}, libraries);
  onTestFinished(() => server.close());
  const admin = await server.primary.client();
  onTestFinished(() => admin.end());
  const {rows} = await admin.query(`select (${definitionsQuery}) as definitions`);
  return {admin, definitions: records(rows[0].definitions).map(parseDefinition)};
}

describe.skipIf(programs === undefined)('`bootstrap.parameters`', () => {
  test.each([
    ['wrok_mem', '16MB', 'unrecognized configuration parameter "wrok_mem"'],
    ['log_statement', 'some', 'Available values: none, ddl, mod, all'],
    ['work_mem', '1kB', 'outside the valid range for parameter "work_mem"'],
    ['timezone', 'Europe/Berln', '"Europe/Berln"'],
    ['block_size', '4096', 'cannot be changed'],
  ])('`%s: %s` is refused before a cluster exists', (name, value, reason) => {
    const parameters = {log_min_messages: 'panic', [name]: value, shared_buffers: '1GB'};
    const image = {id: '1', content: '1', architecture: 'amd64', software: good(surveyed(parameters))};
    const [cluster, surveys] = [withSettings({parameters}), hosts.map(host => bareHost(host, {image}))];
    expect(parameterChecks(cluster, surveys, {})).toMatchObject([
      {result: 'fail', fault: expect.stringContaining(reason)},
    ]);
    expect(parameterRefusal(surveyed(parameters))?.message).toContain(reason);
    expect(parameterChecks(cluster, surveys, {isRecovering: true})).toEqual([]);
  });

  test('no value that a real server runs with is refused', async () => {
    const {admin, definitions} = await openServer();
    const {rows} = await admin.query<{name: string; value: string}>(
      "select lower(name) as name, current_setting(name) as value from pg_settings where context <> 'internal'",
    );
    const allowed = rows.filter(({name, value}) => parameterMistake(name, value) === undefined);
    expect(allowed.length).toBeGreaterThan(250);
    expect(
      parameterRefusal(surveyed(Object.fromEntries(allowed.map(({name, value}) => [name, value])))),
    ).toBeUndefined();
    expect(allowed.flatMap(({name, value}) => definitionMistake(name, value, definitions) ?? [])).toEqual([]);
  });

  test("a running node's pg_settings refuses the mistakes in parameters of its extensions", async () => {
    const {definitions} = await openServer();
    const parameters = {
      'pg_stat_statements.track': 'everything',
      'pg_stat_statements.max': '5',
      'pg_stat_statements.track_utilty': 'on',
      'pg_stat_statements.track_hidden': 'on',
      'auto_explain.log_min_duration': '2s',
      'application.tenant': 'anything',
    };
    const surveys = [bareHost('vm2', {servers: new Map([['pg_node2', {...bareServer, definitions}]])})];
    expect(parameterChecks(withSettings({parameters}), surveys, {})[0]?.fault?.split('; ')).toEqual([
      expect.stringContaining('pg_stat_statements.track is "everything", and must be one of none, top, all'),
      expect.stringContaining('pg_stat_statements.max is "5", and must be a number from 100 to'),
      'pg_stat_statements.track_utilty is unknown, and may be meant as pg_stat_statements.track_utility',
    ]);
  });

  test('a real server refuses every value that is refused by its pg_settings', async () => {
    const {admin, definitions} = await openServer();
    const values = [
      'on',
      'TRUE',
      'debug',
      'JSON',
      '-2',
      '-1',
      '0.4',
      '1e3',
      '0x1B',
      '010',
      '2 s',
      '1us',
      '30d',
      '1kB',
      '9TB',
      'x',
    ];
    const refused = definitions.flatMap(({name}) =>
      values
        .filter(value => definitionMistake(name, value, definitions))
        .map(value => `alter system set ${name} = '${value}'`),
    );
    expect(refused.length).toBeGreaterThan(100);
    for (const statement of refused) await expect(admin.query(statement), statement).rejects.toThrow();
  });
});
