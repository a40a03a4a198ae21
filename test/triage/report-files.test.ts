import {execFileSync} from 'node:child_process';
import {gunzipSync} from 'node:zlib';
import {expect, test} from 'vitest';
import type {LoggedError} from '../../source/cluster/application/logged-error.ts';
import {assess} from '../../source/cluster/assess.ts';
import type {LogEntry} from '../../source/logs/log-entry.ts';
import {good} from '../../source/outcome/outcome.ts';
import {encodeObservation} from '../../source/recording/recording.ts';
import {reportArchive, reportText} from '../../source/triage/report/report-files.ts';
import {readHistory} from '../../source/triage/sources/read-history.ts';
import {loggedError} from '../cluster/example-clients.ts';
import {cluster, host, now, sample} from '../cluster/example-cluster.ts';

function clusterWith(error: LoggedError) {
  const seldom = sample({setupStamp: '', clients: {only: {}, errors: [error]}});
  return cluster({hosts: [host(1, {seldom}), host(2), host(3)]});
}

async function sourcesWith(error: LoggedError) {
  const snapshot = clusterWith(error);
  const seen = {snapshot, assessment: assess(snapshot, now), docker: new Map()};
  const clock = {now: () => now + 60_000, random: () => 0};
  const audit = async () => good([]);
  const past = await readHistory({...seen, host: () => undefined, deadlineMs: 1, seconds: 30, clock, audit});
  return {...seen, now, past, witnesses: [], recorded: [], files: {files: [], missing: []}};
}

test('a support bundle has the facts of the snapshot, also if the logs are read much later', async () => {
  const sources = await sourcesWith(loggedError('division by zero'));
  expect(gunzipSync(await reportArchive('incident', sources, false)).toString()).toContain('"kind": "errors"');
});

test('a support bundle keeps long paths whole, such as those with long host names', async () => {
  const path = `hosts/${'db-1.example.com'.repeat(5)}/${'container-'.repeat(12)}settings.txt`;
  const sources = await sourcesWith(loggedError('division by zero'));
  const input = await reportArchive('incident', {...sources, files: {files: [{path, text: ''}], missing: []}}, false);
  expect(execFileSync('tar', ['-tz'], {input, encoding: 'utf8'}).split('\n')).toContain(`incident/${path}`);
});

test('a report and a support bundle have no row of a user, unless they are made with --no-redact', async () => {
  const read = await sourcesWith({...loggedError('the card of alice is blocked'), isRaised: true});
  const at = read.past.now - 1000;
  const entry = (message: string, ...lines: string[]): LogEntry => ({
    ...{at, order: at, severity: 'ERROR', level: 'error', pid: 7, component: 'postgres'},
    ...{message, text: message, lines},
  });
  const crash = 'server process (PID 7) was terminated by signal 9: Killed';
  const logs = [
    {name: 'pg_node1', entry: entry('invalid input syntax for type integer: "DE89370400440532013000"')},
    {name: 'pg_node1', entry: entry('duplicate key value', 'DETAIL:  Key (name)=(carol) already exists.')},
    {name: 'pg_node1', entry: {...entry(crash, "DETAIL:  Failed process was running: select 'bob'"), severity: 'LOG'}},
    {name: 'the monitor', entry: entry('pgaf guard refuses: pg_node2 lacks WAL')},
  ];
  const earlier = clusterWith(loggedError('time zone "bob" not recognized'));
  const sources = {
    ...read,
    past: {...read.past, sources: {...read.past.sources, logs}},
    recorded: [encodeObservation({snapshot: earlier, at: now - 1000}, undefined)],
  };
  const rowsIn = (text: string) => ['DE89', 'alice', 'bob', 'carol'].filter(value => text.includes(value));
  const bundle = async (secrets: boolean) => gunzipSync(await reportArchive('incident', sources, secrets)).toString();
  expect([rowsIn(await bundle(true)), rowsIn(reportText(sources, true))]).toEqual([
    ['DE89', 'alice', 'bob', 'carol'],
    expect.arrayContaining(['DE89']),
  ]);
  expect([rowsIn(await bundle(false)), rowsIn(reportText(sources, false))]).toEqual([[], []]);
  for (const kept of [crash, 'invalid input syntax for type integer: …', 'pg_node2 lacks WAL', 'not recognized'])
    expect(await bundle(false)).toContain(kept);
});
