import {describe, expect, test} from 'vitest';
import type {ClientsReading} from '../../../source/cluster/application/clients-reading.ts';
import {assess} from '../../../source/cluster/assess.ts';
import {fillRate, isFilling, withTrend} from '../../../source/cluster/readings/disk/disk-trend.ts';
import {current, type Sample} from '../../../source/cluster/sample.ts';
import type {DiskReading, Filesystem, HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {statusDocument} from '../../../source/cluster/status-document.ts';
import {loggedError} from '../example-clients.ts';
import {cluster, failedSample, host, now, primaryReading, sample} from '../example-cluster.ts';

const gigabyte = 1024 ** 3;

function disk(freeGigabytes: number, more: Partial<Filesystem> = {}): DiskReading {
  const filesystem: Filesystem = {
    holds: 'data',
    device: '/dev/vda1',
    mount: '/var/lib/postgres',
    totalBytes: 100 * gigabyte,
    usedBytes: (100 - freeGigabytes) * gigabyte,
    freeBytes: freeGigabytes * gigabyte,
    ...more,
  };
  return {filesystems: [filesystem], walBytes: 8 * gigabyte, logBytes: 12_288, leftovers: []};
}

/** Seconds before now, and gigabytes that were free then. */
type Look = readonly [ago: number, free: number];

function looks(...seen: readonly Look[]): Sample<DiskReading> | undefined {
  let last: Sample<DiskReading> | undefined;
  for (const [ago, free] of seen) last = withTrend(last, {value: disk(free), at: now - ago * 1000, source: 'df'});
  return last;
}

function findings(...hosts: readonly HostSnapshot[]) {
  const others = [host(1), host(2), host(3)].filter(each => !hosts.some(given => given.name === each.name));
  return assess(cluster({hosts: [...hosts, ...others]}), now).findings.filter(finding => finding.code === 'R32');
}

describe('R32, a disk that is nearly full', () => {
  test.each([
    [21, undefined],
    [19, 'warning'],
    [9, 'critical'],
    [0, 'critical'],
  ])('%i %% free: %s', (free, severity) => {
    expect(findings(host(1, {nodeDisk: sample(disk(free))}))[0]?.severity).toBe(severity);
  });

  test('names the disk, what is on it, how long it lasts, and what keeps the WAL', () => {
    const slot = {name: 'pgautofailover_standby_3', nodeId: 3, active: false, retainedBytes: 4 * gigabyte};
    const [finding] = findings(
      host(1, {nodeDisk: looks([60, 18], [30, 15], [0, 12]), postgres: sample(primaryReading({slots: [slot]}))}),
    );
    expect(finding).toMatchObject({
      node: 'pg_node1',
      severity: 'critical',
      title: 'the disk of pg_node1 on ubuntu24.04-1 is 88 % full, full in about 2 min',
      evidence: [
        'df: 88 GB of 100 GB used, 12 GB left, on /var/lib/postgres',
        'it has filled by about 102 MB a second for 60 s',
        'pg_wal has 8.0 GB',
        'replication slot pgautofailover_standby_3 keeps 4.0 GB of WAL, and nothing reads it',
      ],
    });
    expect(finding?.remedy).toContain('The slot is for pg_node3. Bring it back');
    expect(finding?.remedy).toContain('Never delete files in pg_wal');
  });

  test('is reported early if it fills quickly, and not if it has plenty of space', () => {
    expect(findings(host(1, {nodeDisk: looks([60, 46], [0, 45])}))[0]?.severity).toBe('warning');
    expect(findings(host(1, {nodeDisk: looks([60, 86], [0, 80])}))).toEqual([]);
  });

  test('is forecast from the time of the reading, not of the assessment', () => {
    const title = (ago: number) => findings(host(1, {nodeDisk: looks([ago + 60, 18], [ago, 12])}))[0]?.title;
    expect(title(0)).toContain('full in about 2 min');
    expect(title(80)).toContain('full in about 40 s');
  });

  test('is reported once if a node and the monitor share it, and separately otherwise', () => {
    const reading = sample(disk(5));
    expect(findings(host(3, {nodeDisk: reading, monitorDisk: reading})).map(finding => finding.title)).toEqual([
      'the disk of pg_node3 and the monitor on ubuntu24.04-3 is 95 % full',
    ]);
    const other = sample(disk(5, {device: '/dev/vdb', mount: '/monitor'}));
    const own = findings(host(3, {nodeDisk: sample(disk(50)), monitorDisk: other}));
    expect(own.map(({node, title}) => [node, title])).toEqual([
      [null, 'the disk of the monitor on ubuntu24.04-3 is 95 % full'],
    ]);
  });

  test('is named as the WAL disk if it has only WAL', () => {
    const [data] = disk(50).filesystems;
    const [wal] = disk(1, {holds: 'WAL', device: '/dev/vdc', mount: '/wal'}).filesystems;
    if (data === undefined || wal === undefined) throw new Error('a disk has a filesystem');
    const both = {...disk(50), filesystems: [data, wal]};
    expect(findings(host(2, {nodeDisk: sample(both)})).map(finding => finding.title)).toEqual([
      'the WAL disk of pg_node2 on ubuntu24.04-2 is 99 % full',
    ]);
  });

  test('is not reported from an old reading, or after the host was lost', () => {
    const last = {value: disk(1), at: now - 5000};
    expect(findings(host(1, {nodeDisk: failedSample('not-connected', 'not connected', last)}))).toEqual([]);
    expect(findings(host(1, {nodeDisk: sample(disk(1), {at: now - 200_000})}))).toEqual([]);
  });

  test('is in `status --json`', () => {
    const snapshot = cluster({hosts: [host(1, {nodeDisk: sample(disk(0))}), host(2), host(3)]});
    const document = statusDocument(snapshot, assess(snapshot, now), now);
    expect(document.findings[0]).toMatchObject({
      code: 'R32',
      severity: 'critical',
      node: 'pg_node1',
      title: 'the disk of pg_node1 on ubuntu24.04-1 is full: PostgreSQL cannot write',
    });
    expect(document.verdict).toMatchObject({
      level: 'unknown',
      writable: null,
      summary: 'pg_node1: not certain: its disk is full',
    });
  });
});

describe('how fast a disk fills', () => {
  const rate = (...seen: readonly Look[]) => {
    const filesystem = current(looks(...seen))?.filesystems[0];
    return filesystem === undefined ? undefined : fillRate(filesystem);
  };

  test('is unknown from one reading, or from two that are close together', () => {
    expect(rate([0, 50])).toBeUndefined();
    expect(rate([5, 60], [0, 50])).toBeUndefined();
  });

  test('is measured over the last minutes', () => {
    expect(rate([600, 90], [40, 50], [0, 46])).toBeCloseTo(0.1 * gigabyte);
  });

  test('is measured again after space was freed', () => {
    expect(rate([80, 20], [60, 10], [40, 60], [20, 58], [0, 56])).toBeCloseTo(0.1 * gigabyte);
    expect(rate([40, 20], [20, 10], [0, 60])).toBeUndefined();
  });

  test('ignores a WAL segment or two', () => {
    expect(rate([60, 20], [0, 20 - 32 / 1024])).toBeUndefined();
    expect(rate([60, 20], [0, 20 - 48 / 1024])).toBeCloseTo((48 * 1024 ** 2) / 60, 0);
  });

  test('makes pgaf read it again sooner', () => {
    expect(isFilling(disk(60))).toBe(false);
    expect(isFilling(disk(20))).toBe(true);
    expect(isFilling(current(looks([60, 46], [0, 45])) ?? disk(60))).toBe(true);
  });
});

describe('a switchover away from a disk that fills', () => {
  const filling = {nodeDisk: looks([60, 12], [30, 9], [0, 6])};
  const withClients = (more: Partial<ClientsReading>) => ({
    ...filling,
    seldom: sample({setupStamp: '', clients: {only: {}, ...more}}),
  });
  const session = {pid: 7, began: 1, state: 'active', transactionSeconds: 50, waitsForStandby: false};
  const noSpace = 'could not write to file "base/pgsql_tmp/pgsql_tmp7.0": No space left on device';
  const actions = (...hosts: HostSnapshot[]) =>
    findings(...hosts)[0]?.moves?.map(move => move.kind === 'action' && move.action) ?? [];

  test('is advised if the cause stays behind', () => {
    expect(actions(host(1, filling))).toEqual(['switchover']);
  });

  test('a single reading names the client whose temporary files grow, and a measured rest overrules that', () => {
    const report = {...session, role: 'shop', application: 'reports'};
    const titles = (nodeDisk: HostSnapshot['nodeDisk'], state = 'active') =>
      findings(
        host(1, {...withClients({temporary: {bytes: 40 * gigabyte, session: {...report, state}}}), nodeDisk}),
      ).map(({title}) => title);
    expect(titles({value: disk(40), at: now, source: 'df'})).toEqual([
      expect.stringMatching(/full in about 50 s; temporary files take 40.*, most of them of shop \(reports\)/),
    ]);
    expect(titles(looks([30, 58], [0, 55]))).toEqual([expect.stringMatching(/% full; temporary files take 40/)]);
    expect(titles(looks([2, 56], [0, 55]))).toHaveLength(1);
    expect(titles(looks([30, 55.1], [0, 55]))).toEqual([]);
    expect(titles(looks([0, 40]), 'idle in transaction')).toEqual([]);
    expect(titles(looks([30, 40], [0, 40]))).toEqual([]);
  });

  test('is not advised for temporary files, for WAL that waits for the archive, or if a standby fills too', () => {
    expect(actions(host(1, withClients({temporary: {bytes: 6 * gigabyte, session}})))).toEqual(['terminate']);
    expect(actions(host(1, withClients({errors: [loggedError(noSpace)]})))).toEqual([]);
    expect(actions(host(1, withClients({unarchived: {files: 300, oldestSeconds: 30}})))).toEqual([]);
    expect(actions(host(1, filling), host(2, filling))).toEqual([]);
  });
});

test.each([
  [undefined, 25, 0, 'critical'],
  ['backup', 25, 0, undefined],
  ['temporary', 15, 0, undefined],
  ['temporary', 9, 0, 'critical'],
  ['backup', 25, 5, 'critical'],
] as const)(
  "beside pgaf's own data copy %s, a drop from 45 to %i GB free with %i GB of WAL is %s",
  (ownCopy, free, wal, severity) => {
    const value = {...disk(free), walBytes: (8 + wal) * gigabyte, ...(ownCopy && {ownCopy})};
    const nodeDisk = withTrend(looks([90, 45], [60, 45]), {value, at: now, source: 'df'});
    expect(findings(host(1, {nodeDisk}))[0]?.severity).toBe(severity);
  },
);
