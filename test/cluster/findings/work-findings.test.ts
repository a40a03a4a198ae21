import {expect, test} from 'vitest';
import {actionKinds} from '../../../source/actions/registry.ts';
import {workCommandOf} from '../../../source/bootstrap/changes/noted-work.ts';
import {parseWorkNote, type WorkNote, workNoteText} from '../../../source/cluster/readings/notes/work-note.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {chooseRepair} from '../../../source/commands/act/repair.ts';
import {requestOfFixStep, requestOfVerb} from '../../../source/commands/bootstrap/verb-request.ts';
import {fixOffer} from '../../../source/triage/fix-action.ts';
import {cluster, situationOf, withoutMonitor} from '../../actions/situation.ts';
import {description} from '../../backup/description.ts';
import {leftWork} from '../../snapshots/left-work.ts';
import {at} from '../../snapshots/snapshot.ts';

const sample = <Value>(value: Value) => ({value, at, source: 'test'});

function withNotes(snapshot: Snapshot, ...notes: readonly WorkNote[]) {
  const hosts = snapshot.hosts.map((host, index) => ({...host, work: sample(notes[index] ?? notes[0] ?? null)}));
  return situationOf({...snapshot, hosts});
}

function withoutContainersOn(snapshot: Snapshot, ...names: readonly string[]): Snapshot {
  const error = {error: {kind: 'container-missing' as const, message: 'no such container'}, at, source: 'test'};
  const hosts = snapshot.hosts.map(host =>
    names.includes(host.name) ? {...host, containers: sample([]), postgres: error} : host,
  );
  return {...snapshot, hosts};
}

const empty = withoutContainersOn(withoutMonitor(cluster()), 'vm1', 'vm2', 'vm3');

test('a bootstrap that was killed before its first container is unfinished, and ! continues it', () => {
  const situation = withNotes(empty, leftWork());
  expect(situation.assessment).toMatchObject({
    verdict: {isCreated: false, summary: 'pgaf bootstrap is unfinished: press !, or run `pgaf repair`'},
    findings: [
      {
        code: 'unfinished-work',
        title: 'pgaf bootstrap is unfinished; missing: pg_node1, pg_node2, pg_monitor, pg_node3',
      },
    ],
  });
  expect(fixOffer(situation, actionKinds).command).toEqual(['bootstrap']);
});

test('a bootstrap that still runs has no fix', () => {
  const situation = withNotes(empty, leftWork(), leftWork({isRunning: true}));
  expect(situation.assessment.verdict).toMatchObject({level: 'changing', summary: 'pgaf bootstrap runs now'});
  expect(chooseRepair(situation, undefined, true)).toMatchObject({status: 4});
});

test('a killed restore is continued with its backup and target time, and never by an empty bootstrap', () => {
  const note = leftWork({verb: 'restore', operand: 'latest', at: '2026-12-20 10:41', options: ['keep-password']});
  const situation = withNotes(empty, note);
  expect(situation.assessment.verdict.isCreated).toBeUndefined();
  expect(situation.assessment.findings).toMatchObject([
    {remedy: "Continue it: :restore latest --keep-password --at '2026-12-20 10:41'"},
  ]);
  expect(fixOffer(situation, actionKinds).command).toEqual(['restore', 'latest', '--keep-password', '--at', note.at]);
});

test('the missing container of a killed add-node is explained, and is not created with docker compose', () => {
  const note = leftWork({verb: 'add-node', operand: 'pg_node2', phase: 'changing'});
  const {findings} = withNotes(withoutContainersOn(cluster(), 'vm2'), note).assessment;
  expect(findings[0]).toMatchObject({
    title: 'pgaf add-node is unfinished; missing: pg_node2',
    remedy: 'Continue it: :add-node pg_node2',
  });
  expect(JSON.stringify(findings)).not.toContain('docker volume');
});

test('an old note of a bootstrap does not hide a lost primary or an unreachable host', () => {
  const half = withoutContainersOn(cluster(), 'vm2');
  const away = {error: {kind: 'not-connected' as const, message: 'no route'}, at, source: 'test'};
  const hosts = half.hosts.map(host =>
    host.name === 'vm1' ? {...host, link: away, containers: away, postgres: away} : host,
  );
  const {findings, verdict} = withNotes({...half, hosts}, leftWork()).assessment;
  expect(findings.map(({code}) => code)).toContain('host-unreachable');
  expect(verdict.isCreated).toBeUndefined();
});

test.each([
  ['has ended', [leftWork({phase: 'over'})]],
  ['has ended without one host', [leftWork(), leftWork({phase: 'over', serial: 2})]],
  ['runs on a cluster that exists', [leftWork({phase: 'changing', isRunning: true})]],
])('a work note that %s changes no assessment', (_what, notes) => {
  expect(withNotes(cluster(), ...notes).assessment).toEqual(situationOf(cluster()).assessment);
});

test.each([
  ['apply', [], {rolling: true, removeAccess: true}],
  ['add-node', ['pg_node4'], {rolling: true}],
  ['replace-node', ['pg_node2'], {}],
  ['rebuild-monitor', [], {}],
  ['enable-tls', [], {}],
  ['update', [], {}],
  ['restore', ['latest'], {keepPassword: true, at: '10:41'}],
] as const)('pgaf repair continues a killed %s with the same options', (verb, operands, flags) => {
  const order = requestOfVerb(verb, operands, flags);
  const command = order.ok ? workCommandOf({choices: order.value}) : undefined;
  const stored = parseWorkNote(workNoteText(leftWork({...command, phase: 'changing'})), false);
  const {continuation} = chooseRepair(withNotes(cluster(), stored ?? leftWork()), undefined, true);
  expect(continuation && requestOfFixStep(continuation)).toEqual(order);
});

test('a restore of latest is continued with the backup that it has chosen', () => {
  const backup = {name: '2026-12-20T104120Z', folder: '/backups/2026-12-20T104120Z', description};
  const operandOf = (restore: string) => workCommandOf({choices: {verb: 'restore', backup: restore}, backup})?.operand;
  expect(['latest', './copy'].map(operandOf)).toEqual([backup.name, backup.folder]);
});

test('pgaf repair --yes never changes the passwords, and only applies the rest once they are changed', () => {
  const repairOf = (phase: WorkNote['phase']) =>
    chooseRepair(withNotes(cluster(), leftWork({verb: 'change-passwords', phase})), undefined, true);
  expect(repairOf('changing')).toMatchObject({status: 4});
  expect(repairOf('finishing').continuation).toMatchObject({action: 'apply'});
});

test('pgaf repair moves a damaged primary before it continues a replace-node', () => {
  const damage = {checksumFailures: {count: 1, agoSeconds: 60, database: 'shop'}};
  const damaged = cluster({hosts: {1: {seldom: sample({setupStamp: '', damage})}}});
  const situation = withNotes(damaged, leftWork({verb: 'replace-node', operand: 'pg_node2', phase: 'changing'}));
  const chosen = chooseRepair(situation, 'unfinished-work', true);
  expect(chosen).toMatchObject({action: {kind: {id: 'switchover'}}});
  expect(chosen.continuation).toBeUndefined();
});

test.each([{verb: 'teardown'}, {verb: 'recover'}, {operand: '--force'}, {format: 2}])(
  'a work note with %j is ignored',
  more => {
    expect(parseWorkNote(JSON.stringify({format: 1, ...leftWork(), ...more}), false)).toBeUndefined();
  },
);
