import {execFileSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {writeRouter} from '../../source/commands/connect-router.ts';
import {applicationRouter} from '../../source/connect/application-router.ts';
import {type ConnectionDetails, connectionDetailsOf} from '../../source/connect/connection-details.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';
import {monitorNode, monitorReading} from '../snapshots/snapshot.ts';

const configuration = clusterOf({});

function made(monitor = monitorReading(), more: Partial<ConnectionDetails> = {}) {
  const handover = {
    ...connectionDetailsOf(configuration, {hosts: [], monitor, formationUri: undefined}),
    ...more,
  };
  return {handover, outcome: applicationRouter(configuration, handover, monitor)};
}

function written(folder: string, more: Partial<ConnectionDetails> = {}) {
  const {handover, outcome} = made(undefined, more);
  return outcome.ok ? writeRouter(folder, outcome.value, handover) : outcome;
}

function temporary(): string {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-own-router-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  return folder;
}

test('the router listens only on loopback and for containers, and only its owner reads the password', () => {
  const folder = temporary();
  const said = written(folder, {user: 'shopper', password: 'secretSecretSecret'});
  expect(said).toMatchObject({
    value: {
      addresses: expect.arrayContaining([expect.stringMatching(/^Writes +postgresql:\/\/shopper@127.0.0.1:5000\//)]),
    },
  });
  expect(JSON.stringify(said)).not.toContain('secretSecret');
  expect(readFileSync(join(folder, 'haproxy.cfg'), 'utf8').match(/bind \S+/g)).toEqual([
    'bind 127.0.0.1:5000',
    'bind 172.17.0.1:5000',
    'bind 127.0.0.1:5001',
    'bind 172.17.0.1:5001',
  ]);
  expect(['router.env', 'router.lua'].map(name => statSync(join(folder, name)).mode & 0o777)).toEqual([0o600, 0o644]);
});

test('a second run keeps a login that a person has written', () => {
  const folder = temporary();
  written(folder);
  writeFileSync(join(folder, 'router.env'), 'PGUSER=mine\n');
  expect([written(folder).ok, readFileSync(join(folder, 'router.env'), 'utf8')]).toEqual([true, 'PGUSER=mine\n']);
});

/** The password that the router of a folder gets. */
const passwordIn = (folder: string) =>
  execFileSync('sh', ['login.sh', 'router.env', 'printenv', 'PGPASSWORD'], {cwd: folder, encoding: 'utf8'}).slice(
    0,
    -1,
  );

test.each(['Sup3r$ecret #1', `a\${HOME}$$b\\n\\\\'c"\`id\`=ü `, '"quoted"', "'"])(
  'the router gets the password %s as it is, and Compose does not read it',
  password => {
    const folder = temporary();
    written(folder, {user: 'shopper', password});
    expect(passwordIn(folder)).toBe(password);
    expect(readFileSync(join(folder, 'docker-compose.yml'), 'utf8')).not.toContain('env_file');
  },
);

test.each(['PGPASSWORD=Sup3r$ecret #1', "# mine\r\n\r\nPGPASSWORD='Sup3r$ecret #1'\r\n"])(
  'the login in router.env may be written as %j',
  text => {
    const folder = temporary();
    written(folder);
    writeFileSync(join(folder, 'router.env'), text);
    expect(passwordIn(folder)).toBe('Sup3r$ecret #1');
  },
);

test('connect --router refuses a directory with foreign files', () => {
  const folder = temporary();
  writeFileSync(join(folder, 'docker-compose.yml'), 'services: {}\n');
  expect(written(folder)).toMatchObject({problem: {message: expect.stringContaining('files that pgaf did not write')}});
});

test('names from the monitor do not reach the files unless they are plain, and a strange address is refused', () => {
  const named = made(monitorReading([monitorNode(1, {name: 'a b\n$(id)'}), monitorNode(2)])).outcome;
  expect(named).toMatchObject({value: {router: {nodes: [{name: 'node1'}, {name: 'node2'}]}}});
  expect(made(monitorReading([monitorNode(1, {host: 'unix@/run/x'})])).outcome.ok).toBe(false);
});
