import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {cluster, now} from '../example-cluster.ts';

test.each([
  ['none was found', null, ['no-backup']],
  ['there is one', now - 3_600_000, []],
  ['the newest is from last month', now - 30 * 86_400_000, ['no-backup']],
  ['nobody has looked', undefined, []],
])('a cluster without a backup is said always, and is healthy all the same: %s', (_, newestBackup, codes) => {
  const {findings, verdict} = assess({...cluster({}), ...(newestBackup === undefined ? {} : {newestBackup})}, now);
  expect(findings.map(({code}) => code).filter(code => code === 'no-backup')).toEqual(codes);
  expect(verdict.level).toBe('healthy');
});
