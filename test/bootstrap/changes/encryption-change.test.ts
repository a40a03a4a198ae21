import {execFile} from 'node:child_process';
import {chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {promisify} from 'node:util';
import {afterEach, beforeEach, describe, expect, test} from 'vitest';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {
  demandScript,
  enableScript,
  encryptionChange,
  leftToEncrypt,
} from '../../../source/bootstrap/changes/encryption-change.ts';
import {applicationFile} from '../../../source/bootstrap/files/application.ts';
import type {DesiredCluster} from '../../../source/bootstrap/files/desired-cluster.ts';
import type {Encryption, HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {type Changes, cluster, dead, situationOf} from '../../actions/situation.ts';
import {encrypting, encryptingHosts, hosts, withSsl} from '../fixtures.ts';

const encrypted = withSsl('self-signed');

function opened(of: DesiredCluster, surveys: readonly HostSurvey[], changes: Changes = {}) {
  return openAction(encryptionChange(of, surveys), situationOf(cluster(changes)));
}

const titles = (of: DesiredCluster, now: (container: string) => Encryption) =>
  opened(of, encryptingHosts(now)).plan.steps.map(step => step.title);
const rules = ['pg_monitor', 'pg_node1', 'pg_node2', 'pg_node3'].map(
  name => `pg_hba.conf of ${name} accepts only TLS connections`,
);
const reaching = (mode: string) => [1, 2, 3].map(id => `pg_node${id} can connect to the others with sslmode=${mode}`);
const demanding = (mode: string) => [2, 3, 1].map(id => `pg_node${id} connects only with sslmode=${mode}`);

describe('`enable-tls`', () => {
  test('lets every server offer TLS, tests it, moves the standbys to it, and then requires it', () => {
    expect(titles(encrypted, () => encrypting('none'))).toEqual([
      ...['pg_monitor', 'pg_node1', 'pg_node2', 'pg_node3'].map(name => `${name} offers TLS`),
      ...reaching('require'),
      ...demanding('require'),
      ...rules,
    ]);
  });

  test.each<[string, DesiredCluster, (container: string) => Encryption, readonly (string | undefined)[]]>([
    [
      'offered everywhere',
      encrypted,
      name => encrypting('self-signed', name === 'pg_monitor' ? {} : {mode: 'prefer'}),
      [...reaching('require'), ...demanding('require'), ...rules],
    ],
    [
      'used by all but the primary',
      encrypted,
      name => encrypting('self-signed', name === 'pg_node1' ? {mode: 'prefer'} : {letsPlainIn: true}),
      [reaching('require')[0], demanding('require')[2], ...rules],
    ],
    [
      'used, and not asked for everywhere',
      encrypted,
      name => encrypting('self-signed', {letsPlainIn: name === 'pg_node3'}),
      rules,
    ],
    [
      'there with certificates that do not have to name the host',
      withSsl('verify-full'),
      () => encrypting('verify-ca'),
      ['pg_monitor offers TLS', ...reaching('verify-full'), ...demanding('verify-full'), ...rules],
    ],
  ])('continues if it was interrupted, or is %s', (_, of, now, expected) => {
    expect(titles(of, now)).toEqual(expected);
    expect(leftToEncrypt(of, encryptingHosts(now))).not.toEqual([]);
  });

  test('has nothing to do once TLS is required', () => {
    expect(
      leftToEncrypt(
        encrypted,
        encryptingHosts(() => encrypting('self-signed')),
      ),
    ).toEqual([]);
    expect(
      leftToEncrypt(
        withSsl('none'),
        encryptingHosts(() => encrypting('none', {letsPlainIn: true})),
      ),
    ).toEqual([]);
  });

  const optionsOf = (of: DesiredCluster, now: Encryption) =>
    opened(
      of,
      encryptingHosts(() => now),
    ).plan.steps.flatMap(({title = '', argv = []}) =>
      /pg_(monitor offers|node2 (offers|connects))/.test(title) ? [argv.slice(argv.indexOf('ssl') + 3).join(' ')] : [],
    );

  test.each<[string, DesiredCluster, Encryption, readonly string[]]>([
    [
      'its own certificates',
      encrypted,
      encrypting('none'),
      ['--ssl-self-signed', '--ssl-self-signed --ssl-mode prefer', '--ssl-self-signed'],
    ],
    [
      'given ones',
      withSsl('verify-ca'),
      encrypting('self-signed'),
      ['verify-ca', 'require', 'verify-ca'].map(
        mode =>
          `--ssl-mode ${mode} --ssl-ca-file /pgaf/certificates/authority.crt --server-cert /pgaf/certificates/server.crt --server-key /pgaf/certificates/server.key`,
      ),
    ],
  ])('with %s: a node connects as before until every server offers it', (_, of, now, options) => {
    expect(optionsOf(of, now)).toEqual(options);
  });

  test('tests every connection of a node, the one to the monitor first', () => {
    const step = opened(
      withSsl('verify-ca'),
      encryptingHosts(() => encrypting('self-signed')),
    ).plan.steps.find(({title}) => title?.startsWith('pg_node2 can connect'));
    expect(step?.argv?.slice(-3)).toEqual([
      expect.stringMatching(
        /^postgresql:\/\/autoctl_node@10\.0\.0\.13:6000\/pg_auto_failover\?sslmode=verify-ca&sslroot/,
      ),
      ...['10.0.0.11', '10.0.0.13'].map(
        address =>
          `host=${address} port=5432 user=pgautofailover_replicator replication=true sslmode=verify-ca sslrootcert=/pgaf/certificates/authority.crt`,
      ),
    ]);
  });

  test('updates application.env, and requires TLS in the configured rules', () => {
    const database = {name: 'shop', user: 'shopper', from: ['10.8.0.0/16']};
    const of = withSsl('self-signed', {database});
    const before = applicationFile(withSsl('none', {database}), database, 'applicationApplication');
    const surveys = encryptingHosts(() => encrypting('none')).map(survey => ({
      ...survey,
      applications: new Map([['application.env', before]]),
    }));
    const {steps} = opened(of, surveys).plan;
    const rule = steps.find(({title}) => title === rules[1]);
    expect(rule?.input).toContain('hostssl "shop" "shopper" 10.8.0.0/16 scram-sha-256\n');
    const told = steps.filter(({title}) => title?.includes('application.env'));
    expect(told.map(({host}) => host)).toEqual(hosts);
    expect(told[0]?.input).toBe(before.replace('prefer', 'require\nPGCHANNELBINDING=require'));
    expect(JSON.stringify(steps.map(({argv, title}) => [argv, title]))).not.toContain('applicationApplication');
  });

  test.each<[string, Changes, readonly string[]]>([
    ['is made in a healthy cluster', {}, []],
    ['is refused with a dead standby', {nodes: {2: dead(12)}, streaming: [3]}, ['every-keeper', 'quorum-pg_node2']],
    ['is refused while something moves', {nodes: {3: {assignedState: 'catchingup'}}}, ['quorum-pg_node3', 'no-change']],
  ])('%s', (_, changes, expected) => {
    const {checks} = opened(
      encrypted,
      encryptingHosts(() => encrypting('none')),
      changes,
    );
    expect(new Set(checks.filter(check => check.result === 'fail').map(check => check.id))).toEqual(new Set(expected));
  });

  test('says what a restart of the only standby costs', () => {
    const meaning = opened(
      encrypted,
      encryptingHosts(() => encrypting('none')),
    ).plan.meaning.join();
    expect(meaning).toContain('change from ssl: none to ssl: self-signed');
    expect(meaning).toContain('writes continue');
  });
});

describe('a step of `enable-tls` in a container', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'pgaf-ssl-'));
  });
  afterEach(() => rmSync(folder, {recursive: true, force: true}));

  const program = (name: string, text: string) => {
    writeFileSync(path.join(folder, name), `#!/bin/sh\n${text}\n`);
    chmodSync(path.join(folder, name), 0o755);
  };

  /** PostgreSQL returns these answers in order and repeats the last one. pg_autoctl does the same with the monitor's URI. */
  async function run(script: string, words: readonly string[], answers: string, uris = ''): Promise<string> {
    const next = (file: string) =>
      `cd ${folder}; answer=$(head -1 ${file}); [ "$(wc -l <${file})" = 0 ] || sed -i 1d ${file}; echo "$answer"`;
    writeFileSync(path.join(folder, 'answers'), answers.split(' ').join('\n'));
    writeFileSync(path.join(folder, 'uris'), uris.split(' ').join('\n'));
    program('psql', next('answers'));
    program('pg_autoctl', `if [ "$1" = config ]; then ${next('uris')}; else echo "$*" >>${folder}/told; fi`);
    program('sleep', 'exit 0');
    const env = {PATH: `${folder}:/usr/bin:/bin`};
    await promisify(execFile)('sh', ['-c', script, 'ssl', ...words], {env});
    return existsSync(path.join(folder, 'told')) ? readFileSync(path.join(folder, 'told'), 'utf8') : '';
  }

  const self = ['--ssl-self-signed', '--ssl-mode', 'prefer'];

  test('waits until PostgreSQL offers TLS', async () => {
    expect(await run(enableScript, ['5432', '', ...self], 'f f t')).toBe(
      'enable ssl --ssl-self-signed --ssl-mode prefer\n',
    );
  });

  test('does not wait forever', async () => {
    await expect(run(enableScript, ['5432', '', ...self], 'f')).rejects.toThrow('does not offer TLS');
  });

  test('waits until a standby streams over TLS', async () => {
    // While its configuration is being rewritten, pg_autoctl returns no URI.
    const uris = ' postgres://autoctl_node@10.0.0.13:6000/pg_auto_failover?keepalives_idle=5&sslmode=require';
    expect(await run(demandScript, ['5432', 'require', '--ssl-self-signed'], 'f t', uris)).toBe(
      'enable ssl --ssl-self-signed\n',
    );
  });

  test('fails if pg_autoctl cannot reach the monitor over TLS', async () => {
    const uri = 'postgres://autoctl_node@10.0.0.13:6000/pg_auto_failover?sslmode=prefer';
    await expect(run(demandScript, ['5432', 'require', '--ssl-self-signed'], 't', uri)).rejects.toThrow(
      'could not be reached with sslmode=require',
    );
  });
});
