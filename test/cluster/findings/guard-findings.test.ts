import {describe, expect, test} from 'vitest';
import type {Situation} from '../../../source/actions/action.ts';
import {installGuard} from '../../../source/actions/primary/install-guard.ts';
import {actionKinds} from '../../../source/actions/registry.ts';
import {guardRefusals} from '../../../source/cluster/analysis/failover/guard-refusal.ts';
import {startScriptPath} from '../../../source/cluster/readings/containers/start-script-revision.ts';
import type {ClusterEvent, ElectionGuardState} from '../../../source/cluster/servers/monitor-reading.ts';
import {chooseRepair} from '../../../source/commands/act/repair.ts';
import {monitorEntry} from '../../../source/logs/sources/monitor-entry.ts';
import {type FixOffer, fixOffer} from '../../../source/triage/fix-action.ts';
import {logTimeline} from '../../../source/triage/timeline/log-facts.ts';
import {monitorTimeline} from '../../../source/triage/timeline/monitor-facts.ts';
import {situationOf} from '../../actions/situation.ts';
import {at, container, host, monitorNode, monitorReading, withNodes} from '../../snapshots/snapshot.ts';

const withGuard = (electionGuard: ElectionGuardState) => withNodes(monitorReading().nodes, {electionGuard});

function offerIn(situation: Situation): FixOffer {
  const findings = situation.assessment.findings.filter(({code}) => code === 'no-election-guard');
  return fixOffer(situation, actionKinds, findings);
}

describe('no-election-guard', () => {
  test.each(['missing', 'disabled', 'outdated'] as const)('offers install-guard if the guard is %s', state => {
    const situation = situationOf(withGuard(state));
    expect(situation.assessment.verdict.level).toBe('healthy');
    expect(offerIn(situation).action?.kind).toBe(installGuard);
    expect(installGuard.of({}).plan(situation).meaning.join()).toContain('drop schema pgaf cascade');
  });

  test('is repaired only if it is named', () => {
    const situation = situationOf(withGuard('missing'));
    expect(chooseRepair(situation, undefined, true)).not.toHaveProperty('action');
    expect(chooseRepair(situation, 'no-election-guard', true)).toHaveProperty('action');
  });

  test("advises apply on pgaf's own cluster", () => {
    const value = [container('pg_node3'), container('pg_monitor', {mounts: [startScriptPath]})];
    const hosts = [host(1), host(2), host(3, {containers: {value, at, source: 'docker'}})];
    expect(offerIn(situationOf({...withGuard('missing'), hosts})).command).toEqual(['apply']);
  });

  test.each([withGuard('current'), withGuard('unsupported'), withNodes(monitorReading().nodes)])(
    'needs a reading that shows a defect (%#)',
    seen => expect(situationOf(seen).assessment.findings.map(({code}) => code)).not.toContain('no-election-guard'),
  );
});

const onlyCopy = 'no promotion, because pg_node1 may have the only copy of a commit';
const refused = `pgaf guard refuses: ${onlyCopy}`;
const overruled = 'pgaf guard is overruled: a person accepts the loss of commits of pg_node1';

/** Events of pg_node1, each with its age in seconds. */
function eventsOf(...rows: readonly (readonly [number, string, ClusterEvent['assignedState']?])[]): ClusterEvent[] {
  return rows.map(([age, description, assignedState = 'wait_primary'], id) => ({
    id,
    at: at - age * 1000,
    group: 0,
    nodeId: 1,
    nodeName: 'pg_node1',
    description,
    timeline: 5,
    lsn: undefined,
    candidatePriority: 50,
    replicationQuorum: true,
    reportedState: 'wait_primary',
    assignedState,
  }));
}

test.each([
  ['is the newest event', eventsOf([60, refused]), true],
  ['is about to be repeated', eventsOf([60, refused], [1, 'is marked as healthy']), true],
  ['was just repeated', eventsOf([60, refused], [2, 'is marked as healthy'], [1, refused]), true],
  ['is a second old', eventsOf([1, refused]), false],
  ['was not repeated', eventsOf([60, refused], [9, 'is marked as healthy']), false],
  ['was overruled', eventsOf([60, refused], [1, overruled]), false],
  ['awaits no node', eventsOf([60, 'pgaf guard refuses: no promotion of pg_node1 without an election']), false],
])('whether a refusal lasts that %s', (_, events, lasts) => {
  const reading = monitorReading([monitorNode(1), monitorNode(2)], {electionGuard: 'current'});
  expect(guardRefusals(reading, events).has(0)).toBe(lasts);
});

test('the timeline has a repeated refusal once, and no confirmation', () => {
  const events = eventsOf(
    [9, refused],
    [8, 'another event'],
    [7, refused],
    [6, overruled],
    [5, 'pgaf guard corrects: pg_node1 gets the goal state fast_forward, because of WAL', 'fast_forward'],
    [4, 'pgaf guard confirms: pg_node1 has every commit that waited for a standby'],
  );
  expect(monitorTimeline(events).map(({text}) => text)).toEqual([
    `the election guard allows ${onlyCopy}`,
    'the election guard is overruled: commits that only pg_node1 has may be lost',
    'the election guard corrects the monitor: pg_node1 is chosen as the new primary, because of WAL',
  ]);
});

test('the timeline does not take a refused report for a lost monitor', () => {
  const failed = 'Failed to get the goal state from the monitor';
  const factsOf = (...lines: readonly string[]) =>
    logTimeline(lines.map(line => ({name: 'pg_node2', entry: {...monitorEntry(at, line), component: 'pg_autoctl'}})));
  expect(factsOf(`Monitor ERROR:  ${refused}`, failed)).toEqual([]);
  expect(factsOf(`Monitor ERROR:  ${refused}`, failed, failed)).toHaveLength(1);
});
