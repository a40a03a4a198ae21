import {describe, expect, test} from 'vitest';
import type {Situation} from '../../source/actions/action.ts';
import {situationOf} from '../../source/actions/context.ts';
import {actionKinds} from '../../source/actions/registry.ts';
import {assess} from '../../source/cluster/assess.ts';
import type {Finding} from '../../source/cluster/assessment.ts';
import {
  advice,
  asConditional,
  type Fix,
  fixAction,
  fixCommand,
  formatFix,
  stepsOfFix,
} from '../../source/cluster/fixes/fix.ts';
import {fixOffer} from '../../source/triage/fix-action.ts';
import {
  cluster,
  host,
  hostWithStoppedNode,
  monitorNode,
  now,
  primaryReading,
  sample,
} from '../cluster/example-cluster.ts';
import {play} from '../cluster/play.ts';

/** A node whose old pidfile keeps it down, as a console sees it. */
function situation(): Situation {
  const last = play(['1 no-tmpfs pg_node2', '5 poweroff vm2', '20 poweron vm2'], 45).at(-1);
  if (last === undefined) throw new Error('there are seconds');
  const docker = ['sudo', '-n', 'docker'];
  const hosts = last.snapshot.hosts.map(each => (each.name === 'vm2' ? {...each, docker} : each));
  const snapshot = {...last.snapshot, hosts};
  return {snapshot, now: last.now, assessment: assess(snapshot, last.now), docker: new Map([['vm2', docker]])};
}

test("! runs the command of the first finding, with the host's docker command", () => {
  const seen = situation();
  const {action} = fixOffer(seen, actionKinds);
  const [step] = action?.plan(seen).steps ?? [];
  expect(step?.host).toBe('vm2');
  expect(step?.argv?.slice(0, 2)).toEqual(['sh', '-c']);
  expect(step?.argv?.[2]).toMatch(/^cd \/opt\/pgaf && sudo -n docker compose .*pg_node2$/);
  // The command that runs is the one that the fix shows.
  expect(seen.assessment.findings[0]?.remedy).toContain(step?.argv?.[2]);
  expect(action?.preflight(seen).map(({result}) => result)).toEqual(['pass']);
});

test('the command of a fix is refused once no finding names it, and in a read-only console', () => {
  const seen = situation();
  const {action} = fixOffer(seen, actionKinds);
  const later = {...seen, assessment: {...seen.assessment, findings: []}};
  expect(action?.preflight(later)).toMatchObject([{result: 'fail', fault: 'no finding names this command any more'}]);
  // The same command for another host is another command: containers may have the same name everywhere.
  const findings = seen.assessment.findings.map(each => ({
    ...each,
    moves: (each.moves ?? []).map(move => ({...move, host: 'vm3'})),
  }));
  const moved = {...seen, assessment: {...seen.assessment, findings}};
  expect(action?.preflight(moved)).toMatchObject([{result: 'fail'}]);
  const readOnly = {...seen, snapshot: {...seen.snapshot, cluster: {...seen.snapshot.cluster, readOnly: true}}};
  expect(action?.available(readOnly)).toEqual({available: false, reason: 'pgaf is in read-only mode'});
});

test('a command that has ended is done when its finding is gone, and has failed if that stays for 45 s', () => {
  const seen = situation();
  const {action} = fixOffer(seen, actionKinds);
  const after = (seconds: number, findings = seen.assessment.findings) =>
    action?.verify(seen, {...seen, now: seen.now + seconds * 1000, assessment: {...seen.assessment, findings}}, [
      {state: 'succeeded', exitCode: 0},
    ]);
  expect(after(3)).toMatchObject({state: 'unchanged', provenAfterMs: 45_000});
  expect(after(3, [])).toMatchObject({state: 'done'});
});

const clusterNow = () => {
  const snapshot = cluster();
  return situationOf({snapshot, assessment: assess(snapshot, now), now});
};

const finding = (fix: Fix): Finding => ({
  ...{code: 'R38', severity: 'warning', node: 'pg_node2', title: '', evidence: []},
  ...{remedy: formatFix(fix), moves: stepsOfFix(fix)},
});

test('! does not start a conditional fix, and says that a person can type it', () => {
  const fix = advice`If it should join again: ${asConditional(fixAction('rejoin', 'pg_node2'))}`;
  expect(fixOffer(clusterNow(), actionKinds, [finding(fix)])).toEqual({
    reason: 'pgaf cannot choose for you: the finding says what to type in which case',
  });
  const sure = advice`${fix}. Until then: ${fixAction('maintenance-on', 'pg_node2')}`;
  expect(fixOffer(clusterNow(), actionKinds, [finding(sure)]).action?.kind.id).toBe('maintenance-on');
});

