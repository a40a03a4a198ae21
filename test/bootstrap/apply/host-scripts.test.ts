import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readdirSync, rmSync, truncateSync, utimesSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterEach, beforeEach, describe, expect, test} from 'vitest';
import {loopbackChange} from '../../../source/bootstrap/files/pg-hba.ts';
import {startScript} from '../../../source/bootstrap/files/start-script.ts';
import {folderScript, parseFolder} from '../../../source/bootstrap/survey/host/folder.ts';
import {withSettings} from '../fixtures.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'pgaf-host-'));
});
afterEach(() => rmSync(root, {recursive: true, force: true}));

describe('the folder of a cluster', () => {
  /** `system` stands for /opt/pgaf. Docker answers with its root folder, and with the folder of the cluster's containers. */
  function folderOf({system = join(root, 'opt'), dockerRoot = '/var/lib/docker', ofContainers = '', configured = ''}) {
    const docker = ['sh', '-c', `case $1 in info) echo '${dockerRoot}';; ps) echo ${ofContainers};; esac`, 'docker'];
    const argv = [
      '-c',
      folderScript.replaceAll('/opt/pgaf', system).replaceAll('/var/lib/containerd', join(root, 'containerd')),
      'folder',
      'orders',
      'orders',
      configured,
      ...docker,
    ];
    return parseFolder(execFileSync('sh', argv, {encoding: 'utf8', env: {PATH: process.env.PATH, HOME: root}}));
  }

  test('is /opt/pgaf where that can be created, and otherwise in the home', () => {
    expect(folderOf({})).toMatchObject({path: join(root, 'opt'), isWritable: true, isSnap: false});
    expect(folderOf({system: '/dev/null/pgaf'})).toMatchObject({path: join(root, 'pgaf/orders'), isWritable: true});
    expect(folderOf({configured: '/dev/null/pgaf'})).toMatchObject({path: '/dev/null/pgaf', isWritable: false});
  });

  test('is in the home where Docker is a snap', () => {
    expect(folderOf({dockerRoot: '/var/snap/docker/common/var-lib-docker'})).toMatchObject({
      path: join(root, 'pgaf/orders'),
      isSnap: true,
    });
  });

  test("the disk of the images is that of /var/lib/containerd with Docker 29's store, and otherwise that of data-root", () => {
    const storeWith = (status: string, dataRoot = tmpdir()) =>
      folderOf({dockerRoot: `${dataRoot}|${status}`})?.imageStore;
    const containerd = '[[driver-type io.containerd.snapshotter.v1]]';
    expect(storeWith(containerd)?.path).toBe(tmpdir());
    for (const folder of ['containerd', 'rootless']) mkdirSync(join(root, folder));
    expect(storeWith(containerd)?.path).toBe(join(root, 'containerd'));
    expect(storeWith(containerd)?.freeBytes).toBeGreaterThan(0);
    expect(storeWith('[[Backing Filesystem extfs] [Supports d_type true]]')?.path).toBe(tmpdir());
    expect(storeWith(containerd, join(root, 'rootless'))?.path).toBe(join(root, 'rootless'));
  });

  test('stays where its containers or its files are', () => {
    expect(folderOf({ofContainers: '/home/ann/pgaf/orders'})?.path).toBe('/home/ann/pgaf/orders');
    for (const folder of ['opt/pgpass', 'pgaf/orders']) mkdirSync(join(root, folder), {recursive: true});
    writeFileSync(join(root, 'opt/docker-compose.yml'), '# vm1 of the cluster orders: written by\n');
    expect(folderOf({})).toMatchObject({path: join(root, 'opt'), names: ['docker-compose.yml']});
  });
});

test('only the lines of initdb for loopback get a password', () => {
  const initdb = [
    'host    all             all             127.0.0.1/32            ',
    'host    replication     all             ::1/128                 ',
  ];
  const others = [
    'local   all   all   trust',
    'host all pgautofailover_monitor 127.0.0.1/32 trust',
    'host all all 10.0.0.1/32 trust',
    'host all all 10.0.0.21/32 trust',
  ];
  const input = [...initdb.map(line => `${line}trust`), ...others].join('\n');
  const change = loopbackChange(withSettings({authentication: 'md5'}));
  expect(execFileSync('sed', ['-e', change], {input, encoding: 'utf8'}).split('\n')).toEqual([
    ...initdb.map(line => `${line}md5`),
    ...others,
  ]);
});

describe('the log files of PostgreSQL', () => {
  function left(files: Readonly<Record<string, {days: number; megabytes: number}>>): readonly string[] {
    mkdirSync(join(root, 'log'));
    for (const [name, {days, megabytes}] of Object.entries(files)) {
      const file = join(root, 'log', name);
      writeFileSync(file, '');
      truncateSync(file, megabytes * 1e6);
      const time = Date.now() / 1000 - days * 86_400;
      utimesSync(file, time, time);
    }
    execFileSync('sh', ['-c', startScript, 'gate', 'trim-logs'], {
      env: {PATH: process.env.PATH, HOME: root, PGDATA: root, PGAF_ROLE: 'monitor'},
    });
    return readdirSync(join(root, 'log'));
  }
  const named = (day: number) => `postgresql-2026-01-0${day}_000000.log`;

  test('are deleted after 30 days, but neither the newest nor one with another name', () => {
    const old = {days: 40, megabytes: 0};
    expect(left({[named(1)]: {...old, days: 41}, [named(2)]: old, 'audit.log': old})).toEqual(['audit.log', named(2)]);
  });

  test('are deleted beyond 500 MB, the oldest first', () => {
    const files = [1, 2, 3].map(day => [named(day), {days: 4 - day, megabytes: 200}] as const);
    expect(left(Object.fromEntries(files))).toEqual([named(2), named(3)]);
  });
});
