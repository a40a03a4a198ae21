import * as fc from 'fast-check';
import {describe, expect, it, test, vi} from 'vitest';
import {actionKinds} from '../../source/actions/registry.ts';
import {confirmationOf} from '../../source/actions/run/action-run.ts';
import {shownNodes} from '../../source/console/filters/node-filter.ts';
import {bindings} from '../../source/console/keys/bindings.ts';
import {runsOf} from '../effort.ts';
import {monitorNode, withNodes} from '../snapshots/snapshot.ts';
import {consoleOnSnapshots} from './console-on-snapshots.ts';

const command = {
  host: 'vm3',
  argv: [
    ...'docker exec -e PGUSER= pg_monitor psql -XAtq -d pg_auto_failover -p 6000 -c'.split(' '),
    "SET lock_timeout = '2s'; LOCK TABLE pgautofailover.node; SELECT pgautofailover.perform_promotion('default', 'pg_node2')",
  ],
};

describe('navigation in the console', () => {
  it('selects nodes with j and k, and stops at the ends', () => {
    const cluster = consoleOnSnapshots();
    cluster.press('j', 'j', 'j', 'j');
    expect(cluster.state().selectedNode).toBe('pg_monitor@vm3');
    cluster.press('k');
    expect(cluster.state().selectedNode).toBe('pg_node3');
    cluster.press('g');
    expect(cluster.state().selectedNode).toBe('pg_node1');
  });

  it('goes in with enter and comes back with escape', () => {
    const cluster = consoleOnSnapshots();
    cluster.press('j', 'enter');
    expect(cluster.state().screens).toEqual([{name: 'cluster'}, {name: 'node', node: 'pg_node2', scroll: 0}]);
    cluster.press('escape', 'escape');
    expect(cluster.screen()).toBe('cluster');
  });

  it('shows only the nodes that fit what is typed after /, and all again with escape', () => {
    const cluster = consoleOnSnapshots();
    const shown = () => shownNodes(cluster.state()).map(node => node.name);
    cluster.press('/', ...'node3');
    expect(shown()).toEqual(['pg_node3']);
    expect(cluster.state().selectedNode).toBe('pg_node3');
    cluster.press('enter', 'k');
    expect(cluster.state().selectedNode).toBe('pg_node3');
    cluster.press('escape');
    expect(shown()).toHaveLength(3);
    expect(cluster.state().selectedNode).toBe('pg_node3');
    cluster.press('/', ...'!/node3$', 'down', 'enter', 'enter');
    expect(cluster.state().screens.at(-1)).toMatchObject({name: 'node', node: 'pg_node2'});
  });

  it('still shows the selected node when it no longer matches the filter', () => {
    const cluster = consoleOnSnapshots();
    cluster.press('j', '/', ...'secondary', 'enter');
    const moved = {reportedState: 'catchingup', assignedState: 'catchingup'} as const;
    cluster.see(withNodes([monitorNode(1), monitorNode(2, moved), monitorNode(3)]));
    expect(cluster.state().selectedNode).toBe('pg_node2');
    expect(shownNodes(cluster.state()).map(node => node.name)).toEqual(['pg_node2', 'pg_node3']);
  });

  it('shows all nodes while the filter is not a valid expression yet', () => {
    const cluster = consoleOnSnapshots();
    cluster.press('/', ...'/(');
    expect(shownNodes(cluster.state())).toHaveLength(3);
  });

  it.each([
    ['events', ['e']],
    ['help', ['?', 'tab']],
  ])('filters the lines of the %s screen after /; escape shows all, and only then goes back', (name, keys) => {
    const cluster = consoleOnSnapshots();
    cluster.press(...keys, 'j', '/', ...'quorum', 'enter');
    expect(cluster.state().screens.at(-1)).toEqual({name, scroll: 0, filter: {text: 'quorum', editing: false}});
    cluster.press('/', '!');
    expect(cluster.state().screens.at(-1)).toMatchObject({filter: {text: 'quorum!', editing: true}});
    cluster.press('escape');
    expect(cluster.state().screens.at(-1)).toEqual({name, scroll: 0});
    cluster.press('escape');
    expect(cluster.screen()).toBe('cluster');
  });

  it('a message stays while its screen is scrolled, and goes when that is left', () => {
    const cluster = consoleOnSnapshots();
    const text = () => cluster.state().notice?.text;
    cluster.press('?', 'tab');
    cluster.running.notify('the cluster is read again', 'info');
    cluster.press('j');
    expect(text()).toBe('the cluster is read again');
    cluster.press('escape');
    expect(text()).toBeUndefined();
    cluster.running.notify('pg_node1 is already the primary', 'warning');
    cluster.press('e', 'escape');
    expect(text()).toBeUndefined();
  });

  it('uses the chosen keys also in a console of one cluster', () => {
    const cluster = consoleOnSnapshots({keys: {events: ['o'], 'previous-cluster': ['f5']}});
    cluster.press('o');
    expect(cluster.screen()).toBe('events');
  });

  it('q goes back one screen, and quits on the first screen', async () => {
    const cluster = consoleOnSnapshots();
    let left = false;
    void cluster.running.left.then(() => {
      left = true;
    });
    cluster.press('?', 'tab', 'q');
    await Promise.resolve();
    expect(left).toBe(false);
    cluster.press('q');
    await cluster.running.left;
  });

  it('ctrl-c quits only when it comes twice', async () => {
    const cluster = consoleOnSnapshots();
    cluster.press('ctrl-c');
    expect(cluster.state().quitAskedAt).toBeDefined();
    cluster.press('j');
    expect(cluster.state().quitAskedAt).toBeUndefined();
    cluster.press('ctrl-c', 'ctrl-c');
    await cluster.running.left;
  });
});

