import {spawnSync} from 'node:child_process';
import {randomBytes} from 'node:crypto';
import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gunzipSync, gzipSync, zstdCompressSync} from 'node:zlib';
import {describe, expect, onTestFinished, test, vi} from 'vitest';
import {backupTotal} from '../../source/backup/backup-total.ts';
import {foundByTestRestore} from '../../source/backup/check/read-data.ts';
import {verifyBackup, verifyScript} from '../../source/backup/check/verify-backup.ts';
import {bytesOf} from '../../source/backup/description.ts';
import type {WalRetentionSession} from '../../source/backup/retain-wal.ts';
import {type BackupRequest, takeBackup} from '../../source/backup/take-backup.ts';
import {fromUndamagedNode, knownDamage} from '../../source/backup/undamaged-source.ts';
import {lacksZstd} from '../../source/backup/unpack-function.ts';
import type {DamagedNode} from '../../source/cluster/readings/backups/backup-readings.ts';
import type {ServingNode} from '../../source/exec/node-session.ts';
import {bad, good} from '../../source/outcome/outcome.ts';
import type {HostConnection} from '../../source/ssh/host-connection.ts';
import {description} from './description.ts';
import {type Answer, mockHost} from './mock-host.ts';

const node = (id: number, role: ServingNode['role']): ServingNode => ({
  ...{node: `pg_node${id}`, host: `vm${id}`, container: `pg_node${id}`, port: 5432, role},
});
const [primary, standby] = [node(1, 'primary'), node(2, 'standby')];
const watcherOn = (host: string) => ({host, prefix: ['env'], volume: 'watcher', user: 1000});
const facts = {
  systemIdentifier: '7000000000000000001',
  version: '15.18',
  bytes: 1000,
  tablespaces: 0,
  segmentBytes: 16_777_216,
};
const positions =
  'pg_basebackup: write-ahead log start point: 0/2000028 on timeline 3\npg_basebackup: write-ahead log end point: 0/3000060\n';

/** The answer of a command whose output the node compresses. */
function compressed(
  content: string | Buffer,
  compress: (content: string | Buffer) => Buffer = gzipSync,
  messages = positions,
): Answer {
  const report = `0+1 records in\n0+1 records out\n${content.length} bytes copied, 0.1 s, 1 kB/s\n`;
  return {stdout: compress(content), stderr: `${messages}${report}`};
}

/** What the programs of a healthy cluster print; a test changes some of it. */
function healthyAnswer(command: string, statement = ''): Answer {
  if (command.includes('stat -c %u')) return {stdout: '999 999 /var/lib/postgres/pgaf\n'};
  if (command.includes('pg_current_wal_flush_lsn')) return {stdout: '0/5000000\n'};
  if (command.includes('pg_basebackup')) return compressed('the data ');
  if (command.includes('tar -cf')) return compressed('the newest WAL');
  if (statement.includes('pg_control_recovery')) return {stdout: '3\n'};
  if (statement.includes('pg_last_wal_replay_lsn')) return {stdout: '0/3000060\n'};
  if (statement.includes('pg_create_physical_replication_slot')) return {stdout: `${JSON.stringify(facts)}\n`};
  if (statement.includes('pg_last_wal_receive_lsn')) return {stdout: '0/5000100\n'};
  if (command.includes('inspect')) return {stdout: 'sha256:1\n'};
  if (command.includes('--entrypoint df'))
    return {stdout: 'Filesystem 1024-blocks Used Available\noverlay 1000000 1 900000 1% /\n'};
  return {stdout: ''};
}

function stage(answer: typeof healthyAnswer = healthyAnswer) {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-backup-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const hosts = new Map([1, 2].map(id => [`vm${id}`, mockHost(`vm${id}`, answer)]));
  const adapters = {
    host: (name: string) => hosts.get(name)?.connection,
    docker: () => ['docker'],
    now: () => new Date('2026-01-15T03:12:47Z'),
    mark: 'abc',
    signal: new AbortController().signal,
  };
  const order: BackupRequest = {
    ...{cluster: 'orders', formation: 'default', folder, rate: undefined},
    source: {from: standby, primary, others: []},
    check: async () => good(undefined),
    progress: () => undefined,
    note: () => undefined,
  };
  const commandsOn = (host: string) => hosts.get(host)?.commands ?? [];
  const openSessions = () => [...hosts.values()].reduce((sum, host) => sum + host.open(), 0);
  return {folder, hosts, adapters, order, commandsOn, openSessions};
}

