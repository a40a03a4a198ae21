import {expect, test} from 'vitest';
import {bootstrapOnce} from './cast/first-cluster.ts';
import {lab, minutes, output, pgaf, phone, status, typed} from './cast/person.ts';
import {inWatcher, power, untilOneWatcherLeads, untilSettled} from './cast/servers.ts';

test("the wizard's defaults and B create a cluster that survives a power cut right afterwards", {
  timeout: 30 * minutes,
}, async () => {
  await bootstrapOnce();
  const {findings} = await status();
  await power('off', ...lab.nodes);
  await power('on', ...lab.nodes);
  // The VMs share their CPUs, so one may really have responded slowly while it installed its programs.
  expect.soft(findings.filter(({code}: {code: string}) => code !== 'answers-late')).toEqual([]);
  expect.soft(phone.got.map(({kind}) => kind)).toContain('test');
  await untilSettled();
  await untilOneWatcherLeads();
  expect(await pgaf('apply --plan')).toContain('Nothing to do');
});

test('every VM has pgaf, which needs no key of the user', async () => {
  for (const {host} of lab.nodes)
    expect(await output('.local/bin/pgaf audit', host)).toMatch(/Bootstrap.* by oncall on laptop/);
});

test('no account of a VM logs in without a password, and a VACUUM has its shared memory', async () => {
  for (const {host, container, port} of [...lab.nodes, lab.monitor]) {
    const {stderr} = await typed(`psql -w -h 127.0.0.1 -p ${port} -U docker -d postgres -c ''`, host);
    expect(stderr).toContain('no password supplied');
    const bytes = await output(`docker inspect --format '{{.HostConfig.ShmSize}}' ${container}`, host);
    expect(Number(bytes)).toBeGreaterThanOrEqual(512 * 1024 ** 2);
  }
});

test("the monitor's health check has no password, and reaches neither the application's database nor its settings", async () => {
  for (const {host, port} of lab.nodes) {
    const asked = (database: string, sql: string) =>
      typed(
        `psql -XAtw -h ${lab.hosts().find(({name}) => name === host)?.address} -p ${port} -U pgautofailover_monitor -d ${database} -c '${sql}'`,
        lab.monitor.host,
      );
    expect((await asked('template1', 'select 1')).stderr).toContain('pg_hba.conf rejects connection');
    expect((await asked('postgres', 'table pg_db_role_setting')).stderr).toContain('permission denied for table');
  }
  const {host, container, port} = lab.nodes[0] ?? lab.monitor;
  const sql = "select rolpassword is null from pg_authid where rolname = 'pgautofailover_monitor'";
  expect(await output(`docker exec ${container} psql -XAt -p ${port} -d postgres -c "${sql}"`, host)).toMatch(/^t\s*$/);
});

test('the key of the watchers works only from the VMs', async () => {
  const key = await inWatcher(lab.monitor, 'cat ~/.ssh/id_ed25519');
  expect(key).toContain('PRIVATE KEY');
  await lab.exec('laptop', ['su', '-', 'oncall', '-c', 'umask 077; cat >copied-key'], {input: key});
  const {stderr} = await typed(`ssh -o BatchMode=yes -o IdentitiesOnly=yes -i copied-key ${lab.monitor.host} true`);
  expect(stderr).toContain('Permission denied');
});
