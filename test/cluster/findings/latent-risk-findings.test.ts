import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import type {Finding} from '../../../source/cluster/assessment.ts';
import {startScriptRevision} from '../../../source/cluster/readings/containers/start-script-revision.ts';
import type {MonitorReading} from '../../../source/cluster/servers/monitor-reading.ts';
import type {DiskReading, HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {cluster, deadHost, host, now, sample} from '../example-cluster.ts';

const disk: DiskReading = {
  filesystems: [
    {
      holds: 'data',
      device: '/dev/vda1',
      mount: '/var/lib/postgres',
      totalBytes: 1e11,
      usedBytes: 3e10,
      freeBytes: 7e10,
    },
  ],
  walBytes: 0,
  logBytes: 0,
  leftovers: [],
};
const seeing = (more: Partial<DiskReading>): HostSnapshot => host(2, {nodeDisk: sample({...disk, ...more})});

function judged(second: HostSnapshot, reading: Partial<MonitorReading> = {}) {
  return assess(cluster({hosts: [host(1), second, host(3)], reading}), now);
}

const found = (findings: readonly Finding[], code: string, node: string | null = 'pg_node2') =>
  findings.find(finding => finding.code === code && finding.node === node);

const day = 86_400_000;

test.each([
  ['R16', 'the state of pg_autoctl would go with its container', {keepsState: false}, /not on a volume/],
  ['R36', '/tmp keeps the pidfile', {keepsPidfile: true}, /^after a power cut .* may not start$/],
  [
    'certificate-expires',
    'a certificate that nobody checks has expired',
    {certificate: {expiresAt: now - day, isSelfSigned: true}},
    /has expired$/,
  ],
] as const)('%s is reported on a healthy cluster, and the verdict stays healthy: %s', (code, _name, more, title) => {
  const {findings, verdict} = judged(seeing(more));
  expect(found(findings, code)).toMatchObject({severity: 'info', title: expect.stringMatching(title)});
  expect(verdict.level).toBe('healthy');
});

test("the fix that recreates the primary's container has a warning", () => {
  const hosts = [1, 2].map(id => host(id, {nodeDisk: sample({...disk, keepsPidfile: true})}));
  const {findings} = assess(cluster({hosts: [...hosts, host(3)]}), now);
  expect(found(findings, 'R36', 'pg_node1')?.remedy).toMatch(/while pg_node1 is the primary: writes would stop$/);
  expect(found(findings, 'R36', 'pg_node2')?.remedy).toMatch(/when the container is created again$/);
});

test('a correct setup raises no finding about latent risks', () => {
  const certificate = {expiresAt: now + 40 * day, isSelfSigned: false};
  const {findings} = judged(seeing({keepsState: true, keepsPidfile: false, certificate}));
  expect(findings.map(({code}) => code)).toEqual(['R19']);
});

test('a certificate that others check is urgent in its last week', () => {
  const expiring = (days: number) => seeing({certificate: {expiresAt: now + days * day, isSelfSigned: false}});
  expect(found(judged(expiring(20)).findings, 'certificate-expires')?.severity).toBe('info');
  expect(found(judged(expiring(3)).findings, 'certificate-expires')?.severity).toBe('warning');
});

test('the self-signed certificate that clients have a copy of is one warning in its last month', () => {
  const certificate = {expiresAt: now + 20 * day, isSelfSigned: true};
  const expiring = (revision: number) => {
    const hosts = [1, 2, 3].map(id => host(id, {nodeDisk: sample({...disk, certificate, gateRevision: revision})}));
    return assess(cluster({hosts}), now).findings.filter(
      ({code, severity}) => code === 'certificate-expires' && severity === 'warning',
    );
  };
  expect(expiring(startScriptRevision)).toMatchObject([
    {node: 'pg_node1', remedy: expect.stringMatching(/openssl x509.*need a copy of the new one/)},
  ]);
  expect(expiring(6)).toEqual([]);
});

test('a large table of events is named with its size', () => {
  const {findings} = judged(host(2), {eventTable: {rows: 4_200_000, bytes: 2 ** 31}});
  expect(found(findings, 'R53', null)?.title).toBe('the monitor keeps about 4200 thousand events, in 2.0 GB');
  expect(found(judged(host(2), {eventTable: {rows: 5000, bytes: 2 ** 20}}).findings, 'R53', null)).toBeUndefined();
});

test('during an incident, only the risk of recreating a container is still shown', () => {
  const hosts = [host(1, {nodeDisk: sample({...disk, keepsState: false, keepsPidfile: true})}), deadHost(2), host(3)];
  const codes = assess(cluster({hosts}), now).findings.map(({code}) => code);
  expect(codes).toContain('R16');
  expect(codes).not.toContain('R19');
  expect(codes).not.toContain('R36');
});

test('a machine that runs out of memory, or of space for files, is named', () => {
  const memory = {totalBytes: 8e9, availableBytes: 4e9, killed: 2, killedAt: now - 60_000};
  expect(found(judged(seeing({memory})).findings, 'out-of-memory')).toMatchObject({
    severity: 'info',
    title: 'the kernel of ubuntu24.04-2 ended a process 60 s ago, because no memory was left',
  });
  const low = {totalBytes: 8e9, availableBytes: 1e8, killed: 0};
  expect(found(judged(seeing({memory: low})).findings, 'out-of-memory')?.severity).toBe('warning');
  const [filesystem] = disk.filesystems;
  if (filesystem === undefined) throw new Error('the example has a filesystem');
  const few = {...filesystem, inodes: {total: 1000, free: 5}};
  expect(found(judged(seeing({filesystems: [few]})).findings, 'R32')).toMatchObject({
    severity: 'critical',
    title: expect.stringContaining('room for only 5 more files'),
  });
});