describe('a switchover by key', () => {
  it('runs after y and enter', async () => {
    const cluster = consoleOnSnapshots({environment: 'staging'});
    cluster.press('S');
    expect(cluster.screen()).toBe('action');
    cluster.press('y', 'enter');
    await cluster.executes(1);
    expect(cluster.executed).toEqual([command]);
    expect(cluster.recorded).toMatchObject([{phase: 'running', action: {kind: {id: 'switchover'}}}]);
  });

  it('in production runs after the name of the primary, and not after y', async () => {
    const cluster = consoleOnSnapshots({environment: 'production'});
    cluster.press('S', 'y', 'enter');
    expect(cluster.executed).toEqual([]);
    cluster.press('S', ...'pg_node1', 'enter');
    await cluster.executes(1);
    expect(cluster.executed).toEqual([command]);
  });

  it.each<[string, (cluster: ReturnType<typeof consoleOnSnapshots>) => void]>([
    ['enter alone', cluster => cluster.press('S', 'enter')],
    ['the key that started it', cluster => cluster.press('S', 'S', 'S', 'enter')],
    ['escape', cluster => cluster.press('S', 'y', 'escape', 'enter')],
    [
      'a pasted confirmation',
      cluster => {
        cluster.press('S');
        cluster.paste('y\n');
        cluster.press('enter');
      },
    ],
    [
      'keys that were queued before the dialog showed',
      cluster => {
        cluster.pressAtOnce('S');
        cluster.pressAtOnce('y');
        cluster.pressAtOnce('enter');
      },
    ],
    [
      'a window too small to show what is confirmed',
      cluster => {
        cluster.running.setVisibilityCheck(() => false);
        cluster.press('S', 'y', 'enter');
      },
    ],
  ])('is not started by %s', (_, act) => {
    const cluster = consoleOnSnapshots();
    act(cluster);
    expect(cluster.executed).toEqual([]);
  });

  it.each(['staging', 'production'])('is cancelled by n, as by escape, in %s', environment => {
    const cluster = consoleOnSnapshots({environment});
    cluster.press('S', 'n');
    expect(cluster.screen()).toBe('cluster');
    expect(cluster.executed).toEqual([]);
  });

  it.each([[['x']], [[]], [[...'pg_node']], [[...'pg_node11']]])('is cancelled by %j and enter', typed => {
    const cluster = consoleOnSnapshots({environment: 'production'});
    cluster.press('S', ...typed, 'enter');
    expect([cluster.screen(), cluster.executed]).toEqual(['cluster', []]);
    expect(cluster.state().notice?.text).toBe('Switchover was not confirmed; nothing was started');
  });

  it('is not cancelled by an n that belongs to a name typed too early', () => {
    const cluster = consoleOnSnapshots({environment: 'production'});
    for (const key of ['S', 'p', 'g', '_', 'n']) cluster.pressAtOnce(key);
    expect(cluster.screen()).toBe('action');
  });

  it('ignores what is typed in the first moment, and shows when it counts', async () => {
    const cluster = consoleOnSnapshots();
    cluster.pressAtOnce('S');
    cluster.pressAtOnce('y');
    expect(cluster.state().action).toMatchObject({typed: '', armed: false});
    await vi.waitFor(() => expect(cluster.state().action?.armed).toBe(true), {interval: 10});
    cluster.pressAtOnce('y');
    expect(cluster.state().action?.typed).toBe('y');
  });

  it('cannot be confirmed after a failed check, and shows the reason', () => {
    const cluster = consoleOnSnapshots({
      snapshot: withNodes([monitorNode(1), monitorNode(2), monitorNode(3, {reportAgeSeconds: 12})]),
    });
    cluster.press('S', 'y', 'enter');
    expect(cluster.executed).toEqual([]);
    expect(cluster.state().action?.checks[0]).toMatchObject({result: 'fail', id: 'quorum-pg_node3'});
  });

  it('is refused at the last moment when the primary changed after the dialog opened', () => {
    const cluster = consoleOnSnapshots();
    cluster.press('S', 'y');
    cluster.see(
      withNodes([
        monitorNode(1, {reportedState: 'secondary', assignedState: 'secondary'}),
        monitorNode(2, {reportedState: 'primary', assignedState: 'primary'}),
        monitorNode(3),
      ]),
    );
    cluster.press('enter');
    expect(cluster.executed).toEqual([]);
    expect(cluster.state().action?.outcome?.kind).toBe('refused');
  });

  it('says why not when the console is read-only', () => {
    const cluster = consoleOnSnapshots({readOnly: true});
    cluster.press('S');
    expect(cluster.screen()).toBe('cluster');
    expect(cluster.state().notice?.text).toContain('read-only');
  });

  it('continues when its screen is left, and S shows it again', async () => {
    const cluster = consoleOnSnapshots();
    cluster.press('S', 'y', 'enter', 'escape');
    await cluster.executes(1);
    expect(cluster.screen()).toBe('cluster');
    expect(cluster.state().action?.phase).toBe('running');
    cluster.press('S');
    expect(cluster.screen()).toBe('action');
    expect(cluster.executed).toHaveLength(1);
  });

  it('has an unknown outcome after w, and another action can start', async () => {
    const cluster = consoleOnSnapshots();
    cluster.press('S', 'y', 'enter');
    await cluster.executes(1);
    cluster.press('w');
    await vi.waitFor(() => expect(cluster.state().action?.outcome?.kind).toBe('unknown'), {interval: 1});
    expect(cluster.recorded.map(run => run.phase)).toEqual(['running', 'ended']);
    cluster.press('escape', 'S');
    expect(cluster.state().action).toMatchObject({phase: 'confirm', typed: ''});
    await cluster.says('pg_autoctl goes on');
  });
});

