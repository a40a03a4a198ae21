import {execFile} from 'node:child_process';
import {X509Certificate} from 'node:crypto';
import {chmodSync, readFileSync, rmSync, symlinkSync} from 'node:fs';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {rotation} from '../../source/bootstrap/changes/rotation.ts';
import {monitorAddress} from '../../source/bootstrap/files/monitor-address.ts';
import {startScriptValues} from '../../source/bootstrap/files/start-script.ts';
import {defaultBootstrap} from '../../source/config/configuration.ts';
import {programText} from '../../source/programs/program-text.ts';
import {cluster, situationOf} from '../actions/situation.ts';
import {hosts, madeHost, orders} from '../bootstrap/fixtures.ts';
import {selfSigned, startImpostor} from '../connect/impostor.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';
import {stagedContainer} from './staged-container.ts';

const programs = serverPrograms();
const withPostgres = test.skipIf(programs === undefined);
const login = {user: 'pgautofailover_replicator', password: 'secretSecretSecret', database: 'shop'};

/** A standby of the default cluster with the real clients of PostgreSQL, and the wrappers that pg_autoctl calls. */
function standby(authentication = 'scram-sha-256') {
  const container = stagedContainer();
  const {root, data, write} = container;
  write(`.config/pg_autoctl${data}/pg_autoctl.cfg`, '[ssl]\nactive = 1\nsslmode = require\n');
  write('data/standby.signal');
  rmSync(join(root, 'bin/psql'));
  for (const name of ['psql', 'pg_basebackup']) symlinkSync(`${programs}/${name}`, join(root, 'bin', name));
  container.program('pg_ctl', '');
  const env = {
    ...{PATH: `${root}/bin:/usr/bin:/bin`, HOME: root, PGDATA: data, PGPASSWORD: login.password},
    ...{PGAF_AUTHENTICATION: authentication, PGAF_START_SCRIPT: join(root, 'gate.sh'), PGAF_NAME: 'pg_node2'},
    PGAF_ROLE: 'node',
  };
  const functions = ['fencing', 'certificate', 'wrappers'].map(name =>
    programText(`start-script/${name}.sh`, startScriptValues).replaceAll('/tmp/', `${root}/tmp/`),
  );
  const start = `configuration=$HOME/.config/pg_autoctl$PGDATA/pg_autoctl.cfg real_pg_ctl=$HOME/bin/pg_ctl
    say() { echo "$*"; }; postgres_is_ready() { :; }\n${functions.join('\n')}\nwrite_wrappers 2>/dev/null`;
  const run = (script: string) =>
    new Promise<string>(resolve => {
      execFile('sh', ['-c', `${start}\n${script}`], {env}, (_error, stdout, stderr) => resolve(stdout + stderr));
    });
  return {...container, run};
}

const upstream = (port: number) => `host=127.0.0.1 port=${port} user=${login.user} sslmode=require`;

const ways: Record<string, (port: number) => string> = {
  pg_basebackup: port => `"$wrappers/pg_basebackup" -w -d '${upstream(port)}' --pgdata "$HOME/copy"`,
  pg_rewind: port => `"$wrappers/pg_rewind" -D "$PGDATA" --source-server '${upstream(port)}'`,
  'the WAL receiver': port => `UPSTREAM='${upstream(port)}' "$wrappers/postgres" -D "$PGDATA"`,
  fencing: port => `echo 'pg_node1|127.0.0.1|${port}|primary' >"$members"; ask_other_nodes`,
};

withPostgres.each(Object.keys(ways))("%s gives no password to a stranger at a node's address", async way => {
  for (const [authentication, passwords] of [
    ['scram-sha-256', []],
    ['md5', [login.password]],
  ] as const) {
    const {port, seen} = await startImpostor();
    const {run, program} = standby(authentication);
    // This PostgreSQL logs in with the primary_conninfo of its command line, or else of its files.
    program(
      'postgres',
      'case $3 in -C) echo "$UPSTREAM" ;; -c) export "$4"; psql -Xw -d "$primary_conninfo" ;; *) psql -Xw -d "$UPSTREAM" ;; esac',
    );
    // pg_rewind refuses root.
    const nobody = process.getuid?.() === 0 ? 'setpriv --reuid 65534 ' : '';
    program('pg_rewind', `cd /; exec ${nobody}env HOME=/nonexistent ${programs}/pg_rewind -D / "$3" "$4"`);
    const output = await run(ways[way]?.(port) ?? '');
    expect(seen.connections, output).toBeGreaterThan(0);
    expect([...new Set(seen.passwords)], authentication).toEqual(passwords);
  }
});

