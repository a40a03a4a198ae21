import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {cluster, host, now, sample} from '../example-cluster.ts';

test.each([
  ['a proof', true, 8, 'info', /no standby acknowledged them.*It is deleted in/],
  [
    'the mark of an older start script',
    false,
    8,
    'warning',
    /clients may have seen them succeed.*When you have saved them/,
  ],
  ['that mark and that script', false, 7, 'warning', /outdated start script deletes it in .*0-A\/waited/],
])('the finding kept-commits says what happens to data with %s', (_, hasProof, revision, severity, words) => {
  const kept = {folder: '/data.kept/timeline-1-0-A', commits: 6, ageSeconds: 9, hasData: true, waitedForStandby: true};
  const disk = {filesystems: [], walBytes: 0, logBytes: 0, leftovers: [], gateRevision: revision};
  const primary = {nodeDisk: sample({...disk, keptCommits: [{...kept, hasProof}]})};
  const finding = assess(cluster({hosts: [host(1, primary), host(2), host(3)]}), now).findings.find(
    ({code}) => code === 'kept-commits',
  );
  expect(finding?.severity).toBe(severity);
  expect(`${finding?.evidence} ${finding?.remedy}`).toMatch(words);
});
