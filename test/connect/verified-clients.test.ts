import {spawn} from 'node:child_process';
import {X509Certificate} from 'node:crypto';
import {once} from 'node:events';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, assert, beforeAll, describe, expect, test} from 'vitest';
import {applicationFile} from '../../source/bootstrap/files/application.ts';
import {applicationRouter} from '../../source/connect/application-router.ts';
import {parseApplicationFile} from '../../source/connect/application-settings.ts';
import {directSnippet, routedSnippet} from '../../source/connect/application-snippet.ts';
import {clusterCertificate, parseNodeCertificate} from '../../source/connect/cluster-certificate.ts';
import {connectionDetailsOf, routerUrl, urlsOf} from '../../source/connect/connection-details.ts';
import {frameworkNamed, frameworks} from '../../source/connect/frameworks.ts';
import {clusterOf, orders} from '../bootstrap/fixtures.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {writers} from './clients.ts';
import {selfSigned, startImpostor} from './impostor.ts';
import {type PairServer, serverPrograms, startPrimary} from './postgres-pair.ts';

const login = {user: 'shopper', password: 'secretSecretSecret', database: 'shop'};
const programs = serverPrograms();
const named = (name: string) => frameworkNamed(name) ?? assert.fail(name);

function fileFor(port: number, ssl: 'self-signed' | 'none' = 'self-signed'): string {
  const nodes = orders.nodes.slice(0, 1).map(node => ({...node, address: '127.0.0.1', port}));
  const database = {name: login.database, user: login.user, from: []};
  return applicationFile({...orders, nodes, settings: {...orders.settings, ssl}}, database, login.password);
}

function detailsOf(file: string | undefined, formationUri?: string) {
  const application = parseApplicationFile(file ?? '');
  const hosts = [{host: 'vm1', unreachable: undefined, hidden: undefined, storage: undefined, application}];
  return connectionDetailsOf(clusterOf({}), {hosts, monitor: undefined, formationUri});
}

async function statusOf([command = '', ...words]: readonly string[]): Promise<number> {
  const [status] = await once(spawn(command, words, {stdio: 'ignore', env: {PATH: process.env.PATH}}), 'close');
  return status;
}

describe.skipIf(programs === undefined)('a client of the default cluster', () => {
  let server: PairServer;
  let stop: (() => Promise<void>) | undefined;
  beforeAll(async () => {
    ({primary: server, close: stop} = await startPrimary(programs ?? '', login));
  }, 120_000);
  afterAll(() => stop?.());

  const psql = (url = '') => [`${programs}/psql`, '-Xwc', 'select', url];
  const withFile = (file: string, url: string) => [
    'sh',
    '-c',
    `set -a; eval "$1"; "$2" -Xwc select ${url}`,
    'sh',
    file,
    `${programs}/psql`,
  ];
  const ways: Record<string, (port: number) => readonly string[]> = {
    '`pgaf connect psql`': port => psql(directSnippet(named('psql'), detailsOf(fileFor(port)))?.lines[0]),
    '`pgaf connect --all`': port => psql(urlsOf(detailsOf(fileFor(port)), login.password).writes),
    "a router's URL": port => psql(routerUrl(detailsOf(fileFor(port)), '127.0.0.1', port, login.password)),
    'application.env': port => withFile(fileFor(port), '"$DATABASE_URL"'),
    'router.env': port => {
      const router = applicationRouter(clusterOf({}), detailsOf(fileFor(port)), undefined);
      assert(router.ok);
      return withFile(router.value.files.get('router.env') ?? '', `-h 127.0.0.1 -p ${port}`);
    },
    '`pgaf connect node`': port => {
      const certificateFile = join(temporaryFolder(), 'the cluster & its.crt');
      writeFileSync(certificateFile, readFileSync(join(server.data, 'server.crt')));
      return [
        ...writers.node,
        ...routedSnippet(named('node'), detailsOf(fileFor(port)), {port, certificateFile}).lines,
        'select',
      ];
    },
  };

  test.each(Object.entries(ways))('with %s logs in, and gives a stranger no password', async (_, way) => {
    expect(await statusOf(way(server.port))).toBe(0);
    const {port, seen} = await startImpostor();
    expect(await statusOf(way(port))).not.toBe(0);
    expect(seen.connections).toBeGreaterThan(0);
    expect(seen.passwords).toEqual([]);
  });

  test('reads no old rows with DATABASE_READ_URL from a standby that follows nobody', {timeout: 120_000}, async () => {
    const [standby, writer] = [await server.standby(), await server.client()];
    const reader = await standby.client();
    await reader.query("alter system set primary_conninfo = ''");
    await reader.query('select pg_reload_conf()');
    await expect
      .poll(async () => (await reader.query('table pg_stat_wal_receiver')).rowCount, {timeout: 60_000})
      .toBe(0);
    await writer.query('create table newer ()');
    await Promise.all([reader.end(), writer.end()]);
    const file = fileFor(server.port).replaceAll('@127.0.0.1:', `@127.0.0.1:${standby.port},127.0.0.1:`);
    expect(await statusOf(withFile(file, `-c 'table newer' "$DATABASE_READ_URL"`))).toBe(0);
  });
});

test.each(frameworks)(
  '$name verifies a default cluster, and demands nothing of one without TLS or a foreign one',
  framework => {
    const local = {port: 5000, certificateFile: '/router/cluster.crt'};
    const verifies = /channel_?binding\W+require|(sslrootcert=|Root Certificate=')\/router\/cluster\.crt/i;
    expect(routedSnippet(framework, detailsOf(fileFor(1)), local).lines.join()).toMatch(verifies);
    for (const details of [detailsOf(fileFor(1, 'none')), detailsOf(undefined, 'postgres://db:1/app?sslmode=require')])
      expect(routedSnippet(framework, details, {port: 5000}).lines.join()).not.toMatch(/binding|rootcert|verify/i);
  },
);

test('clients get a copy of the certificate only if all nodes keep showing it', () => {
  const [one, other, short] = [selfSigned(), selfSigned(), selfSigned(365)];
  const of = (...outputs: string[]) =>
    clusterCertificate(
      outputs.flatMap(each => parseNodeCertificate(each) ?? []),
      Date.now(),
    );
  expect(of(`gate 08\n${one}`, '', `gate 08\n${one}`)).toEqual({text: new X509Certificate(one).toString()});
  expect(of(`gate 08\n${one}`, `gate 07\n${one}`)).toEqual({lack: expect.stringContaining('pgaf apply --rolling')});
  expect(of(`gate 08\n${one}`, `gate 08\n${other}`)).toEqual({lack: expect.stringContaining('in a minute')});
  expect(of(`gate 08\n${short}`)).toEqual({lack: expect.stringContaining('expires')});
  expect(of('gate 08\ncat: no such file')).toEqual({lack: expect.stringContaining('could read no')});
});
