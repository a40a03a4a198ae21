import {randomBytes} from 'node:crypto';
import {expect, test} from 'vitest';
import type {BootstrapStep} from '../../../source/bootstrap/plan/step.ts';
import {bad, good} from '../../../source/cluster/problem.ts';
import {openBootstrap, unseenSteps, withOutput} from '../../../source/console/bootstrap/bootstrap-run.ts';
import type {BootstrapSurroundings} from '../../../source/console/bootstrap/bootstrap-state.ts';
import type {HostConnection} from '../../../source/ssh/host-connection.ts';
import {clusterOf} from '../../bootstrap/fixtures.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {bootstrapProgram} from './bootstrap-program.ts';

const refused = () => Promise.resolve(bad('unreachable', 'no route to this host'));

function hostThat(run: HostConnection['run']): HostConnection {
  return {
    ...{name: 'vm1', link: () => undefined, subscribe: () => () => undefined, retryNow: () => undefined},
    ...{run, stream: refused, session: refused, forward: refused, close: () => Promise.resolve()},
  };
}

test('if a host stops answering after the confirmation, pgaf names it and changes nothing', async () => {
  const surroundings: BootstrapSurroundings = {
    host: () => hostThat(refused),
    snapshot: () => ({...snapshot(), monitor: undefined, hosts: []}),
    subscribe: () => () => undefined,
    refresh: () => undefined,
    now: () => at,
    lock: () => Promise.resolve({kind: 'unknown', release: () => undefined}),
  };
  const {program, records} = bootstrapProgram(randomBytes);
  const {signal} = new AbortController();
  const opened = await openBootstrap(clusterOf({}), surroundings, signal, program);
  const outcome = opened.ok ? await opened.value.run({say: () => undefined, signal}) : opened;
  expect(outcome).toMatchObject({
    ok: false,
    problem: {message: expect.stringMatching(/^vm\d: no route to this host; nothing was changed$/)},
  });
  expect(records.map(({ended}) => ended?.how.kind)).toEqual(['refused']);
});

test('the output of commands is shown without passwords and control sequences', async () => {
  const stdout = '\u001b[31mconnecting to postgres://app:hunter2@db/app\u001b[0m\n\n';
  const said: string[] = [];
  const host = withOutput(
    hostThat(() => Promise.resolve(good({exitCode: 0, signal: null, stdout, stderr: ''}))),
    () => true,
    line => said.push(line),
  );
  await host.run(['true'], {deadlineMs: 1000});
  expect(said).toEqual(['connecting to postgres://app:***@db/app']);
});

test('steps that the plan did not show need a new confirmation, except for containers that it started', () => {
  const argv = (container: string) => ['docker', 'exec', '-i', container, 'psql'];
  const parameters = (container: string): BootstrapStep => ({
    ...{kind: 'server', host: 'vm1', what: `parameters of ${container}`},
    ...{argv: argv(container), input: ''},
  });
  const setting = (from: string): BootstrapStep => ({
    ...{kind: 'setting', host: 'vm3', what: 'number-sync-standbys', from, to: '1', argv: argv('pg_monitor')},
  });
  const start: BootstrapStep = {
    ...{kind: 'container', host: 'vm2', container: 'pg_node2', argv: ['docker-compose', 'up', 'pg_node2']},
    waitsFor: 'node',
  };
  const plan = (...steps: readonly BootstrapStep[]) => ({exists: [], steps, renewals: [], drift: []});
  const rest = plan(parameters('pg_node2'), parameters('pg_node1'), setting('0'));
  expect(unseenSteps(plan(start, setting('not known yet')), rest)).toEqual([parameters('pg_node1')]);
});

test('B plans with the file as it is now, and refuses if that has other hosts than the console', async () => {
  const surroundings: BootstrapSurroundings = {
    host: () => hostThat(refused),
    snapshot: () => ({...snapshot(), monitor: undefined, hosts: []}),
    ...{subscribe: () => () => undefined, refresh: () => undefined, now: () => at},
    lock: () => Promise.resolve({kind: 'unknown', release: () => undefined}),
  };
  const {program} = bootstrapProgram(randomBytes);
  const openWith = (now: ReturnType<typeof clusterOf>) =>
    openBootstrap(clusterOf({}), surroundings, new AbortController().signal, {
      ...program,
      readAgain: async () => good(now),
    });
  const changed = await openWith(clusterOf({parameters: {work_mem: '9MB'}}));
  expect(changed.ok && changed.value.page.details.join('\n')).toContain("work_mem = '9MB'");
  const fewer = {...clusterOf({}), hosts: clusterOf({}).hosts.slice(1)};
  expect(await openWith(fewer)).toMatchObject({
    problem: {message: expect.stringContaining('hosts in the configuration have changed')},
  });
  // The console would keep showing the old ports to the application.
  const router = {container: 'orders_router', port: 5100, readPort: 5101};
  const routed = {...clusterOf({}), hosts: clusterOf({}).hosts.map(host => ({...host, router}))};
  expect(await openWith(routed)).toMatchObject({
    problem: {message: expect.stringContaining('the routers or the hosts')},
  });
});
