import {beforeAll, expect, test} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {closeRobots} from '../../robot/driver/robot.ts';
import {replaceVms} from '../cast/empty-vms.ts';
import {bootstrapOnce, importOnce} from '../cast/first-cluster.ts';
import {attempt, lab, minutes, output} from '../cast/person.ts';
import {power, type Roles, untilSettled} from '../cast/servers.ts';

// Each command of the default cluster, beside its floor: the native programs that do its work over SSH, without any check. The times are printed.

beforeAll(async () => {
  await bootstrapOnce();
  await closeRobots();
  await importOnce();
}, 30 * minutes);

const inside = ({host, container}: LabServer, command: string) => `ssh ${host} docker exec ${container} ${command}`;
const onAll = (command: (node: LabServer) => string) => `${lab.nodes.map(node => `${command(node)} &`).join(' ')} wait`;
const onMonitor = (words: string) => inside(lab.monitor, `pg_autoctl ${words}`);
const state = `${onMonitor('show state')} & ${onAll(node => inside(node, 'psql -l'))}`;
const logs = onAll(({host, container}) => `ssh ${host} docker logs --tail 1000 ${container}`);
const setParameter = (yaml: string) =>
  output(`sed -i '/^      parameters:/d; s/^      failover:.*/&\\n      parameters: {${yaml}}/' pgaf.yaml`);

type Timed = {words: string; floor?: string; before?: () => Promise<unknown>; status?: number};

const commands: Record<string, (roles: Roles) => Timed> = {
  status: () => ({words: 'status', floor: state}),
  triage: () => ({words: 'triage', floor: `${state}; ${logs}`}),
  events: () => ({words: 'events', floor: onMonitor('show events')}),
  sessions: () => ({words: 'sessions', floor: state}),
  logs: () => ({words: 'logs', floor: logs}),
  connect: () => ({words: 'connect', floor: onMonitor('show uri')}),
  reload: ({standby}) => ({words: `reload ${standby.name} --yes`, floor: inside(standby, 'pg_autoctl reload')}),
  switchover: () => ({words: 'switchover --yes', floor: onMonitor('perform switchover')}),
  backup: ({standby}) => ({
    words: 'backup',
    floor: `${inside(standby, 'pg_basebackup -D - -Ft -X fetch -c fast -Z client-zstd:1')} >/dev/null`,
  }),
  reclone: ({standby}) => ({words: `reclone ${standby.name} --yes`}),
  'apply, no change': () => ({words: 'apply --yes', floor: state}),
  'apply, a reload': () => ({words: 'apply --yes', before: () => setParameter('work_mem: 5MB')}),
  'apply, a restart': () => ({words: 'apply --rolling --yes', before: () => setParameter('max_connections: 120')}),
  'rolling-restart': () => ({words: 'rolling-restart --yes'}),
  update: () => ({words: 'update --yes'}),
  'status, a VM is off': ({standby}) => ({words: 'status', before: () => power('off', standby), status: 1}),
  'replace-node': ({standby}) => ({words: `replace-node ${standby.name} --yes`, before: () => replaceVms([standby])}),
};

async function secondsOf(work: () => Promise<unknown>): Promise<string> {
  const began = performance.now();
  await work();
  return `${((performance.now() - began) / 1000).toFixed(1)} s`;
}

test.each(Object.entries(commands))('%s', {timeout: 15 * minutes}, async (name, timed) => {
  const roles = await untilSettled();
  const {words, floor, before, status = 0} = timed(roles);
  await before?.();
  const own = await secondsOf(async () => expect(await attempt(words)).toMatchObject({exitCode: status}));
  await power('on', roles.standby);
  await untilSettled();
  console.log(`| ${name} | ${own} | ${floor === undefined ? '' : await secondsOf(() => output(floor))} |`);
});