withPostgres(
  'pg_autoctl has no password for a member that has been silent for a minute, until it reports',
  async () => {
    const {port, seen} = await startImpostor();
    const {root, write, read, monitorSays, check} = stagedContainer();
    write('.pgpass', `*:*:*:autoctl_node:other\n*:*:*:${login.user}:${login.password}\n`);
    chmodSync(join(root, '.pgpass'), 0o600);
    const probe = async (isSilent: string) => {
      monitorSays({number_sync_standbys: `echo 'pg_node1|127.0.0.1|${port}|primary|primary|1|f|${isSilent}'`});
      check();
      const env = {PGPASSFILE: join(root, '.pgpass-of-keeper')};
      const {connections} = seen;
      await new Promise(resolve =>
        execFile(`${programs}/psql`, ['-Xw', `${upstream(port)} replication=1`], {env}, resolve),
      );
      expect(seen.connections).toBeGreaterThan(connections);
      return seen.passwords;
    };
    expect(await probe('t')).toEqual([]);
    expect(read('.pgpass-of-keeper')).toContain('autoctl_node:other');
    expect(read('.pgaf-members')).toBe(`pg_node1|127.0.0.1|${port}|primary|primary|1|f\n`);
    expect(await probe('f')).toEqual([login.password]);
    write('.pgpass', 'changed');
    expect(read('.pgpass-of-keeper')).toBe('changed');
  },
);

test('pg_autoctl accepts only SCRAM over TLS, and PostgreSQL does not inherit that rule', async () => {
  const show = 'echo "[$PGREQUIREAUTH $PGSSLMODE]"';
  const script = (ssl: string) => `PGAF_SSL=${ssl}; guard_keeper_logins; ${show}; "$wrappers/postgres"`;
  for (const [authentication, ssl, rule] of [
    ['scram-sha-256', '--ssl-self-signed', 'none,scram-sha-256 require'],
    ['scram-sha-256', '--no-ssl', ' '],
    ['md5', '--ssl-self-signed', ' '],
  ] as const) {
    const {run, program} = standby(authentication);
    program('postgres', show);
    expect(await run(script(ssl))).toBe(`[${rule}]\n[ ]\n`);
  }
});

withPostgres("a node gives no password to a stranger at the monitor's address", async () => {
  const {port, seen} = await startImpostor();
  const address = monitorAddress({
    ...orders,
    settings: defaultBootstrap,
    monitor: {...orders.monitor, address: '127.0.0.1', port},
  });
  expect(await standby().run(`psql -Xw 'postgresql://autoctl_node@${address}'`)).toContain('channel binding required');
  expect(seen.passwords).toEqual([]);
});

withPostgres("`change-passwords` gives no password to a stranger at the primary's address", async () => {
  const {port, seen} = await startImpostor();
  const secrets = {monitorPassword: 'old', replicationPassword: 'old', applicationPassword: 'old'};
  const nodes = orders.nodes.map(node => ({...node, address: '127.0.0.1', port}));
  const surveys = hosts.map(host => ({...madeHost(host), secrets}));
  const action = rotation({...orders, nodes, settings: defaultBootstrap}, surveys, secrets, Buffer.alloc);
  const {argv = []} = action.plan(situationOf(cluster())).steps.find(({title}) => title?.includes('may connect')) ?? {};
  const output = await standby().run(`psql -Xw -d '${argv[argv.indexOf('-d') + 1]}'`);
  expect(seen, output).toEqual({connections: 1, passwords: []});
});

withPostgres('a standby takes the certificate of its primary, once', {timeout: 120_000}, async () => {
  const {primary, close} = await startPrimary(programs ?? '', login);
  onTestFinished(close);
  const {run, write, read} = standby();
  const own = selfSigned();
  write('data/server.key', own);
  write('data/server.crt', new X509Certificate(own).toString());
  write('.pgaf-members', `pg_node1|127.0.0.1|${primary.port}|primary|primary|1|t\n`);
  expect(await run('share_certificate 2>/dev/null')).toContain('now has the certificate of the primary');
  for (const name of ['server.crt', 'server.key'])
    expect(read(`data/${name}`)).toBe(readFileSync(join(primary.data, name), 'utf8'));
  expect(await run('rm "$HOME/tmp/pgaf-certificate"; share_certificate 2>/dev/null; ls "$HOME/tmp"')).toBe(
    'pgaf-certificate\n',
  );
});

test('a node completes the change of its certificate after a power cut', async () => {
  const {run, write, read} = standby();
  const pair = selfSigned();
  write('data/server.key', pair);
  write('data/server.crt', 'the old one');
  write('data/server.crt.new', pair);
  await run('finish_certificate');
  expect(read('data/server.crt')).toBe(pair);
});