test('the commands of an action that runs go to the clipboard as a person would paste them', async () => {
  const cluster = consoleOnSnapshots();
  cluster.press('S', 'y', 'enter');
  await cluster.executes(1);
  cluster.press('y');
  expect(cluster.copied).toEqual([
    expect.stringMatching(/^(?:ssh vm\d 'docker exec .*'\n){4}ssh vm3 'docker exec -e PGUSER= pg_monitor psql .*'$/),
  ]);
});

describe('random key presses', () => {
  const keys = [
    ...new Set([...bindings.flatMap(binding => binding.keys), 'y', 'n', 'Y', 'x', 'c', 'u', 'tab', 'backspace']),
  ].filter(key => key !== 'ctrl-c');
  const lines = actionKinds.flatMap(({usage}) => {
    const line = usage
      .replaceAll(/\s*\[[^\]]*\]/g, '')
      .replaceAll(/NODE|NAME/g, 'pg_node2')
      .replaceAll(/\bN\b/g, '1');
    return [line.replaceAll(/(\w+)\|\w+/g, '$1'), `force ${line}`.replaceAll(/(\w+)\|\w+/g, '$1')];
  });
  const words = ['y', 'pg_node1', 'pg_node2', 'orders/pg_node2'];
  const pressed = fc.oneof(
    {arbitrary: fc.constantFrom(...keys).map(key => [key]), weight: 8},
    {arbitrary: fc.constantFrom(...lines).map(line => [':', ...line, 'enter']), weight: 2},
    {arbitrary: fc.constantFrom(...words).map(word => [...word, 'enter']), weight: 1},
    // A command followed by a confirmation word, so that some actions get confirmed.
    {
      arbitrary: fc
        .tuple(fc.constantFrom(...lines), fc.constantFrom(...words))
        .map(([line, word]) => [':', ...line, 'enter', ...word, 'enter']),
      weight: 1,
    },
  );

  it('never start an action whose confirmation was not typed since its dialog opened', async () => {
    let steps = 0;
    let started = 0;
    await fc.assert(
      fc.property(fc.array(pressed, {minLength: 40, maxLength: 60}), many => {
        const cluster = consoleOnSnapshots();
        for (const key of many.flat()) {
          const before = cluster.state().action;
          const screen = cluster.screen();
          cluster.press(key);
          steps += 1;
          const run = cluster.state().action;
          if (run === before || run?.startedAt === undefined || run.startedAt === before?.startedAt) continue;
          started += 1;
          const expected = before === undefined ? '' : confirmationOf(before, cluster.state().snapshot.cluster);
          expect([screen, before?.phase, before?.typed, key]).toEqual(['action', 'confirm', expected, 'enter']);
          expect(expected).not.toBe('');
        }
        void cluster.running.close();
      }),
      {numRuns: runsOf(150)},
    );
    expect(steps).toBeGreaterThan(runsOf(10_000));
    expect(started).toBeGreaterThan(0);
  });
});
