import {chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterEach, beforeEach, expect, test, vi} from 'vitest';
import {current, problemOf, type Sample} from '../../source/cluster/sample.ts';
import type {PostgresReading} from '../../source/cluster/servers/postgres-reading.ts';
import type {DiskReading, NodeIdentity} from '../../source/cluster/snapshot.ts';
import {readNodeOnce} from '../../source/postgres/read-node.ts';
import {type LocalHost, openLocalHost} from '../docker/local-host.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

const answer = readFileSync(new URL('../fixtures/postgres/primary.txt', import.meta.url), 'utf8').trim();

/** A fake docker that runs the container's command on this machine. */
const docker = `#!/bin/sh
[ -e "$PGDATA/../gone" ] && { echo 'Error: No such container: pg_node1' >&2; exit 1; }
while [ "$1" != sh ]; do
  case "$1" in -e) case "$2" in PGDATA=*) ;; *) export "$2" ;; esac; shift ;; esac
  shift
done
exec "$@"
`;
/** A fake psql that answers each query until it is asked to quit. */
const psql = `#!/bin/sh
while read -r word rest; do
  case "$word $rest" in
    'execute pgaf_reading'*) while [ -e "$PGDATA/../busy" ]; do sleep 0.05; done; cat "$PGDATA/../answer" ;;
    '\\q ') exit 0 ;;
  esac
done
`;

let folder: string;
let host: LocalHost;

beforeEach(() => {
  folder = temporaryFolder();
  mkdirSync(join(folder, 'data/pg_wal'), {recursive: true});
  write('data/PG_VERSION', '15\n');
  write('data/postmaster.pid', `${process.pid}\n/data\n1766272147\n5432\n/run/postgresql\n*\n  1 2\nready\n`);
  write('answer', `${answer}\n`);
  for (const [name, script] of Object.entries({docker, psql})) {
    write(name, script);
    chmodSync(join(folder, name), 0o755);
  }
  host = openLocalHost('vm1', {PATH: `${folder}:${process.env.PATH}`, PGDATA: join(folder, 'data'), HOME: folder});
});

afterEach(() => host.close());

function write(name: string, text: string): void {
  writeFileSync(join(folder, name), text);
}

/** Returns everything from one reading of the node. */
async function look() {
  const identities: NodeIdentity[] = [];
  const postgres: Sample<PostgresReading>[] = [];
  const disks: Sample<DiskReading>[] = [];
  readNodeOnce(
    {host, docker: ['docker'], container: 'pg_node1', port: 5432, clock: {now: Date.now, random: () => 0}},
    {
      identity: identity => identities.push(identity),
      postgres: sample => postgres.push(sample),
      seldom: () => undefined,
      setup: () => undefined,
      errors: () => undefined,
      disk: sample => disks.push(sample),
    },
  );
  await vi.waitFor(() => expect(disks).toHaveLength(1), {timeout: 60_000});
  expect(postgres).toHaveLength(1);
  return {identities, postgres: postgres[0], disk: disks[0]};
}

test("one command in the container reads the node's identity, its PostgreSQL and its disk", async () => {
  const {identities, postgres, disk} = await look();
  expect(identities).toHaveLength(1);
  expect(current(postgres)?.replication).toHaveLength(2);
  expect(current(disk)?.filesystems[0]?.totalBytes).toBeGreaterThan(0);
  expect(host.ran).toHaveLength(1);
});

test('where PostgreSQL is down, the disk is read all the same', async () => {
  rmSync(join(folder, 'data/postmaster.pid'));
  const {postgres, disk} = await look();
  expect(problemOf(postgres)?.message).toBe(
    'PostgreSQL in pg_node1 on vm1 does not run, or does not listen on port 5432',
  );
  expect(current(disk)?.filesystems[0]?.totalBytes).toBeGreaterThan(0);
});

test('a missing container is the error of both readings', async () => {
  write('gone', '');
  const {postgres, disk} = await look();
  expect([problemOf(postgres)?.kind, problemOf(disk)?.kind]).toEqual(['container-missing', 'container-missing']);
});

test('an answer that comes after the timeout still counts', async () => {
  write('busy', '');
  const postgres: Sample<PostgresReading>[] = [];
  const disks: Sample<DiskReading>[] = [];
  const deadlines: (() => void)[] = [];
  const after = (_milliseconds: number, run: () => void) => {
    deadlines.push(run);
    return () => undefined;
  };
  readNodeOnce(
    {host, docker: ['docker'], container: 'pg_node1', port: 5432, clock: {now: Date.now, random: () => 0}},
    {
      identity: () => undefined,
      postgres: sample => postgres.push(sample),
      seldom: () => undefined,
      setup: () => undefined,
      disk: sample => disks.push(sample),
    },
    {now: Date.now, after},
  );
  for (const run of deadlines) run();
  rmSync(join(folder, 'busy'));
  await vi.waitFor(() => expect(disks).toHaveLength(2), {timeout: 60_000});
  for (const samples of [postgres, disks])
    expect(samples.map(sample => problemOf<unknown>(sample)?.kind)).toEqual(['timeout', undefined]);
});
