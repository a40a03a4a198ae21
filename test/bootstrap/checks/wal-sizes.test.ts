import {expect, test} from 'vitest';
import {diskCheck} from '../../../source/bootstrap/checks/disk-check.ts';
import {firstWalParameters, growthLines} from '../../../source/bootstrap/checks/wal-sizes.ts';
import {archiveParameters} from '../../../source/bootstrap/files/archive-files.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {lackOfDiskSpace} from '../../../source/upgrade/upgrade-guards.ts';
import {bareHost, bareServer, madeHost, orders, withSettings} from '../fixtures.ts';

const gigabyte = 1024 ** 3;
const archiving = archiveParameters('orders');

function running(host: string, free: number, wal: number, parameters = {}): HostSurvey {
  const server = {
    ...bareServer,
    walBytes: wal * gigabyte,
    parameters: new Map<string, string>(Object.entries(parameters)),
  };
  return {...madeHost(host), freeBytes: free * gigabyte, servers: new Map([[host.replace('vm', 'pg_node'), server]])};
}

const bare = (free: number) => bareHost('vm1', {freeBytes: free * gigabyte});

test.each([
  ['a new node with 4 GB', bare(4), {}, 'fail'],
  ['a new node with 10 GB', bare(10), {}, 'pass'],
  ['a new node that keeps 1 GB', bare(4), {wal_keep_size: '1GB'}, 'pass'],
  ['a new node that keeps 20 GB, given without a unit', bare(10), {wal_keep_size: '20480'}, 'fail'],
  ['a node that begins to archive', running('vm1', 4, 0.1), {}, 'fail'],
  ['a node that has most of its WAL already', running('vm1', 4, 8), {}, 'pass'],
  ['a node whose size was set by hand', running('vm1', 4, 0.1, {wal_keep_size: '512MB'}), {}, 'pass'],
  ['a node that archives already', running('vm1', 4, 0.1, archiving), {}, 'warn'],
])('with an archive, the space counts the WAL that is still to come: %s', (_, survey, parameters, result) => {
  expect(diskCheck(withSettings({hasArchive: true, parameters}), survey, [survey])).toMatchObject([{result}]);
});

test('without an archive, a new node with too little space for its WAL is a warning', () => {
  expect(diskCheck(orders, bare(4), [bare(4)])).toMatchObject([
    {result: 'warn', fault: expect.stringContaining('9.0 GB more'), remedy: expect.stringContaining('wal_keep_size')},
  ]);
});

test.each([
  [
    'a standby has room only for its data',
    running('vm2', 1, 8),
    /^vm2 has 1.0 GB free, and needs 9.1 GB .* 9.0 GB of it for WAL/,
  ],
  ['a standby has room for both', running('vm2', 10, 8), /^$/],
  ['the WAL of the primary has no room to grow', running('vm1', 1, 2), /^vm1 .* needs 7.0 GB/],
  ['the primary has most of its WAL', running('vm1', 2, 8), /^$/],
])('an upgrade counts the WAL too: %s', (_, survey, lack) => {
  expect(lackOfDiskSpace({cluster: orders, surveys: [survey]}, orders.nodes.slice(1), 0.1 * gigabyte) ?? '').toMatch(
    lack,
  );
});

test.each([
  [20, {wal_keep_size: '1280MB', max_wal_size: '512MB'}, '3.3 GB'],
  [40, {wal_keep_size: '2560MB'}, '7.4 GB'],
  [200, {}, '44 GB'],
])(
  'a new cluster scales its WAL to a smallest disk of %i GB, and its plan says what fits',
  (total, parameters, most) => {
    const surveys = [total, 500].map((each, index) =>
      bareHost(`vm${index + 1}`, {usedBytes: 3 * gigabyte, freeBytes: (each - 3) * gigabyte}),
    );
    expect(firstWalParameters(orders, surveys)).toEqual(parameters);
    expect(growthLines(withSettings({watch: true}), surveys)).toEqual([expect.stringContaining(`grow to ${most},`)]);
    expect(growthLines(orders, [...surveys, madeHost('vm3')])).toEqual([]);
  },
);

test('the plan says up to which size all backups of the schedule fit', () => {
  const surveys = ['vm1', 'vm2'].map(name => bareHost(name, {usedBytes: 3 * gigabyte, freeBytes: 37 * gigabyte}));
  // 27 GB remain beside the WAL and the reserve, for the data, the two copies of an undo, and a third of the data for each backup.
  expect(growthLines(withSettings({watch: true}), surveys, 7)).toEqual([
    'The databases may grow to 7.4 GB, beside WAL, 2 backups and an undo.',
    'All 7 backups fit while the databases are below 5.1 GB.',
  ]);
});