describe('taking a backup', () => {
  test('stores the data and the WAL up to the last acknowledged commit, and releases the WAL', async () => {
    const {folder, adapters, order, openSessions} = stage();
    const taken = await takeBackup(order, adapters);
    expect(taken).toMatchObject({
      ok: true,
      value: {
        systemIdentifier: facts.systemIdentifier,
        takenFrom: {node: 'pg_node2', role: 'standby'},
        completeUntil: '2026-01-15T03:12:47.000Z',
        wal: {timeline: 3, start: '0/2000028', end: '0/5000100'},
        files: [{name: 'base.tar.gz'}, {name: 'pg_wal.tar.gz', unpackedBytes: 14}],
        verifiedAt: null,
      },
    });
    expect(String(gunzipSync(readFileSync(join(folder, 'base.tar.gz'))))).toBe('the data ');
    expect(openSessions()).toBe(0);
  });

  test('counts the whole of PGDATA and the WAL in its progress, which ends at the stored size', async () => {
    const stderr =
      'pg_basebackup: write-ahead log start point: 0/2000028 on timeline 3\n   0/5000 kB (0%), 0/1 tablespace\n';
    const held: WalRetentionSession = {facts, ask: async () => good('0/4000000'), release: () => undefined};
    const total = backupTotal(held);
    expect(total.bytes()).toBe(facts.bytes + 2 * facts.segmentBytes);
    total.hear(Buffer.from(`${stderr}9000/9000 kB (100%), 0/1 tablespace\n`));
    await total.settled();
    expect(total.bytes()).toBe(5000 * 1024 + 4 * facts.segmentBytes);

    const {adapters, order} = stage();
    const told: number[][] = [];
    const taken = await takeBackup({...order, progress: (...both) => told.push(both)}, adapters);
    const stored = taken.ok ? bytesOf(taken.value) : 0;
    expect(told.at(-1)).toEqual([stored, stored]);
  });

  test('copies the WAL files from the end of the base backup on', async () => {
    const {adapters, order, commandsOn} = stage();
    await takeBackup(order, adapters);
    expect(commandsOn('vm2').find(each => each.includes('tar -cf'))).toMatch(/wal 0000000000000003 0000000000000005$/);
  });

  test('copies a WAL file even if the base backup ends exactly at the start of the next one', async () => {
    const full = positions.replace('0/3000060', '0/3000000');
    const {adapters, order, commandsOn} = stage((command, statement) =>
      command.includes('pg_basebackup') ? compressed('', gzipSync, full) : healthyAnswer(command, statement),
    );
    await takeBackup(order, adapters);
    expect(commandsOn('vm2').find(each => each.includes('tar -cf'))).toMatch(/wal 0000000000000002 0000000000000005$/);
  });

  test.each([
    ['vm2', {bytes: 5, sha256: 'a'.repeat(64)}, ['pg_wal.tar.gz']],
    ['vm3', {bytes: gzipSync('the data ').length}, ['base.tar.gz', 'pg_wal.tar.gz']],
  ])(
    'a watcher on %s transfers the data over SSH only if the standby is on another VM',
    async (host, stored, written) => {
      const {folder, adapters, order} = stage((command, statement) => ({
        ...healthyAnswer(command, statement),
        ...(command.includes('sha256sum') && {stdout: `${'a'.repeat(64)}  -\n5\n`}),
      }));
      const taken = await takeBackup({...order, watcher: watcherOn(host)}, adapters);
      expect(taken).toMatchObject({value: {files: [{...stored, unpackedBytes: 9}, {unpackedBytes: 14}]}});
      expect(readdirSync(folder)).toEqual(written);
    },
  );

  test.each([
    ['a refused login', 'pg_basebackup: error: no pg_hba.conf entry', true],
    ['a failure during the copy', `${positions}pg_basebackup: error: could not read COPY data`, false],
  ])(
    "after %s, a watcher removes its container, and uses the node's socket only if nothing was copied",
    async (_what, stderr, isRepeated) => {
      const {adapters, order, commandsOn} = stage((command, statement) =>
        command.includes('--volumes-from') ? {stdout: '', stderr, exitCode: 1} : healthyAnswer(command, statement),
      );
      const note = vi.fn();
      expect(await takeBackup({...order, note, watcher: watcherOn('vm2')}, adapters)).toMatchObject({ok: isRepeated});
      expect(commandsOn('vm2')).toContain('docker rm --force pgaf-copy-baseabc');
      expect(note.mock.calls).toEqual(
        isRepeated ? [[expect.stringMatching(/through pgaf.*no pg_hba.conf entry/)]] : [],
      );
    },
  );

  test('ends when PostgreSQL does not answer', async () => {
    vi.useFakeTimers({toFake: ['setTimeout', 'clearTimeout']});
    onTestFinished(() => void vi.useRealTimers());
    const {adapters, order, openSessions} = stage((command, statement) =>
      statement?.includes('pg_create_physical') === true ? {stdout: ''} : healthyAnswer(command, statement),
    );
    const taking = takeBackup(order, adapters);
    await vi.advanceTimersByTimeAsync(600_000);
    expect(await taking).toMatchObject({ok: false, problem: {message: expect.stringContaining('pg_node2')}});
    expect(openSessions()).toBe(0);
  });

  test('says that it does not know the newest commits when the primary does not answer', async () => {
    const {adapters, order} = stage((command, statement) =>
      command.includes('pg_current_wal_flush_lsn') ? {stdout: '', exitCode: 2} : healthyAnswer(command, statement),
    );
    expect(await takeBackup(order, adapters)).toMatchObject({ok: true, value: {completeUntil: null}});
  });

  test.each([
    ['a tablespace', {...facts, tablespaces: 1}, /tablespaces/],
    ['too little room', {...facts, bytes: 1e12}, /no room/],
  ])('copies nothing with %s', async (_what, found, message) => {
    const {adapters, order, commandsOn, openSessions} = stage((command, statement) =>
      statement?.includes('pg_create_physical') === true
        ? {stdout: `${JSON.stringify(found)}\n`}
        : healthyAnswer(command, statement),
    );
    const check: BackupRequest['check'] = async ({bytes}) =>
      bytes > 1e9 ? bad('configuration', 'no room') : good(undefined);
    expect(await takeBackup({...order, check}, adapters)).toMatchObject({
      ok: false,
      problem: {message: expect.stringMatching(message)},
    });
    expect(commandsOn('vm2').filter(each => each.includes('pg_basebackup'))).toEqual([]);
    expect(openSessions()).toBe(0);
  });

  test.each<[string, Answer, RegExp]>([
    [
      'the words of pg_basebackup',
      {...compressed('half', gzipSync, 'could not read\n'), exitCode: 1},
      /pg_basebackup .*could not read/,
    ],
    ['a lost connection', {stdout: 'half', lost: {kind: 'closed', message: 'vm2 is gone'}}, /vm2 is gone/],
    [
      'a change of the primary',
      compressed('', gzipSync, positions.replace('timeline 3', 'timeline 2')),
      /the primary changed/,
    ],
    ['an unknown size', {stdout: gzipSync(''), stderr: positions}, /size of its output/],
  ])('fails with %s', async (_what, answer, message) => {
    const {adapters, order, openSessions} = stage((command, statement) =>
      command.includes('pg_basebackup') ? answer : healthyAnswer(command, statement),
    );
    expect(await takeBackup(order, adapters)).toMatchObject({
      ok: false,
      problem: {message: expect.stringMatching(message)},
    });
    expect(openSessions()).toBe(0);
  });
});

