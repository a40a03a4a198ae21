import {assert, expect, test} from 'vitest';
import {retryBackup} from '../../source/backup/tasks/retry-backup.ts';
import {summarizeBackups} from '../../source/cluster/readings/backups/backup-list.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {situationOf} from '../actions/situation.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';
import {sample} from '../cluster/example-cluster.ts';
import {host, snapshot} from '../snapshots/snapshot.ts';

function withLeader(backupAt: number, problems: readonly {topic: string; text: string}[]) {
  const lead = {since: 0, wasAlone: false, hasVerdict: true, failingReceivers: [], problems};
  const backup = {at: backupAt, stamp: '', local: summarizeBackups([])};
  return snapshot({hosts: [host(1, {watching: sample({ageSeconds: 0, lead, backup})}), host(2), host(3)]});
}

test("a retry asks for no further backup if the watcher's own attempt has succeeded meanwhile", async () => {
  let seen = withLeader(1, [{topic: 'backup', text: 'the backup failed'}]);
  const action = retryBackup(clusterOf({}), {snapshot: () => seen, host: () => assert.fail('a host was asked')});
  seen = withLeader(2, []);
  const [step] = action.plan(situationOf(seen)).steps;
  assert(step?.kind === 'function');
  const tools = {note() {}, warn() {}, transferred() {}, ask: askNobody, signal: new AbortController().signal};
  expect(await step.work(tools, [])).toMatchObject({ok: true});
});
