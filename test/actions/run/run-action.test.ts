import {describe, expect, it} from 'vitest';
import type {Action, Situation, StepResult} from '../../../source/actions/action.ts';
import {containerRestart} from '../../../source/actions/containers/container-restart.ts';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {byExitStatus} from '../../../source/actions/run/by-exit-status.ts';
import {runAction} from '../../../source/actions/run/run-action.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {at, container, host, monitorNode, snapshot, withNodes} from '../../snapshots/snapshot.ts';
import {electing, settled, steeredSwitchover, switched, switchover} from '../primary/steered-switchover.ts';

describe('a confirmed action', () => {
  it('is done when the monitor shows it, with each node followed and the time without writes measured', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    await cluster.see(electing, 500);
    expect(cluster.last()?.waitingFor).toContain('pg_node1: draining -> report_lsn');
    // The refusal of pg_node1 is half a second old.
    expect(cluster.last()).toMatchObject({withoutWritesSeconds: 0.5, lacksWrites: true});
    await cluster.see(electing, 1000);
    await cluster.see(switched, 1000);
    // The command still runs, and writes are back: midway between the answers of pg_node2 after 1.3 s and 2.3 s.
    expect(cluster.last()).toMatchObject({phase: 'running', withoutWritesSeconds: 1.8, lacksWrites: false});
    cluster.command.resolve(good({exitCode: 0}));
    const run = await ended;
    expect(run.outcome).toEqual({kind: 'done', message: 'pg_node2 is the primary on the monitor, timeline 6'});
    expect(run.transitions.filter(each => each.node === 'pg_node1').map(each => each.reportedState)).toEqual([
      'primary',
      'draining',
      'secondary',
    ]);
    expect(run.withoutWritesSeconds).toBe(1.8);
    expect(run.steps.at(-1)).toMatchObject({
      state: 'succeeded',
      exitCode: 0,
      output: ['03:12:47 INFO  Listening monitor notifications'],
    });
    expect(cluster.listeners.size).toBe(0);
  });

  it('measures its time by the simulated clock, which runs ten times as fast', async () => {
    const time = {at, clock: at + 86_400_000, pace: 10, steadySince: at};
    const cluster = steeredSwitchover({...snapshot(), time});
    const {ended} = await cluster.start();
    await cluster.see({...electing, time}, 500);
    cluster.command.resolve(good({exitCode: 0}));
    await cluster.see({...switched, time}, 1000);
    const {startedAt = 0, endedAt = 0, transitions, withoutWritesSeconds} = await ended;
    expect((endedAt - startedAt) / 1000).toBe(15);
    expect(withoutWritesSeconds).toBe(6);
    expect(
      transitions.filter(each => each.node === 'pg_node1').map(({at: moved}) => (moved - startedAt) / 1000),
    ).toEqual([0, 5, 15]);
  });

  it('has the outcome unknown when its deadline passes on the simulated clock', async () => {
    const time = {at, clock: at, pace: 10, steadySince: at};
    const cluster = steeredSwitchover({...snapshot(), time});
    await cluster.start();
    await cluster.see({...electing, time}, 100 * switchover.plan(cluster.situation()).budgetSeconds + 1);
    expect(cluster.last()?.outcome?.kind).toBe('unknown');
  });

  it("lists the states between two readings too, from the monitor's events", async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    const event = (id: number, reportedState: 'primary' | 'draining', assignedState: 'draining' | 'report_lsn') => ({
      ...{id, at, group: 0, nodeId: 1, nodeName: 'pg_node1', reportedState, assignedState, timeline: 5},
      ...{lsn: undefined, candidatePriority: 50, replicationQuorum: true, description: ''},
    });
    await cluster.see(
      {...switched, events: [event(7, 'primary', 'draining'), event(8, 'draining', 'report_lsn')]},
      500,
    );
    cluster.command.resolve(good({exitCode: 0}));
    const path = (await ended).transitions.filter(each => each.node === 'pg_node1');
    expect(path.map(each => `${each.reportedState}/${each.assignedState}`)).toEqual([
      'primary/primary',
      'primary/draining',
      'draining/report_lsn',
      'secondary/secondary',
    ]);
  });

  it('ignores earlier events when it starts before the first reading of the monitor', async () => {
    const past = {id: 6, at, group: 0, nodeId: 1, nodeName: 'pg_node1', timeline: 4, candidatePriority: 50} as const;
    const states = {reportedState: 'demoted', assignedState: 'demoted', lsn: undefined} as const;
    const unheard = {...snapshot(), monitor: undefined, events: []};
    const cluster = steeredSwitchover(unheard);
    const ended = cluster.startForced();
    await settled();
    const history = {...past, ...states, replicationQuorum: true, description: ''};
    await cluster.see({...snapshot(), events: [history]}, 500);
    expect(cluster.last()?.transitions.map(each => each.reportedState)).not.toContain('demoted');
    cluster.command.resolve(good({exitCode: 0}));
    await cluster.see({...switched, events: [history]}, 5000);
    await ended;
  });

  it('reports nothing after the user has left it, even when its command ends', async () => {
    const cluster = steeredSwitchover();
    const leave = new AbortController();
    const {ended} = await cluster.start({leave: leave.signal});
    leave.abort();
    await ended;
    const last = cluster.last();
    cluster.command.resolve(good({exitCode: 0}));
    await settled();
    expect(cluster.last()).toBe(last);
  });

  it.each(['stop', 'leave'] as const)('starts no step if the user chose %s while it waited for the lock', async by => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start({[by]: AbortSignal.abort()});
    expect((await ended).outcome).toMatchObject({
      kind: 'refused',
      message: expect.stringContaining('nothing was changed'),
    });
    expect(cluster.executed).toEqual([]);
  });

  it('lets the command end by itself before it is called done', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    await cluster.see(electing, 500);
    await cluster.see(switched, 1000);
    expect(cluster.last()?.phase).toBe('running');
    cluster.command.resolve(good({exitCode: 0}));
    expect((await ended).steps[0]).toMatchObject({state: 'succeeded', exitCode: 0});
  });

  it('refuses, and runs nothing, when the target is not the one that was confirmed', async () => {
    const cluster = steeredSwitchover();
    const run = await cluster.startConfirmedAs('another primary');
    expect(run.outcome?.kind).toBe('refused');
    expect(cluster.executed).toEqual([]);
  });

  it('refuses, and runs nothing, when a check fails at the last moment', async () => {
    const cluster = steeredSwitchover();
    const opened = openAction(switchover, cluster.situation());
    const identity = switchover.identity(cluster.situation());
    await cluster.see(withNodes([monitorNode(1), monitorNode(2), monitorNode(3, {reportAgeSeconds: 30})]), 2000);
    const ended = runAction(opened, identity, cluster.adapters);
    await cluster.see(withNodes([monitorNode(1), monitorNode(2), monitorNode(3, {reportAgeSeconds: 31})]), 1000);
    const run = await ended;
    expect(run.outcome?.kind).toBe('refused');
    expect(run.outcome?.message).toContain('R07');
    expect(cluster.executed).toEqual([]);
  });

  it('is in the audit log before its first step and at its end, and once if it is refused', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    expect(cluster.recorded.map(run => run.phase)).toEqual(['running']);
    expect(cluster.executed).toHaveLength(1);
    cluster.command.resolve(good({exitCode: 0}));
    await cluster.see(switched, 1000);
    await ended;
    expect(cluster.recorded.map(run => run.outcome?.kind)).toEqual([undefined, 'done']);
    const refused = steeredSwitchover();
    await refused.startConfirmedAs('another primary');
    expect(refused.recorded.map(run => run.outcome?.kind)).toEqual(['refused']);
  });

  it('does not start if the audit log cannot be written, unless forced', async () => {
    const cluster = steeredSwitchover();
    cluster.breakAudit();
    const {ended} = await cluster.start();
    expect((await ended).outcome).toEqual({
      kind: 'refused',
      message: 'the audit log cannot be written: no space left on device; nothing was changed',
    });
    expect(cluster.executed).toEqual([]);
    void cluster.startForced();
    await settled();
    expect(cluster.executed).toHaveLength(1);
  });

  it('does not begin while another console acts, and says who', async () => {
    const cluster = steeredSwitchover();
    cluster.takeLock('ann@bastion, for 12 s');
    const {ended} = await cluster.start();
    expect((await ended).outcome?.message).toBe(
      'another console is acting on this formation: ann@bastion, for 12 s; nothing was changed',
    );
    expect(cluster.executed).toEqual([]);
    expect(cluster.recorded.map(run => run.outcome?.kind)).toEqual(['refused']);
  });

  it.each([
    ['does not override the lock with the --force that confirms a loss', true, 0],
    ['overrides the lock with a --force that confirms no loss', false, 1],
  ] as const)('%s', async (_, isLoss, commands) => {
    const cluster = steeredSwitchover();
    const {situation, adapters} = cluster;
    cluster.takeLock('ann@bastion, for 12 s');
    const loss = {id: 'x', result: 'fail', title: 'nothing is lost', evidence: 'a table', isLoss: true} as const;
    const action = {...switchover, preflight: () => (isLoss ? [loss] : [])};
    const leave = new AbortController();
    const ended = runAction(openAction(action, situation(), true), action.identity(situation()), adapters, {
      leave: leave.signal,
    });
    await settled();
    leave.abort();
    const {outcome} = await ended;
    expect(cluster.executed).toHaveLength(commands);
    if (isLoss) expect(outcome?.message).toMatch(/ann@bastion.*only confirms the loss.*pg_terminate_backend/);
  });

  it.each([
    ['a step is begun when it is forced past its check', undefined, 1],
    ['a step is not begun past a check that is absolute, not even forced', true, 0],
  ] as const)('%s', async (_, absolute, commands) => {
    const cluster = steeredSwitchover();
    const {situation, adapters} = cluster;
    const plan = switchover.plan(situation());
    const failing = {id: 'x', result: 'fail', title: 'it holds', evidence: 'it does not'} as const;
    const guarded = {
      ...switchover,
      plan: () => ({
        ...plan,
        steps: plan.steps.map(step => ({...step, preflight: () => [{...failing, ...(absolute && {absolute})}]})),
      }),
    };
    const leave = new AbortController();
    const ended = runAction(openAction(guarded, situation(), true), guarded.identity(situation()), adapters, {
      leave: leave.signal,
    });
    await settled();
    expect(cluster.executed).toHaveLength(commands);
    leave.abort();
    await ended;
  });

  it('that the user leaves has the outcome unknown, and starts no further step', async () => {
    const cluster = steeredSwitchover();
    const leave = new AbortController();
    const {situation, adapters} = cluster;
    const ended = runAction(openAction(switchover, situation()), switchover.identity(situation()), adapters, {
      leave: leave.signal,
    });
    await settled();
    await cluster.see(electing, 500);
    leave.abort();
    const run = await ended;
    expect(run.outcome?.kind).toBe('unknown');
    expect(run.outcome?.message).toMatch(/may still succeed.*waiting for pg_node1: draining -> report_lsn/);
    expect(cluster.listeners.size).toBe(0);
  });

  it('is unknown, not failed, when the connection is lost, and still ends as done when the monitor shows it', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    await cluster.see(electing, 500);
    cluster.command.resolve(bad('closed', 'vm3 closed the connection'));
    await cluster.see(electing, 500);
    await cluster.see(electing, 500);
    expect(cluster.last()?.outcome?.kind).toBe('unknown');
    expect(cluster.last()?.phase).toBe('running');
    await cluster.see(switched, 1000);
    expect((await ended).outcome?.kind).toBe('done');
  });

  it('ends as unknown within its budget when a machine that it needs is gone, and says where to look', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    cluster.command.resolve(good({exitCode: 0}));
    const silent = bad('timeout', 'vm1 does not answer').problem;
    const gone = {...electing, hosts: [host(1, {link: {error: silent, at, source: 'ssh'}}), host(2), host(3)]};
    await cluster.see(gone, 30_000);
    expect(cluster.last()?.phase).toBe('running');
    await cluster.see(gone, 31_000);
    expect((await ended).outcome).toEqual({
      kind: 'unknown',
      message:
        'no answer from vm1 any more. Not known: whether the change completes. Look at the nodes in the table once vm1 is back, before you repeat this',
    });
    expect(cluster.released()).toBe(1);
  });

  it('ends at once on a lost connection if only the exit status could show the outcome', async () => {
    const cluster = steeredSwitchover();
    const {situation, adapters} = cluster;
    const command = {
      ...switchover,
      verify: (_before: Situation, _now: Situation, steps: readonly StepResult[]) => byExitStatus(steps),
    };
    const ended = runAction(openAction(command, situation()), command.identity(situation()), adapters);
    await settled();
    cluster.command.resolve(bad('closed', 'vm3 closed the connection'));
    expect((await ended).outcome).toMatchObject({
      kind: 'unknown',
      message: expect.stringContaining('Not known: whether the command on vm3 took effect'),
    });
    expect(cluster.released()).toBe(1);
  });

  it('is unknown after its budget, and says what the monitor waits for', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    await cluster.see(electing, 61_000);
    expect(cluster.last()?.outcome?.kind).toBe('unknown');
    expect(cluster.last()?.outcome?.message).toContain('report_lsn');
    await cluster.see(switched, 1000);
    // The command hangs. The run does not wait forever for its last output.
    await cluster.see(switched, 3000);
    expect((await ended).outcome?.kind).toBe('done');
  });

  it('fails at once on a final refusal of the monitor', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    cluster.refuse('12:00:01 ERROR Monitor ERROR: cannot perform failover: not in a stable state');
    expect((await ended).outcome).toMatchObject({kind: 'failed', message: expect.stringContaining('(R13)')});
  });

  it('fails at once on a refusal with the exit status of a timeout, even if the primary moves', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    await cluster.see(electing, 500);
    cluster.refuse(`12:00:01 ERROR Monitor ERROR:  couldn't find the primary node in formation "default", group 0`, 6);
    expect((await ended).outcome).toMatchObject({kind: 'failed', message: expect.stringContaining('(R13)')});
  });

  it('continues when pg_autoctl has only stopped waiting (R14)', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    await cluster.see(electing, 500);
    cluster.refuse('12:01:01 368 ERROR Failed to wait until a new primary has been notified', 12);
    await cluster.see(electing, 5000);
    expect(cluster.last()?.phase).toBe('running');
    await cluster.see(switched, 1000);
    expect((await ended).outcome?.kind).toBe('done');
  });

  it('that stops writes on purpose does not wait for their return', async () => {
    const {situation, adapters, command, ...cluster} = steeredSwitchover();
    const ending = {...switchover, verify: () => ({state: 'done', message: 'all stopped', endsWrites: true}) as const};
    const ended = runAction(openAction(ending, situation()), ending.identity(situation()), adapters);
    await settled();
    await cluster.see(electing, 500);
    command.resolve(good({exitCode: 0}));
    expect((await ended).outcome).toEqual({kind: 'done', message: 'all stopped'});
  });

  it('ignores a reading of the monitor from before its command, however late the next one comes', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    const before = cluster.situation().snapshot;
    cluster.command.resolve(good({exitCode: 0}));
    await settled();
    // Only the hosts have answered since then.
    await cluster.seeAsItIs(before, 6000);
    expect(cluster.last()?.phase).toBe('running');
    // This reading began before the command, and its answer arrived late.
    const late = before.monitor && {...before.monitor, at: at + 7000, tookMs: 7000};
    await cluster.seeAsItIs({...before, monitor: late}, 1000);
    expect(cluster.last()?.phase).toBe('running');
    await cluster.see(electing, 1000);
    await cluster.see(switched, 1000);
    expect((await ended).outcome).toEqual({
      kind: 'done',
      message: 'pg_node2 is the primary on the monitor, timeline 6',
    });
  });

  it('has failed when the monitor still shows the old primary well after its command', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    cluster.command.resolve(good({exitCode: 0}));
    await settled();
    await cluster.see(snapshot(), 4000);
    expect((await ended).outcome).toEqual({
      kind: 'failed',
      message: 'pg_node1 is still the primary: nothing has changed',
    });
  });

  it('has failed when the command was refused and nothing moved', async () => {
    const cluster = steeredSwitchover();
    const {ended} = await cluster.start();
    cluster.command.resolve(good({exitCode: 6}));
    await cluster.see(snapshot(), 1000);
    await cluster.see(snapshot(), 1000);
    await cluster.see(snapshot(), 4000);
    const run = await ended;
    expect(run.outcome?.kind).toBe('failed');
    expect(run.steps.at(-1)?.exitCode).toBe(6);
  });
});

