import {assert, expect, test} from 'vitest';
import {checkWithFix} from '../../../source/actions/checks/check.ts';
import {failedCheck} from '../../../source/bootstrap/checks/host-check.ts';
import {purposeChecks} from '../../../source/bootstrap/plan/purpose-checks.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {requestOfVerb} from '../../../source/commands/bootstrap/verb-request.ts';
import {isChangeVerb} from '../../../source/commands/command-line/change-verbs.ts';
import {bareHost, hosts, madeHost, orders, withData, withSsl} from '../fixtures.ts';

const noData = {...withData, exists: false, hasData: false};
const emptyHost = (host: string) => bareHost(host, {volumes: new Map([[`pg_node${host.at(-1)}`, noData]])});
const withEmpty = (...empty: string[]) => hosts.map(host => (empty.includes(host) ? emptyHost : madeHost)(host));

function refusalOf(line: string, more: Partial<Parameters<typeof purposeChecks>[1]> = {}): string {
  const [verb = '', ...operands] = line.split(' ');
  assert(isChangeVerb(verb));
  const order = requestOfVerb(verb, operands, {});
  assert(order.ok);
  const found = {cluster: orders, surveys: withEmpty(), plan: {steps: []}, checks: [], ...more};
  return purposeChecks(order.value, found).map(checkWithFix).join();
}

const [first, later] = ['first type `pgaf apply`', 'undo the edit for now, and `pgaf apply` it afterwards'];
const verbs = [
  ['update', 'image', first],
  ['change-passwords', undefined, first],
  ['change-application-password new', undefined, first],
  ['enable-tls', 'bootstrap.certificates.key', later],
  ['add-node pg_node2', 'hosts', first],
  ['replace-node pg_node2', 'hosts', later],
  ['move-monitor', 'hosts', later],
  ['rebuild-monitor', 'hosts', later],
] as const;

test.each(verbs)('%s creates no cluster, and applies only its own edit', (line, own, right) => {
  expect(refusalOf(line, {surveys: withEmpty(...hosts)})).toMatch(/no VM has a node.*pgaf restore.*pgaf bootstrap/s);
  const edited = own === undefined ? [] : [own];
  expect(refusalOf(line, {storing: {edited}})).toBe('');
  const refusal = refusalOf(line, {storing: {edited: [...edited, 'bootstrap.parameters.work_mem']}});
  expect(refusal).toContain('would also apply the edit of bootstrap.parameters.work_mem');
  expect(refusal).toContain(right);
});

test.each(['apply', 'restore latest', 'recover'])('%s takes the whole file', line => {
  expect(refusalOf(line, {surveys: withEmpty(...hosts), storing: {edited: ['bootstrap.ssl']}})).toBe('');
});

test.each([
  ['add-node pg_node2', ['vm2'], /^$/],
  ['add-node vm2', ['vm2'], /^$/],
  ['add-node pg_node2', ['vm1', 'vm2'], /would also create pg_node1.*pgaf apply/s],
  ['update', ['vm2'], /would also create pg_node2/],
  ['rebuild-monitor', ['vm3'], /^$/],
])('%s with the empty VMs %s', (line, empty, refusal) => {
  expect(refusalOf(line, {surveys: withEmpty(...empty)})).toMatch(refusal);
});

test('a VM that does not answer is not taken for empty', () => {
  const silent: HostSurvey = {...emptyHost('vm1'), docker: undefined};
  const checks = [failedCheck('vm1', 'ssh', 'it answers', 'it does not', 'start it')];
  expect(refusalOf('update', {surveys: [silent, emptyHost('vm2'), emptyHost('vm3')], checks})).toBe('');
});

test('enable-tls does not end as done while the file has no TLS', () => {
  expect(refusalOf('enable-tls', {cluster: withSsl('none')})).toContain('ssl: self-signed');
});
