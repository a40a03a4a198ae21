import {execFileSync} from 'node:child_process';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {keptCommitsLine, parseKeptCommits} from '../../source/docker/data/kept-commits.ts';
import {programText} from '../../source/programs/program-text.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';
import {stagedContainer} from './staged-container.ts';

const programs = serverPrograms();
const repair = programText('start-script/repairs/kept-commits.sh', {LISTED_COMMITS: 100, KEPT_DAYS: 14});

describe.skipIf(programs === undefined)('the proof that kept commits were not acknowledged', () => {
  let pair: Awaited<ReturnType<typeof startPrimary>>;
  let old: string;
  let history: string;
  beforeAll(async () => {
    pair = await startPrimary(programs ?? '', {user: 'shop', password: 'x', database: 'shop'});
    await ask(`create schema pgautofailover;
      create table pgautofailover.node as select 1 as nodeid, 'default' as formationid, 0 as groupid, 'n1' as nodename;
      create table pgautofailover.event (eventid serial, formationid text default 'default', groupid int default 0, nodeid int,
        reportedstate text, goalstate text, description text, reportedtli int, reportedlsn pg_lsn)`);
    const standby = await pair.primary.standby();
    await pair.shell(
      'psql -h "$(dirname "$1")" -p "$2" -c "create table lost ()"',
      standby.data,
      String(pair.primary.port),
    );
    await standby.stop();
    old = standby.data;
    await pair.shell(`echo "synchronous_standby_names = '*'" >>"$1/postgresql.auto.conf"`, old);
    const fork = await pair.shell(`sed -n 's/^START WAL LOCATION: \\([^ ]*\\).*/\\1/p' "$1/backup_label.old"`, old);
    history = `1\t${fork}\tno recovery target specified`;
  });
  afterAll(() => pair.close());

  async function ask(statements: string): Promise<void> {
    const client = await pair.primary.client();
    await client.query(statements).finally(() => client.end());
  }

  /** Runs the repair before a rewind. Each event is `NODE REPORTED GOAL`, and perhaps what the guard says, a timeline and an LSN. */
  async function isProven(events: readonly string[]) {
    const rows = events.map(line => {
      const [node, reported, goal, said, timeline = 1, lsn = '0/1'] = line.split(' ');
      const description = said === undefined ? '' : `pgaf guard ${said.replace('_', ' ')}: …`;
      return `(${node}, '${reported}', '${goal}', '${description}', ${timeline}, '${lsn}')`;
    });
    await ask(`truncate pgautofailover.event;
      insert into pgautofailover.event (nodeid, reportedstate, goalstate, description, reportedtli, reportedlsn) values ${rows.join()}`);
    const script = `${repair}
      PGDATA=$1 data=$1 history=$2 newest=2 port=$3
      report() { :; }
      sync() { :; }
      ask_about_me() { psql -XAtq -h "\${data%/*}" -p "$port" -v me=n1 -v formation=default "$@"; }
      rm -rf "$data.kept"
      if would_lose_unproven_commits; then echo 'no rewind without a copy'; fi
      would_lose_commits && keep_commits
      if would_lose_unproven_commits; then echo 'no rewind with a copy'; fi
      ${keptCommitsLine}`;
    const output = await pair.shell(script, old, history, String(pair.primary.port));
    const {keptCommits} = parseKeptCommits(output);
    expect(keptCommits).toMatchObject([{hasData: true}]);
    expect(output.match(/^no rewind.*/gm) ?? []).toEqual(
      keptCommits?.[0]?.hasProof ? [] : ['no rewind without a copy'],
    );
    return keptCommits?.[0]?.hasProof;
  }

  const lost = ['1 primary primary', '1 primary draining'];
  const promoted = (node: number) => [
    `${node} prepare_promotion stop_replication`,
    `${node} wait_primary wait_primary`,
  ];
  const confirmed = (node: number, at = '') => [`${node} report_lsn report_lsn confirms${at}`, ...promoted(node)];

  test.each([
    ['a confirmed promotion', [...lost, ...confirmed(2)]],
    ['two confirmed promotions', [...lost, ...confirmed(2), '2 primary draining', ...confirmed(3, ' 2')]],
  ])('exists after %s', async (_, events) => {
    expect(await isProven(events)).toBe(true);
  });

  test.each([
    ['without the guard', [...lost, ...promoted(2)]],
    [
      'if another node than the confirmed one was promoted',
      [...lost, '3 report_lsn report_lsn confirms', ...promoted(2)],
    ],
    [
      'if a person has overruled the guard',
      [...lost, '2 report_lsn report_lsn confirms', '1 primary draining is_overruled', ...promoted(2)],
    ],
    ['if a later promotion was not confirmed', [...lost, ...confirmed(2), '2 primary draining', ...promoted(3)]],
    ['if the node was the primary again since', [...lost, ...confirmed(2), ...lost, ...promoted(3)]],
    ['for another timeline', [...lost, ...confirmed(2, ' 2')]],
    ['if the primary lacks WAL that the winner had', [...lost, ...confirmed(2, ' 1 9/0')]],
    ['if the earlier events are deleted', confirmed(2)],
  ])('does not exist %s', async (_, events) => {
    expect(await isProven(events)).toBe(false);
  });
});

test('after 14 days, only kept data with a proof is deleted', () => {
  const {write, read, check} = stagedContainer();
  const marks = {'timeline-1-0-A': 'confirmed\n', 'timeline-2-0-B': ''};
  for (const [folder, mark] of Object.entries(marks)) {
    write(`data.kept/${folder}/commits`, 'COMMIT');
    write(`data.kept/${folder}/waited`, mark, 15 * 86_400);
  }
  check(2);
  expect(Object.keys(marks).map(folder => read(`data.kept/${folder}/commits`))).toEqual(['', 'COMMIT']);
});

test.each([
  ['nothing of a standby on the same timeline', '1 0/A x', 2, '1 0/A x', 2, ''],
  ['the end of an ancestor', '1 0/A x;2 0/C x', 3, '1 0/A x', 2, '2 0/C'],
  ['a sibling from the same LSN', '1 0/A x', 3, '1 0/A x', 2, '2 0/A'],
  ['the same timeline from another LSN', '1 0/A x', 2, '1 0/B x', 2, '1 0/A;2 0/B'],
  ['the same timeline for another reason', '1 0/A x', 2, '1 0/A y', 2, '2 0/A'],
  ['an ancestor of the same number from another LSN', '1 0/A x;2 0/F x', 3, '1 0/B x', 2, '1 0/A;2 0/B'],
  ['a promotion that the primary has not followed', '', 1, '1 0/B x', 2, '2 0/B'],
])('the WAL that the primary lacks is %s', (_, primary, newest, ownHistory, own, parts) => {
  const input = `${primary};=;${ownHistory}\n`.replaceAll(';', '\n');
  const output = execFileSync('sh', ['-c', `${repair}\nown_wal_parts ${own} ${newest} ''`], {input, encoding: 'utf8'});
  expect(output.trim().replaceAll('\n', ';')).toBe(parts);
});
