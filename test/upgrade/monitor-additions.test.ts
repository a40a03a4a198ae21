import {describe, expect, onTestFinished, test} from 'vitest';
import {failsOnlyForLosses} from '../../source/actions/checks/check.ts';
import {valueOrThrow} from '../../source/exec/psql-session.ts';
import {good} from '../../source/outcome/outcome.ts';
import type {HostConnection} from '../../source/ssh/host-connection.ts';
import {monitorAdditionsCheck} from '../../source/upgrade/monitor-additions.ts';
import {localArchive} from '../backup/local-archive.ts';
import {mockHost} from '../backup/mock-host.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';

const programs = serverPrograms();
const checkOn = (host: HostConnection, port: number) =>
  monitorAdditionsCheck({host, docker: ['docker'], container: 'pg_monitor', port}, new AbortController().signal);

describe.skipIf(programs === undefined)('a major upgrade', () => {
  test('names what was added to the monitor, and refuses until that loss is confirmed', async () => {
    const place = localArchive(programs ?? '');
    onTestFinished(place.close);
    await place.run(['initdb', '-D', 'monitor', '--no-sync', '--auth=trust', '--wal-segsize=1']);
    const monitor = await place.start('monitor');
    const host: HostConnection = {
      ...mockHost('vm1', () => expect.unreachable()).connection,
      run: async argv =>
        good({...(await place.run(argv.slice(argv.indexOf('psql')), monitor.variables)), signal: null}),
    };
    const check = async () => valueOrThrow(await checkOn(host, Number(monitor.variables.PGPORT)));
    await monitor.sql(
      'create role autoctl login; create role autoctl_node login',
      'create database pg_auto_failover owner autoctl',
      "alter system set work_mem = '8MB'",
    );
    expect(await check()).toMatchObject({result: 'pass'});

    await monitor.sql(
      'create role "Grafana" login',
      'create database metrics',
      "alter role autoctl_node set statement_timeout = '1min'",
      "alter database pg_auto_failover set api.token = 'secret'",
    );
    const refusal = await check();
    expect([refusal.fault, failsOnlyForLosses([refusal])]).toEqual([
      'the new monitor would lack the database metrics, the parameter api.token in the database pg_auto_failover, the parameter statement_timeout of the role autoctl_node, the role "Grafana"',
      true,
    ]);
  });
});

test('a major upgrade does not take a monitor that gives no list for one without additions', async () => {
  const {connection} = mockHost('vm1', () => ({stdout: '', stderr: 'psql: error: too many clients', exitCode: 2}));
  expect(await checkOn(connection, 6000)).toMatchObject({
    problem: {message: expect.stringContaining('too many clients')},
  });
});
