import {expect, test} from 'vitest';
import {parseArchiveBackups} from '../../source/postgres/archive-backups.ts';

// Real output of pgBackRest 2.45, without the sizes and the WAL files.
const identifier = '7723568496971535863';
const database = `{"id":1,"repo-key":1,"system-id":${identifier},"version":"15"}`;
const backup =
  '{"database":{"id":1,"repo-key":1},"error":false,"label":"20261226-111039F","timestamp":{"start":1798283439,"stop":1798283483},"type":"full"}';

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
  expect(parseArchiveBackups(`${own}\nWARN: something\n${printed}\n`)).toEqual({
    ok: true,
    value: {tool: 'pgbackrest', stanza: 'orders', newestAt, status},
  });
});

test.each([
  [info('', '', 99, 'other', '[PathOpenError] Permission denied'), /cannot read its repository: .*Permission denied/],
  ['[]', /did not describe/],
  ['[{"na', /did not describe/],
])('an archive that cannot be read is not called empty (%#)', (printed, message) => {
  expect(parseArchiveBackups(`${identifier}\n${printed}`)).toMatchObject({
    problem: {message: expect.stringMatching(message)},
  });
});