describe('a restart of a container whose host lists its containers late', () => {
  const listed = (listedAt: number, tookMs = 0) => {
    const containers = {value: [container('pg_node2')], at: listedAt, tookMs, source: 'docker vm2'};
    return snapshot({hosts: [host(1), host(2, {containers}), host(3)]});
  };

  async function restarted(more: Partial<Action> = {}) {
    const cluster = steeredSwitchover();
    const action = {...containerRestart.of({node: 'pg_node2'}), ...more};
    void runAction(openAction(action, cluster.situation()), action.identity(cluster.situation()), cluster.adapters);
    cluster.command.resolve(good({exitCode: 0}));
    await settled();
    await cluster.see(listed(at - 200), 8000);
    return cluster;
  }

  it('has not failed because of the list from before the command', async () => {
    const cluster = await restarted();
    expect(cluster.last()).toMatchObject({phase: 'running', steps: [{state: 'succeeded'}]});
  });

  it('has not failed because of a list that was asked for before the command, and arrived after it', async () => {
    const cluster = await restarted();
    await cluster.see(listed(at + 8500, 9000), 1000);
    expect(cluster.last()).toMatchObject({phase: 'running', steps: [{state: 'succeeded'}]});
  });

  it('waits while Docker does not answer, whatever the verification makes of that', async () => {
    const cluster = await restarted({verify: () => ({state: 'unchanged', message: 'pg_node2 was not recreated'})});
    const containers = {error: bad('timeout', 'Docker does not answer').problem, at: at + 9000, source: 'docker vm2'};
    await cluster.see(snapshot({hosts: [host(1), host(2, {containers}), host(3)]}), 40_000);
    expect(cluster.last()).toMatchObject({phase: 'running', waitingFor: `${host(2).name} to answer`});
  });

  it('asks once for new readings, and fails only when a symptom has outlasted its time', async () => {
    const cluster = await restarted({verify: () => ({state: 'unchanged', message: 'it stays', provenAfterMs: 45_000})});
    await cluster.see(listed(at + 8500), 30_000);
    expect([cluster.last()?.phase, cluster.refreshed()]).toEqual(['running', 1]);
    await cluster.see(listed(at + 8500), 20_000);
    expect(cluster.last()?.outcome).toEqual({kind: 'failed', message: 'it stays'});
  });

  it('has failed when a later list shows the old start', async () => {
    const cluster = await restarted();
    await cluster.see(listed(at + 8500), 1000);
    expect(cluster.last()?.outcome).toEqual({kind: 'failed', message: 'the container of pg_node2 was not started'});
  });
});
