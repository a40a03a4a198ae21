import {describe, expect, it} from 'vitest';
import {drop} from '../../../source/actions/members/drop.ts';
import {reclone} from '../../../source/actions/members/reclone.ts';
import {rejoin} from '../../../source/actions/members/rejoin.ts';
import {current} from '../../../source/cluster/sample.ts';
import type {Container, ContainerDefinition, HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {moveAsideScript} from '../../../source/docker/data/move-aside.ts';
import {holdRestartScript, parseKeeperProcess} from '../../../source/docker/pg-autoctl/keeper-process.ts';
import {setupReading} from '../../snapshots/setup.ts';
import {at, container, withNodes} from '../../snapshots/snapshot.ts';
import {type Changes, checksOf, cluster, dead, sentenceOf, situationOf} from '../situation.ts';

const waitPrimary = {reportedState: 'wait_primary', assignedState: 'wait_primary'} as const;
const away: Partial<HostSnapshot> = {
  link: {error: {kind: 'timeout', message: 'timed out', remedy: ''}, at, source: 'ssh vm3'},
  containers: undefined,
};

describe('`drop`', () => {
  it('accepts one of two healthy standbys, and says that number-sync-standbys is lowered', () => {
    expect(checksOf(drop, {node: 'pg_node3'}, cluster())).toEqual({failed: [], warned: []});
    expect(planOf({}).meaning.join()).toContain('number-sync-standbys (now 1) is lowered');
  });

  it.each<[string, Changes, string]>([
    ['it is the primary', {}, 'not-primary'],
    ['it is being promoted', {nodes: {1: {assignedState: 'draining'}}}, 'not-primary'],
    [
      'it was the primary, and no other is yet (R20)',
      {nodes: {1: {...dead(40), assignedState: 'demoted'}, 2: {assignedState: 'report_lsn'}}},
      'not-primary',
    ],
  ])('refuses even with --force when %s', (_, changes, id) => {
    const {failed} = checksOf(drop, {node: 'pg_node1', options: ['lost']}, cluster(changes));
    expect(failed).toContain(id);
    const check = drop
      .of({node: 'pg_node1'})
      .preflight(situationOf(cluster(changes)))
      .find(each => each.id === id);
    expect(check?.absolute).toBe(true);
  });

  it('accepts an old primary after a failover, and warns that it may still accept writes', () => {
    const of = cluster({
      nodes: {
        1: {...dead(90), assignedState: 'demoted'},
        2: {reportedState: 'primary', assignedState: 'primary', timeline: 6},
        3: {timeline: 6},
      },
      streaming: null,
      hosts: {2: {postgres: undefined}},
    });
    const checks = checksOf(drop, {node: 'pg_node1'}, of);
    expect(checks.failed).toEqual([]);
    expect(checks.warned).toContain('not-primary');
  });

  it.each<[string, Changes, string[]]>([
    ['the other standby is dead', {nodes: {2: dead(12)}, streaming: [3]}, ['last']],
    ['the other standby does not stream (R30)', {streaming: [3]}, ['last']],
    ['both standbys are dead (R04)', {nodes: {2: dead(30), 3: dead(30)}, streaming: []}, ['last']],
    ['nobody is the primary (R05)', {nodes: {1: {...dead(30), assignedState: 'draining'}}}, ['primary', 'no-change']],
    ['another node is on its way (R13)', {nodes: {2: {assignedState: 'catchingup'}}}, ['last', 'no-change']],
    ['the primary is silent', {nodes: {1: {reportAgeSeconds: 9}}}, ['primary']],
  ])('refuses when %s', (_, changes, ids) => {
    const checks = checksOf(drop, {node: 'pg_node3'}, cluster(changes));
    expect(new Set(checks.failed)).toEqual(new Set(ids));
  });

  it('accepts a dead standby if the primary waits for no standby', () => {
    const of = cluster({nodes: {1: waitPrimary, 2: dead(90), 3: dead(90)}, streaming: [], numberSyncStandbys: 0});
    expect(checksOf(drop, {node: 'pg_node3'}, of).failed).toEqual([]);
  });

  it('with two nodes is allowed only if the standby is already dead', () => {
    const two = (of: Snapshot) => ({...of, monitor: withoutNode(of, 3)});
    expect(checksOf(drop, {node: 'pg_node2'}, two(cluster())).failed).toEqual(['last']);
    expect(checksOf(drop, {node: 'pg_node2'}, two(cluster({nodes: {2: dead(60)}, streaming: []}))).failed).toEqual([]);
  });

  it('refuses even with --force if the last node would stop accepting writes', () => {
    const two = (priority: number, assignedState: 'secondary' | 'dropped' = 'secondary') => {
      const of = cluster({nodes: {1: {candidatePriority: priority}, 2: {...dead(70), assignedState}}, streaming: []});
      return {...of, monitor: withoutNode(of, 3)};
    };
    const request = {node: 'pg_node2'};
    for (const [kind, of] of [
      [drop, two(0)],
      [drop, two(0, 'dropped')],
      [reclone, two(0)],
    ] as const) {
      const alone = kind
        .of(request)
        .preflight(situationOf(of))
        .find(({id}) => id === 'alone');
      expect(alone).toMatchObject({result: 'fail', absolute: true, remedy: ':set pg_node1 priority 50 first'});
    }
    expect(checksOf(drop, request, two(50)).failed).not.toContain('alone');
    expect(checksOf(drop, request, cluster({nodes: {1: {candidatePriority: 0}}})).failed).toEqual([]);
  });

  it('warns when the container cannot be kept down, with the commands for its host (R15)', () => {
    const of = cluster({nodes: {3: dead(30)}, hosts: {3: away}});
    expect(checksOf(drop, {node: 'pg_node3'}, of).warned).toEqual(['stays-down', 'takes-note']);
    expect(sentenceOf(drop, {node: 'pg_node3'}, of, 'stays-down')).toContain('docker update --restart=no pg_node3');
  });

  it('turns off the restart policy before the drop, and stops the container afterwards', () => {
    // The lock keeps a report of the node from undoing the change. With two data nodes, the node would be promoted beside the primary.
    const call = "SET lock_timeout = '2s'; LOCK TABLE pgautofailover.node; SELECT pgautofailover.remove_node(3)";
    const dropping = `exec -e PGUSER= pg_monitor psql -XAtq -d pg_auto_failover -p 6000 -c ${call}`;
    const commandsOf = (changes: Changes) => planOf(changes).steps.map(step => (step.argv ?? []).slice(1).join(' '));
    const holding = expect.stringContaining(holdRestartScript);
    expect(commandsOf({})).toEqual(['update --restart=no pg_node3', holding, dropping, 'stop -t 60 pg_node3']);
    expect(commandsOf({nodes: {3: dead(30)}, hosts: {3: away}})).toEqual([dropping]);
  });

  it.each([
    [1, 'keep docker from starting it again (R15)'],
    [10, 'drop pg_node3'],
  ])('of a node that is silent for 11 s, on a machine that answered %i s ago, begins with: %s', (seconds, title) => {
    const link = {value: {connectedAt: 0, roundTripMs: 1}, at: at - seconds * 1000, source: 'ssh vm3'};
    expect(planOf({nodes: {3: dead(11)}, hosts: {3: {link}}}).steps[0]?.title).toBe(title);
  });

  it('before a reclone turns off the restart policy of a silent node too, which may only be busy', () => {
    const {steps} = reclone.of({node: 'pg_node3'}).plan(situationOf(cluster({nodes: {3: dead(11)}})));
    expect(steps.slice(2, 4).map(({title}) => title)).toEqual([
      'keep docker from starting it again (R15)',
      'drop pg_node3',
    ]);
  });

  it.each(['started 0 0 0', 'restarted 0 0 0', 'created 0 0 0', ''])(
    'first holds the restart of pg_autoctl, because its last reading "%s" may be old',
    words => {
      const nodeSetup = {value: setupReading(at, {keeper: parseKeeperProcess(words)}), at, source: 'test'};
      const {steps} = planOf({hosts: {3: {nodeSetup}}});
      expect(steps.map(({argv = []}) => argv.at(-1)).indexOf(holdRestartScript)).toBe(1);
    },
  );

  it('verifies the identity of the node as the superuser, whatever PGUSER is in its container', () => {
    const now = situationOf(cluster());
    const step = planOf({}).steps.find(each => each.argv?.includes('psql'));
    const asked = step?.proof?.(now)?.identify.map(argv => argv.join(' '));
    expect(asked).toEqual([expect.stringMatching(/ exec -e PGUSER= pg_monitor psql .* from pgautofailover\.node /)]);
  });

  function planOf(changes: Changes) {
    return drop.of({node: 'pg_node3'}).plan(situationOf(cluster(changes)));
  }
});

describe('`drop --lost` (R38)', () => {
  const lost = {node: 'pg_node3', options: ['lost']};

  it.each<[string, Changes, string[]]>([
    ['it has reported a minute ago at most', {nodes: {3: dead(45)}, hosts: {3: away}}, ['silent']],
    ['its container runs where it can be reached', {nodes: {3: dead(70)}}, ['lost']],
    [
      'an election may need its row (R20)',
      {
        nodes: {1: {...dead(70), assignedState: 'demoted'}, 3: {...dead(70), assignedState: 'dropped'}},
        hosts: {3: away},
      },
      ['primary'],
    ],
  ])('is refused when %s', (_, changes, ids) => {
    expect(checksOf(drop, lost, cluster(changes)).failed).toEqual(ids);
  });

  it.each<[string, Changes]>([
    ['its machine is out of reach', {nodes: {3: dead(70)}, hosts: {3: away}}],
    ['its container does not run', {nodes: {3: dead(70)}, hosts: {3: containers({state: 'exited'})}}],
    [
      'its machine has an empty disk',
      {nodes: {3: dead(70)}, hosts: {3: {containers: {value: [], at, source: 'docker vm3'}}}},
    ],
    ['its row is marked as dropped', {nodes: {3: {...dead(70), assignedState: 'dropped'}}}],
  ])('is allowed when %s', (_, changes) => {
    expect(checksOf(drop, lost, cluster(changes)).failed).toEqual([]);
  });
});

describe('`rejoin`', () => {
  const request = {node: 'pg_node3'};
  const gone = (changes: Changes = {}, more: Partial<Container> = {}) => {
    const of = cluster({...changes, hosts: {3: containers({state: 'exited', making: making('create'), ...more})}});
    return {...of, monitor: withoutNode(of, 3)};
  };

  it.each<[string, Snapshot, string | undefined]>([
    ['a dropped node', gone(), undefined],
    ['a node that is there', cluster(), 'pg_node3 is in the cluster already: it is secondary'],
    ['a row that is left', cluster({nodes: {3: {assignedState: 'dropped'}}}), undefined],
    [
      'no container',
      {...gone(), hosts: [...gone().hosts.slice(0, 2), without3()]},
      'docker on vm3 has no container pg_node3',
    ],
  ])('of %s', (_, of, reason) => {
    const available = rejoin.of(request).available(situationOf(of));
    expect(available.available ? undefined : available.reason).toEqual(
      reason === undefined ? undefined : expect.stringContaining(reason),
    );
  });

  it.each<[string, Snapshot, string[]]>([
    ['a container that creates', gone(), []],
    ['a container that runs', gone({}, {making: making('run')}), []],
    ['a script of its own', gone({}, {making: making('other')}), ['command']],
    ['no primary (R39)', gone({nodes: {1: {assignedState: 'draining'}}}), ['primary']],
    ['a primary that is silent (R39)', gone({nodes: {1: {reportAgeSeconds: 30}}}), ['primary']],
  ])('with %s', (_, of, ids) => {
    expect(checksOf(rejoin, request, of).failed).toEqual(ids);
  });

  it('registers the node first where the container would refuse to start (R15)', () => {
    const commands = (of: Snapshot) =>
      rejoin
        .of(request)
        .plan(situationOf(of))
        .steps.map(step => step.argv?.[1]);
    expect(commands(gone())).toEqual(['run', 'run', 'update', 'start', 'exec']);
    expect(commands(gone({}, {making: making('run')}))).toEqual(['run', 'run', 'run', 'update', 'start', 'exec']);
    expect(commands(gone({}, {state: 'restarting', making: making('run')}))).toEqual([
      'run',
      'stop',
      'run',
      'run',
      'update',
      'start',
      'exec',
    ]);
  });

  it('names the container with its host where the monitor has one of the same name', () => {
    const of = gone();
    const hosts = of.hosts.map(({monitor: _, ...host}, index) => ({
      ...host,
      monitor: index === 0 ? {container: 'pg_node3', port: 6000} : undefined,
    }));
    expect(sentenceOf(rejoin, request, of, 'data')).toContain(':reclone pg_node3 (');
    const named = {node: 'pg_node3@vm3'};
    expect(sentenceOf(rejoin, named, {...of, hosts}, 'data')).toContain(':reclone pg_node3@vm3 (');
  });

  function without3(): HostSnapshot {
    const of = gone().hosts[2];
    if (of === undefined) throw new Error('there are three');
    return {...of, containers: {value: [container('pg_monitor')], at, source: 'docker'}};
  }
});

describe('`reclone`', () => {
  const request = {node: 'pg_node3'};
  const of = (changes: Changes, more: Partial<Container> = {}) =>
    cluster({hosts: {3: containers({making: making('create'), ...more})}, ...changes});

  it.each<[string, Snapshot, string[]]>([
    ['a standby beside a healthy one', of({}), []],
    ['the last healthy standby', of({nodes: {2: dead(12)}, streaming: [3]}), ['last']],
    ['no primary to copy from', of({nodes: {1: {assignedState: 'draining'}}}), ['primary', 'primary', 'no-change']],
    ['a script of its own', of({}, {making: making('other')}), ['command']],
    [
      'a data directory that is not known',
      of({}, {making: {...making('create'), dataDirectory: undefined}}),
      ['directory'],
    ],
  ])('of %s', (_, snapshotOf, ids) => {
    expect(new Set(checksOf(reclone, request, snapshotOf).failed)).toEqual(new Set(ids));
  });

  it('moves the old data as root: it may belong to another user than that of the image', () => {
    const {steps} = reclone.of(request).plan(situationOf(of({})));
    expect(steps.find(({argv = []}) => argv.includes(moveAsideScript))?.argv?.join(' ')).toContain(' -u 0 ');
  });

  it('never touches the primary, not even when forced', () => {
    const checks = reclone
      .of({node: 'pg_node1'})
      .preflight(situationOf(of({hosts: {1: containers({making: making('create')}, 1)}})));
    expect(checks.find(check => check.id === 'not-primary')).toMatchObject({result: 'fail', absolute: true});
  });

  it('moves the data aside only in a stopped container that the monitor does not know', () => {
    const step = reclone
      .of(request)
      .plan(situationOf(of({})))
      .steps.find(each => each.argv?.includes(moveAsideScript));
    const failed = (snapshotOf: Snapshot) =>
      step
        ?.preflight?.(situationOf(snapshotOf))
        .filter(check => check.result === 'fail')
        .map(check => check.id);
    expect(failed(of({}))).toEqual(['gone', 'stopped']);
    const stopped = of({}, {state: 'exited'});
    expect(failed({...stopped, monitor: withoutNode(stopped, 3)})).toEqual([]);
    const headless = of({nodes: {1: {assignedState: 'draining'}}}, {state: 'exited'});
    expect(failed({...headless, monitor: withoutNode(headless, 3)})).toEqual(['primary']);
  });
});

function making(command: ContainerDefinition['command']): ContainerDefinition {
  return {command, dataDirectory: '/var/lib/postgres/pgaf', network: 'host'};
}

function containers(more: Partial<Container>, id = 3): Partial<HostSnapshot> {
  const others = id === 3 ? [container('pg_monitor')] : [];
  return {containers: {value: [container(`pg_node${id}`, more), ...others], at: at - 800, source: 'docker'}};
}

function withoutNode(of: Snapshot, id: number): Snapshot['monitor'] {
  const reading = current(of.monitor);
  if (reading === undefined) return of.monitor;
  const nodes = reading.nodes.filter(node => node.id !== id);
  return withNodes(nodes, {formation: reading.formation}).monitor;
}

it('a reclone is not done while it deletes the old data', () => {
  const situation = situationOf(cluster());
  const progress = (state: 'running' | 'succeeded') =>
    reclone.of({node: 'pg_node3'}).verify(situation, situation, [{state, exitCode: null}]);
  expect(progress('running')).toEqual({state: 'pending', waitingFor: 'the old data to be deleted'});
  expect(progress('succeeded')).toMatchObject({state: 'done'});
});
