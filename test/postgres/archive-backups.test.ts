import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {archiveScript, parseArchiveBackups} from '../../source/postgres/archive-backups.ts';

// Real output of pgBackRest 2.45, without the sizes and the WAL files.
const identifier = '7723568496971535863';
const database = `{"id":1,"repo-key":1,"system-id":${identifier},"version":"15"}`;
const backup =
  '{"database":{"id":1,"repo-key":1},"error":false,"label":"20261226-111039F","timestamp":{"start":1798283439,"stop":1798283483},"type":"full"}';

const now = 1_798_300_000_000;

function info(backups: string, databases: string, code: number, message: string, ofRepository = message): string {
  const repository = `{"cipher":"none","key":1,"status":{"code":${code},"message":"${ofRepository}"}}`;
  const status = `{"code":${code},"lock":{"backup":{"held":false}},"message":"${message}"}`;
  return `[{"backup":[${backups}],"cipher":"none","db":[${databases}],"name":"orders","repo":[${repository}],"status":${status}}]`;
}

test.each([
  [identifier, info(backup, database, 0, 'ok'), 1_798_283_483_000, 'ok'],
  [identifier, info('', database, 2, 'no valid backups'), null, 'no valid backups'],
  [identifier, info('', '', 1, 'missing stanza path'), null, 'missing stanza path'],
  ['7723568400000000000', info(backup, database, 0, 'ok'), null, 'it holds the data of another cluster'],
])('the newest backup of the cluster is found in the archive (%#)', (own, printed, newestAt, status) => {
  expect(parseArchiveBackups(`${own}\nWARN: something\n${printed}\n`, now)).toEqual({
    ok: true,
    value: {
      backups: {
        tool: 'pgbackrest',
        stanza: 'orders',
        newestAt,
        status,
        ...(newestAt !== null && {oldestAt: expect.any(Number)}),
      },
    },
  });
});

test.each([
  [info('', '', 99, 'other', '[PathOpenError] Permission denied'), /cannot read its repository: .*Permission denied/],
  ['[]', /did not describe/],
  ['[{"na', /did not describe/],
])('an archive that cannot be read is not called empty (%#)', (printed, message) => {
  expect(parseArchiveBackups(`${identifier}\n${printed}`, now)).toMatchObject({
    problem: {message: expect.stringMatching(message)},
  });
});

test.each([
  [
    backup.replace('"error":false', '"error":true').replace('1798283483', '1798290000'),
    'pages whose checksum is wrong',
  ],
  [backup.replace('1798283483', '1898283483'), 'a date in the future'],
])('a newer backup with a flaw does not count (%#)', (flawed, flaw) => {
  const parsed = (backups: string) => parseArchiveBackups(`${identifier}\n${info(backups, database, 0, 'ok')}`, now);
  const leftOut = `pgaf does not count 1 backup with ${flaw}`;
  expect(parsed(`${backup},${flawed}`)).toMatchObject({value: {backups: {newestAt: 1_798_283_483_000, leftOut}}});
  expect(parsed(flawed)).toMatchObject({value: {backups: {newestAt: null, leftOut}}});
});

test('pgBackRest is asked with every option of archive_command that describes a repository, and with no other', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-archive-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  writeFileSync(join(folder, 'psql'), '#!/bin/sh\ncase "$*" in *archive_command*) echo "$COMMAND" ;; esac', {
    mode: 0o755,
  });
  writeFileSync(join(folder, 'pgbackrest'), '#!/bin/sh\necho "$*"', {mode: 0o755});
  const COMMAND = [
    'pgbackrest --stanza orders --no-config --repo1-type s3 --repo1-s3-bucket="b" --repo1-s3-region eu --compress-type zst',
    '--repo1-storage-verify-tls --repo2-host=backups --no-repo2-storage-verify-tls --pg1-path=/data archive-push %p',
  ].join(' ');
  const script = archiveScript.slice(archiveScript.indexOf('command=$('));
  expect(
    execFileSync('sh', ['-c', script], {env: {PATH: `${folder}:${process.env.PATH}`, COMMAND}, encoding: 'utf8'}),
  ).toBe(
    '--stanza=orders --no-config --repo1-type=s3 --repo1-s3-bucket=b --repo1-s3-region=eu --repo1-storage-verify-tls --repo2-host=backups --no-repo2-storage-verify-tls --log-level-file=off --output=json info\n',
  );
});