describe('a node with a wrong checksum', () => {
  const page = 'checksum verification failed in file "./base/5/16384", block 0: calculated D7EE but expected C11';
  const stderr = `WARNING:  ${page}\npg_basebackup: error: checksum error occurred\n`;

  async function taken(damaged: readonly string[], known: readonly DamagedNode[] = []) {
    const read: string[] = [];
    const copy = (from: ServingNode) => {
      read.push(from.node);
      const {adapters, order} = stage((command, statement) =>
        command.includes('pg_basebackup') && damaged.includes(from.node)
          ? {stdout: 'half', exitCode: 1, stderr}
          : healthyAnswer(command, statement),
      );
      return takeBackup({...order, source: {...order.source, from}}, adapters);
    };
    const source = {from: standby, primary, others: []};
    return {read, outcome: await fromUndamagedNode(source, known, copy, {note: () => undefined, now: () => 7})};
  }

  test('is named in a backup from the next node, and is not read again', async () => {
    const damagedNodes = [{node: 'pg_node2', at: 7, reason: page}];
    const outcome = {value: {takenFrom: {node: 'pg_node1'}, damagedNodes}};
    expect(await taken(['pg_node2'])).toMatchObject({read: ['pg_node2', 'pg_node1'], outcome});
    expect(await taken(['pg_node2'], damagedNodes)).toMatchObject({read: ['pg_node1'], outcome});
  });

  test('fails the backup if every node has one', async () => {
    const {outcome} = await taken(['pg_node1', 'pg_node2']);
    expect(outcome).toMatchObject({problem: {message: expect.stringMatching(/every node .*pg_node2: .*pg_node1: /)}});
  });

  test('is also one whose backup fails pg_amcheck, unless the next backup fails too', () => {
    const reason = `${foundByTestRestore}: heap table`;
    const testRestore = {result: 'failed', triedAt: description.endedAt, reason, isOfSource: true} as const;
    const first = {name: '', folder: '', description, trial: testRestore};
    const damagedNodes = [...knownDamage(first, {hosts: []})];
    expect(damagedNodes).toMatchObject([{node: 'pg_node2', reason}]);
    expect(knownDamage({...first, description: {...description, damagedNodes}}, {hosts: []})).toEqual([]);
  });
});

