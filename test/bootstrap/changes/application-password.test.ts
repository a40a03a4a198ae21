import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {describe, expect, onTestFinished, test} from 'vitest';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {applicationPasswordChange} from '../../../source/bootstrap/changes/application-password.ts';
import {rotation} from '../../../source/bootstrap/changes/rotation.ts';
import {applicationFile, applicationPassword, passwordFault} from '../../../source/bootstrap/files/application.ts';
import {readNewPassword} from '../../../source/commands/bootstrap/new-password.ts';
import {auditedRequest} from '../../../source/commands/bootstrap/propose-change.ts';
import {cluster, situationOf} from '../../actions/situation.ts';
import {hosts, madeHost, orders} from '../fixtures.ts';

const database = {name: 'orders', user: 'orders_app', from: []};
const shop = {...orders, settings: {...orders.settings, authentication: 'scram-sha-256' as const, database}};
const random = (bytes: number) => Buffer.alloc(bytes, 1);
const healthy = situationOf(cluster());

function ending(run: ReturnType<typeof openAction>) {
  const steps = run.steps.map(() => ({state: 'succeeded' as const, exitCode: 0}));
  return run.action.verify(healthy, healthy, steps);
}

describe('a change of all passwords', () => {
  const secrets = {monitorPassword: 'oldMonitorOldMonitor', replicationPassword: 'oldReplicationOldReplication'};
  const fresh = {
    monitorPassword: 'm'.repeat(32),
    replicationPassword: 'r'.repeat(32),
    applicationPassword: 'a'.repeat(32),
  };
  const applications = new Map([['application.env', applicationFile(shop, database, 'oldApplicationOldApplication')]]);
  const surveys = hosts.map(host => ({...madeHost(host), secrets, applications}));

  test('warns that the application is locked out, and ends with what it must be given', () => {
    const run = openAction(rotation(shop, surveys, fresh, random), healthy);
    expect(run.checks.filter(({result}) => result !== 'pass')).toMatchObject([
      {result: 'warn', remedy: expect.stringContaining('--keep-password')},
    ]);
    expect(ending(run)).toMatchObject({
      state: 'done',
      message: expect.stringContaining('pgaf connect --show-password'),
    });
  });

  test('can leave the password of the application as it is', () => {
    const run = openAction(rotation(shop, surveys, fresh, random, {keepsApplications: true}), healthy);
    expect(run.checks.filter(({result}) => result !== 'pass')).toEqual([]);
    expect(JSON.stringify(run.plan.steps)).not.toMatch(/orders_app|application\.env|APPLICATION/);
    expect(ending(run)).toEqual({state: 'done', message: 'pg_node1 and its standbys use the new passwords'});
  });
});

test('the password of the application changes alone: first in its files, then on the primary', () => {
  const run = openAction(
    applicationPasswordChange(shop, {user: 'orders_app', password: 'Sup3r:secret'}, random),
    healthy,
  );
  expect(run.plan.steps.map(({host, input = ''}) => [host, applicationPassword(input) ?? input.slice(0, 45)])).toEqual([
    ...['vm3', 'vm1', 'vm2'].map(host => [host, 'Sup3r:secret']),
    ['vm1', `alter role "orders_app" password 'SCRAM-SHA-2`],
  ]);
  expect(JSON.stringify([run.steps, run.checks, run.plan.meaning, ending(run)])).not.toContain('Sup3r');
  expect(ending(run)).toMatchObject({message: expect.stringContaining('Give the application the new one now')});
});

describe('the source of change-application-password', () => {
  const read = (source: string, settings = shop.settings, name?: string) =>
    readNewPassword(settings, {source, database: name}, 'randomRandomRandom', () => undefined);

  function fileWith(content: string | Buffer): string {
    const folder = mkdtempSync(join(tmpdir(), 'pgaf-password-'));
    onTestFinished(() => rmSync(folder, {recursive: true}));
    writeFileSync(join(folder, 'password'), content);
    return join(folder, 'password');
  }

  test.each<[string, string | Buffer]>([
    ['one line', 'Sup3r:secret\n'],
    ['a file from Windows', Buffer.from('\ufeffSup3r:secret\r\n', 'utf16le')],
    ['an application.env', applicationFile(shop, database, 'Sup3r:secret').replaceAll('\n', '\r\n')],
  ])('reads %s', async (_, content) => {
    expect(await read(fileWith(content))).toEqual({ok: true, value: {user: 'orders_app', password: 'Sup3r:secret'}});
  });

  test.each(['', 'short', 'Sup3r$ecret #1', 'two lines\nof text'])('refuses %j, and does not print it', async text => {
    const refused = await read(fileWith(text));
    expect(refused).toMatchObject({
      ok: false,
      problem: {message: expect.stringMatching(/^the new password (must|may)/)},
    });
    expect(JSON.stringify(refused)).not.toMatch(/Sup3r|short|two lines/);
  });

  test('never shows a password that was typed in place of a file', async () => {
    const shown = [
      await read('Sup3rSecret'),
      auditedRequest({verb: 'change-application-password', source: 'Sup3rSecret'}),
    ];
    expect(shown).toMatchObject([{ok: false}, {words: ['change-application-password', 'SOURCE']}]);
    expect(JSON.stringify(shown)).not.toContain('Sup3r');
  });

  test('asks which of several applications is meant', async () => {
    const several = {...shop.settings, databases: [{name: 'billing', user: 'billing_app', from: []}]};
    expect(await read('new', several)).toMatchObject({
      problem: {remedy: 'add --database orders or --database billing'},
    });
    expect(await read('new', several, 'billing')).toMatchObject({value: {user: 'billing_app'}});
  });

  test('takes only passwords that a shell reads from application.env unchanged', async () => {
    const printable = fc.string({unit: fc.constantFrom(...'aZ9_.,:@%+=/^!?*-~$#&'), minLength: 8, maxLength: 10});
    const passwords = (await fc.sample(printable, {numRuns: 300})).filter(each => passwordFault(each) === undefined);
    const script = passwords.map(each => `${applicationFile(shop, database, each)}echo "$PGPASSWORD"`).join('\n');
    expect(passwords.length).toBeGreaterThan(10);
    expect(execFileSync('sh', {input: script, encoding: 'utf8'}).trimEnd().split('\n')).toEqual(passwords);
  });
});
