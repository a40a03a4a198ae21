import {spawnSync} from 'node:child_process';
import {createHash} from 'node:crypto';
import {readFileSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {compressIntoFile, filterReport} from '../../../source/backup/compression.ts';
import {directCopy, writtenFileIn} from '../../../source/backup/watchers/direct-copy.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';

const node = {node: 'pg_node2', host: 'vm2', container: 'pg_node2', port: 5433, role: 'standby'} as const;
const watcher = {host: 'vm2', prefix: [], volume: 'watcher', user: 1000};

/** Runs the program of the container on this machine. */
function copied(script: string, filter: string, folder = temporaryFolder(), version = '14.20') {
  const file = "it's a file";
  const compress = compressIntoFile({format: 3, filter}, version);
  const copy = {argv: ['sh', '-c', script], compress, image: 'image', folder: '/home/one', file, mark: 'abc'};
  const {argv} = directCopy({node, docker: ['docker']}, watcher, copy);
  const words = argv.slice(argv.indexOf('image') + 1).map(word => word.replace('/watcher/backups/one', folder));
  return {...spawnSync('sh', words, {encoding: 'utf8'}), argv, folder, path: join(folder, file)};
}

test("the output goes into a private file, and the node's volumes are read-only", () => {
  const {status, stdout, path, folder, argv} = copied('printf data', 'tr a-z A-Z');
  expect(writtenFileIn(stdout)).toEqual({bytes: 4, sha256: createHash('sha256').update('DATA').digest('hex')});
  expect([status, statSync(path).mode & 0o777]).toEqual([0, 0o600]);
  expect(argv.join(' ')).toContain('--volumes-from pg_node2:ro');
  expect(copied('printf other', 'cat', folder).status, 'an existing file stays').not.toBe(0);
  expect(readFileSync(path, 'utf8')).toBe('DATA');
});

test.each([
  ['printf data; exit 3', 'cat'],
  ['printf data', '{ cat; false; }'],
])('`%s | %s` fails, and gives no checksum', (script, filter) => {
  const {status, stdout} = copied(script, filter);
  expect([status, writtenFileIn(stdout)]).toEqual([1, undefined]);
});

test('from PostgreSQL 15 on, pg_basebackup compresses, and the size comes from a test of the file', ({skip}) => {
  skip(spawnSync('zstd', ['--version']).status !== 0);
  const script = '[ "$0" = --compress=client-zstd:1 ] && head -c 3000000 /dev/zero | zstd';
  const {status, stderr} = copied(script, 'false', temporaryFolder(), '15.18');
  expect([status, filterReport(stderr).unpackedBytes]).toEqual([0, 3_000_000]);
  const cut = copied(`${script} | head -c 40`, 'false', temporaryFolder(), '17.6');
  expect([cut.status, writtenFileIn(cut.stdout)]).toEqual([1, undefined]);
});