describe('verifying a backup', () => {
  async function verified(answer: typeof healthyAnswer, writer?: ReturnType<typeof watcherOn>) {
    const {folder, adapters, order, hosts} = stage(answer);
    const taken = await takeBackup(order, adapters);
    if (!taken.ok) throw new Error(taken.problem.message);
    const more = {...adapters, writer, bytesPerSecond: undefined, progress: () => undefined};
    return {verification: await verifyBackup({folder, description: taken.value}, [standby, primary], more), hosts};
  }

  test('sends both files to pg_verifybackup in a container that is removed', async () => {
    const {verification, hosts} = await verified(healthyAnswer);
    expect(verification).toEqual({kind: 'sound', host: 'vm2'});
    expect(String(gunzipSync(hosts.get('vm2')?.received() ?? ''))).toBe('the data the newest WAL');
    expect(hosts.get('vm2')?.commands.at(-1)).toMatch(/^docker run --rm -i --network none/);
  });

  test.each([
    ['vm2', true],
    ['vm3', false],
  ])('the container mounts the backup of a watcher on %s only if that is its own host', async (host, isMounted) => {
    const {verification, hosts} = await verified(healthyAnswer, watcherOn(host));
    expect(verification).toEqual({kind: 'sound', host: 'vm2'});
    expect(hosts.get('vm2')?.commands.at(-1)?.includes('--volume watcher:/watcher:ro')).toBe(isMounted);
    expect(hosts.get('vm2')?.received().length === 0).toBe(isMounted);
  });

  test('converts a backup with zstd to gzip for an image that lacks zstd', async () => {
    const files = ['the data ', 'the newest WAL'].map(text => compressed(text, zstdCompressSync));
    const verifications = [{stdout: '', exitCode: 1, stderr: lacksZstd}, {stdout: ''}];
    const {verification, hosts} = await verified((command, statement) => {
      if (command.endsWith('zstd --version')) return {stdout: 'Zstandard CLI'};
      if (command.includes('zstd -1')) return files.shift() ?? {stdout: ''};
      return (command.includes('pg_verifybackup') && verifications.shift()) || healthyAnswer(command, statement);
    });
    expect([verification.kind, files, verifications]).toEqual(['sound', [], []]);
    const received = hosts.get('vm2')?.received() ?? Buffer.alloc(0);
    const converted = received.subarray(received.indexOf('1f8b08', 0, 'hex'));
    expect(String(gunzipSync(converted))).toBe('the data the newest WAL');
  });

  test('a connection that is lost during that conversion does not count against the backup', async () => {
    const files = [randomBytes(1e6).toString('hex'), 'WAL'].map(text => compressed(text, zstdCompressSync));
    const lost = bad('closed', 'the connection was lost').problem;
    const verifications = [
      {stdout: '', exitCode: 1, stderr: lacksZstd},
      {stdout: '', lost},
    ];
    const {verification} = await verified((command, statement) => {
      if (command.endsWith('zstd --version')) return {stdout: 'Zstandard CLI'};
      if (command.includes('zstd -1')) return files.shift() ?? {stdout: ''};
      return (command.includes('pg_verifybackup') && verifications.shift()) || healthyAnswer(command, statement);
    });
    expect(verification).toEqual({kind: 'not run', problem: lost});
  });

  test('says what pg_verifybackup has found', async () => {
    const {verification} = await verified((command, statement) =>
      command.includes('pg_verifybackup')
        ? {stdout: '', exitCode: 10, stderr: 'checksum mismatch for file "base/1/2"'}
        : healthyAnswer(command, statement),
    );
    expect(verification).toMatchObject({kind: 'damaged', problem: {message: expect.stringContaining('base/1/2')}});
  });

  test('finds no fault when the connection is lost, and sends nothing more', async () => {
    const size = 16 * 1024 * 1024;
    const {verification, hosts} = await verified((command, statement) => {
      if (command.includes('pg_verifybackup')) return {stdout: '', lost: {kind: 'internal', message: 'vm2 is gone'}};
      if (command.includes('pg_basebackup'))
        return compressed(Buffer.alloc(size), content => gzipSync(content, {level: 0}));
      return healthyAnswer(command, statement);
    });
    expect(verification).toMatchObject({kind: 'not run', problem: {message: 'vm2 is gone'}});
    expect(hosts.get('vm2')?.received().length).toBeLessThan(size);
  });

  test.each([
    ['is sound', 0, 0],
    ['has a fault', 1, 10],
    ['was not checked without the program', 127, 1],
    ['was not checked when the program was killed', 137, 1],
  ])('says that the backup %s: %d', (_what, status, expected) => {
    const programs = mkdtempSync(join(tmpdir(), 'pgaf-programs-'));
    onTestFinished(() => rmSync(programs, {recursive: true}));
    for (const name of ['mkdir', 'chmod', 'head', 'tar', 'cat', 'nice']) {
      writeFileSync(join(programs, name), `#!/bin/sh\nexit ${name === 'nice' ? status : 0}\n`, {mode: 0o755});
    }
    const ended = spawnSync('/bin/sh', ['-c', verifyScript, 'verify', '0'], {env: {PATH: programs}});
    expect(ended.status).toBe(expected);
  });

  test('ends when it is interrupted, also while a host does not answer', async () => {
    const {folder, adapters, hosts} = stage();
    const ending = new AbortController();
    const run: HostConnection['run'] = (_argv, {signal}) =>
      new Promise(resolve => {
        signal?.addEventListener('abort', () => resolve(bad('cancelled', 'interrupted')));
      });
    const host = (name: string) => {
      const connection = hosts.get(name)?.connection;
      return connection && {...connection, run};
    };
    const more = {host, signal: ending.signal, bytesPerSecond: undefined, progress: () => undefined};
    const checking = verifyBackup({folder, description}, [standby, primary], {...adapters, ...more});
    ending.abort();
    expect(await checking).toMatchObject({kind: 'not run', problem: {message: 'interrupted'}});
  });

  test('is skipped if no host would keep a tenth of its disk free', async () => {
    const {verification, hosts} = await verified((command, statement) =>
      command.includes('--entrypoint df')
        ? {stdout: 'Filesystem 1024-blocks Used Available\noverlay 1000000 910000 90000 91% /\n'}
        : healthyAnswer(command, statement),
    );
    expect(verification).toMatchObject({
      kind: 'not run',
      problem: {
        message: expect.stringMatching(
          /^vm2 has 88 MB free for Docker, and needs 98 MB: .* for a copy of the data.*vm1/,
        ),
      },
    });
    expect([...hosts.values()].flatMap(({commands}) => commands).join()).not.toContain('pg_verifybackup');
  });

  test('takes the tenth of the space that df counts, without the blocks that only root may use', async () => {
    const {verification} = await verified((command, statement) =>
      command.includes('--entrypoint df')
        ? {stdout: 'Filesystem 1024-blocks Used Available\noverlay 1000000 410000 90000 82% /\n'}
        : healthyAnswer(command, statement),
    );
    expect(verification).toMatchObject({kind: 'sound'});
  });
});
