import {expect, test} from 'vitest';
import type {Action, Check} from '../../../source/actions/action.ts';
import {checkWithFix} from '../../../source/actions/checks/check.ts';
import {applicationPasswordChange} from '../../../source/bootstrap/changes/application-password.ts';
import {encryptionChange} from '../../../source/bootstrap/changes/encryption-change.ts';
import {teardown} from '../../../source/bootstrap/changes/teardown.ts';
import {absenceChecks} from '../../../source/bootstrap/checks/absence-checks.ts';
import {desiredArchive} from '../../../source/bootstrap/files/archive-files.ts';
import {noChoices} from '../../../source/bootstrap/files/choices.ts';
import {makeSecrets} from '../../../source/bootstrap/files/secrets.ts';
import {checksAndPlan} from '../../../source/bootstrap/plan/checks-and-plan.ts';
import {rebuildChecks} from '../../../source/bootstrap/plan/rebuild-checks.ts';
import {withRestore} from '../../../source/bootstrap/plan/restore.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {emptyNote} from '../../../source/cluster/readings/notes/cluster-note.ts';
import {upgradeNoteName} from '../../../source/cluster/readings/notes/upgrade-note.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {bad} from '../../../source/outcome/outcome.ts';
import {cluster, situationOf} from '../../actions/situation.ts';
import {at, container} from '../../snapshots/snapshot.ts';
import {bareHost, encrypting, encryptingHosts, hosts, orders, withSettings, withSsl} from '../fixtures.ts';

/** The checks and the plan for bare VMs, of which vm1 differs. */
function planned(ofFirst: Partial<HostSurvey>, desired = orders) {
  const surveys = hosts.map(host => bareHost(host, host === 'vm1' ? ofFirst : {}));
  const facts = {surveys, monitor: undefined, hosts: [], docker: new Map()};
  return {facts, ...checksAndPlan(desired, facts, noChoices, facts.docker, makeSecrets(Buffer.alloc))};
}

const refusals = (checks: readonly Check[]) =>
  checks.flatMap(check => (check.result === 'fail' ? checkWithFix(check) : [])).join('\n');
const refusalsOf = (action: Action, seen: Snapshot) => refusals(action.preflight(situationOf(seen)));

test('a bootstrap refuses nothing on bare VMs', () => {
  expect(refusals(planned({}).checks)).toBe('');
});

test.each<[string, Partial<HostSurvey>, RegExp]>([
  ['whose Docker is not known', {docker: undefined}, /Docker was not asked/],
  ['whose folder is not known', {folder: undefined}, /could not find out where the files/],
  [
    'that takes another VM for itself',
    {peers: [{address: '10.0.0.12', resolved: ['127.0.1.1'], names: [], leavesFrom: undefined}]},
    /10\.0\.0\.12 resolves to vm1 itself/,
  ],
  ['with a damaged note of an upgrade', {files: new Map([[upgradeNoteName, '{']])}, /on vm1 is damaged/],
])('a bootstrap refuses a VM %s', (_name, survey, words) => {
  expect(refusals(planned(survey).checks)).toMatch(words);
});

test('a new archive is refused without its keys', async () => {
  const [key, secret] = [{environment: 'KEY'}, {environment: 'SECRET'}];
  const backup = {archive: {s3: {endpoint: 'https://s3.test', region: 'r', bucket: 'b', key, secret}}};
  const archive = await desiredArchive({backup}, {KEY: 'known'});
  expect(refusals(planned({}, {...orders, ...(archive && {archive})}).checks)).toMatch(/keys of the archive.*SECRET/);
});

test('a restore is refused for a time that the archive does not have', () => {
  const found = planned({});
  const chosen = bad('configuration', 'the archive begins later', {remedy: 'choose a later time'});
  const target = {id: 'archive', stanza: undefined, time: 0};
  const {checks} = withRestore(found, orders, target, {...found.facts, restoredFrom: undefined, chosen});
  expect(refusals(checks)).toBe('the archive begins later; choose a later time');
});

test('only the recovery itself may continue while a recovery is unfinished', () => {
  const seen = cluster({postgres: {note: {...emptyNote, serial: 1, isRecovering: true}}});
  expect(refusals(absenceChecks(orders, seen, noChoices, at))).toContain('`pgaf recover` resumes it');
  expect(absenceChecks(orders, seen, {...noChoices, isRecovering: true}, at)).toEqual([]);
});

test('a bootstrap does not take the nodes away from a monitor that runs elsewhere', () => {
  const registration = {place: '10.0.0.99:6000/pg_auto_failover', answers: true};
  const found = orders.nodes.map(node => ({node, registration, postgres: undefined, isOrphan: true}));
  expect(refusals(rebuildChecks(orders, [], found, false))).toMatch(
    /monitor at 10\.0\.0\.99:6000; `pgaf move-monitor`/,
  );
});

test('a teardown is refused if the files belong to another account', () => {
  const remains = {host: 'vm1', unreachable: undefined, folder: '/opt/pgaf', owner: 'deploy', containers: ['pg_node1']};
  const action = teardown(orders, [{...remains, volumes: [], networks: [], files: [], strange: []}]);
  expect(refusalsOf(action, cluster())).toContain('belong to deploy, and would stay; connect as deploy');
});

test('a new password is refused while commits wait', () => {
  const shop = withSettings({database: {name: 'shop', user: 'web', from: []}});
  const action = applicationPasswordChange(shop, {user: 'web', password: 'secret'}, Buffer.alloc);
  expect(refusalsOf(action, cluster())).toBe('');
  expect(refusalsOf(action, cluster({streaming: []}))).toContain('no primary accepts writes now');
});

test('enable-tls is refused while a container is stopped', () => {
  const action = encryptionChange(
    withSsl('self-signed'),
    encryptingHosts(() => encrypting('none')),
  );
  const containers = {value: [container('pg_node2', {state: 'exited'})], at, source: 'docker'};
  expect(refusalsOf(action, cluster({hosts: {2: {containers}}}))).toContain(
    'pg_node2 is exited; start it first: :container start pg_node2',
  );
});
