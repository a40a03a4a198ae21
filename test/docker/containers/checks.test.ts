import {spawnSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {withKills} from '../../../source/cluster/readings/containers/container-checks.ts';
import {checksScript, parseChecks} from '../../../source/docker/containers/checks.ts';

const lines = [
  'memory 8388608 kB',
  'available 4194304 kB',
  'killed 3',
  'state /dev/vda1 264212084 24930816 81460096 24% /var/lib/postgres',
  'pidfile tmpfs 65536 8 65528 1% /tmp',
];

test('a container as pgaf bootstrap creates it: state on a volume, /tmp in memory, no TLS', () => {
  expect(parseChecks(lines.join('\n'))).toEqual({
    memory: {totalBytes: 8 * 2 ** 30, availableBytes: 4 * 2 ** 30, killed: 3},
    keepsState: true,
    keepsPidfile: false,
  });
});

test('the memory limit of a container is known from either version of cgroups, and only where it has one', () => {
  expect(parseChecks('limit 314572800 314000000 2').containerMemory).toEqual({
    limitBytes: 314_572_800,
    peakBytes: 314_000_000,
    killed: 2,
  });
  expect(parseChecks('limit 314572800 unknown 0').containerMemory).toEqual({limitBytes: 314_572_800, killed: 0});
  for (const none of ['max', '9223372036854771712']) expect(parseChecks(`limit ${none} 5 0`)).toEqual({});
});

test('a container without volume and tmpfs has both on its own disk', () => {
  const own = ['state overlay 1 1 1 24% /', 'pidfile overlay 1 1 1 24% /'];
  expect(parseChecks(own.join('\n'))).toEqual({keepsState: false, keepsPidfile: true});
});

test('missing output or an invalid certificate gives no result', () => {
  expect(parseChecks('')).toEqual({});
  expect(parseChecks('-----BEGIN CERTIFICATE-----\nnonsense\n-----END CERTIFICATE-----')).toEqual({});
});

test('the script reads the certificate that PostgreSQL uses, and only with TLS on', () => {
  const data = join(mkdtempSync(join(tmpdir(), 'pgaf-checks-')), 'pgaf');
  onTestFinished(() => rmSync(dirname(data), {recursive: true, force: true}));
  mkdirSync(data);
  const files = ['-keyout', join(data, 'key'), '-out', join(data, 'server.crt')];
  spawnSync('openssl', ['req', '-new', '-x509', '-days', '20', '-nodes', '-subj', '/CN=pg_node1', ...files]);
  const look = (ssl: string) => {
    writeFileSync(
      join(data, 'postgresql-auto-failover.conf'),
      `ssl = ${ssl}\nssl_cert_file = '${join(data, 'server.crt')}'\n`,
    );
    const env = {PATH: process.env.PATH, HOME: data, data};
    return parseChecks(spawnSync('sh', ['-c', checksScript], {env, encoding: 'utf8'}).stdout).certificate;
  };
  const certificate = look("'on'");
  expect(certificate?.isSelfSigned).toBe(true);
  expect(((certificate?.expiresAt ?? 0) - Date.now()) / 86_400_000).toBeCloseTo(20, 0);
  expect(look('off')).toBeUndefined();
});

test('the script reads the limit of open files of the process in postmaster.pid', () => {
  const data = mkdtempSync(join(tmpdir(), 'pgaf-checks-'));
  onTestFinished(() => rmSync(data, {recursive: true, force: true}));
  const script = `ulimit -n 200; ulimit -Sn 100; echo $$ >"$data/postmaster.pid"; ${checksScript}`;
  const {stdout} = spawnSync('sh', ['-c', script], {env: {PATH: process.env.PATH, HOME: data, data}, encoding: 'utf8'});
  expect(parseChecks(stdout).openFilesLimit).toEqual({soft: 100, hard: 200});
});

test('an OOM kill is dated by the reading that first showed it', () => {
  const memory = {totalBytes: 1, availableBytes: 1, killed: 3};
  expect(withKills(undefined, memory, 10)).toEqual(memory);
  const later = withKills(memory, {...memory, killed: 4}, 20);
  expect(later.killedAt).toBe(20);
  expect(withKills(later, {...memory, killed: 4}, 30).killedAt).toBe(20);
  // The machine has started again.
  expect(withKills(later, {...memory, killed: 0}, 40).killedAt).toBeUndefined();
});