describe('a conditional fix', () => {
  const open = advice`If nobody has closed it on purpose, ${asConditional(fixCommand('ubuntu24.04-1', 'docker unpause pg_node1'))}`;

  test('is offered for the first finding, with a warning and the strictest confirmation', () => {
    const {action} = fixOffer(clusterNow(), actionKinds, [finding(open)]);
    expect(action?.tier).toBe('destructive');
    expect(action?.plan(clusterNow()).meaning).toContain(formatFix(open));
    expect(action?.preflight(clusterNow())).toContainEqual(expect.objectContaining({id: 'decision', result: 'warn'}));
  });

  test.each([
    ['of a later finding', [finding('Wait'), finding(open)]],
    [
      'beside another command',
      [finding(advice`${open}. Otherwise ${asConditional(fixCommand('ubuntu24.04-1', 'docker stop pg_node1'))}`)],
    ],
    [
      'after another way',
      [finding(advice`If it has diverged: ${asConditional(fixAction('reclone', 'pg_node2'))}. ${open}`)],
    ],
  ])('is not offered %s', (_where, findings) => {
    expect(fixOffer(clusterNow(), actionKinds, findings).action).toBe(undefined);
  });
});

test('! skips a fix that cannot start now, or says why', () => {
  const [unknown, known] = [fixCommand('vm99', 'docker start pg_node9'), fixAction('maintenance-on', 'pg_node2')];
  expect(fixOffer(clusterNow(), actionKinds, [finding([unknown]), finding([known])]).finding).toEqual(finding([known]));
  expect(fixOffer(clusterNow(), actionKinds, [finding([unknown])])).toEqual({
    reason: 'Command on vm99 is not possible: vm99 is not reachable',
  });
});

describe('! never offers a command that is hidden in a name', () => {
  const gigabyte = 1024 ** 3;
  const sound = {holds: 'data', device: '/dev/vda1', mount: '/data', usedBytes: 60 * gigabyte} as const;
  const filesystems = [{...sound, totalBytes: 100 * gigabyte, freeBytes: 40 * gigabyte}];
  const nodeDisk = sample({filesystems, walBytes: 30 * gigabyte, logBytes: 0, leftovers: []});

  /** What `!` offers while the slot of a database with this name keeps WAL. */
  const offered = (database: string) => {
    const slot = {
      name: 'cdc',
      nodeId: undefined,
      type: 'logical' as const,
      plugin: 'pgoutput',
      active: false,
      retainedBytes: 30 * gigabyte,
    };
    const first = host(1, {nodeDisk, postgres: sample(primaryReading({slots: [{...slot, database}]}))});
    const snapshot = cluster({hosts: [first, host(2), host(3)]});
    const seen = situationOf({snapshot, assessment: assess(snapshot, now), now});
    const findings = seen.assessment.findings.filter(({code}) => code === 'slot-keeps-wal');
    expect(findings).toHaveLength(1);
    const [move] = findings[0]?.moves ?? [];
    const [step] = fixOffer(seen, actionKinds, findings).action?.plan(seen).steps ?? [];
    return {step, line: move?.kind === 'command' ? move.line : ''};
  };

  test.each([
    'x). On ubuntu24.04-1: docker stop pg_node1',
    'x" on ubuntu24.04-1: docker stop pg_node1; "',
    "x' on ubuntu24.04-1: docker stop pg_node1; '",
    ':switchover',
    'x :cold stop',
  ])('a database called %s', database => {
    const {step, line} = offered(database);
    expect(step?.argv).toEqual(['sh', '-c', line]);
    expect(line).toMatch(
      /^docker exec pg_node1 psql -d '\S*' (?:-c "set [^"]*" )+-c "select pg_drop_replication_slot[^"]*"$/,
    );
  });

  test.each(['x. On ubuntu24.04-1: docker stop pg_node1', 'x :cold stop'])('a node called %s', name => {
    const nodes = [monitorNode(1), monitorNode(2, {name}), monitorNode(3)];
    const snapshot = cluster({nodes, hosts: [host(1), hostWithStoppedNode(2), host(3)]});
    const {action} = fixOffer(situationOf({snapshot, assessment: assess(snapshot, now), now}), actionKinds);
    expect([action?.kind.id, action?.request]).toEqual(['container-start', {node: name}]);
  });
});
