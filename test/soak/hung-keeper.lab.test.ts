import {afterEach, expect, test} from 'vitest';
import {primaryOf, witness} from '../lab/clients/witness.ts';
import {inNode} from '../lab/faults/stale-timeline.ts';
import type {LabServer} from '../lab/lab.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {onHost} from '../lab/truth/trouble.ts';
import {soon} from '../router/routed-lab.ts';

const lab = await sharedLab();
afterEach(() => lab.restore());

const startOf = ({host, container}: LabServer) =>
  onHost(lab, host, 'docker', 'inspect', '-f', '{{.State.StartedAt}}', container);
const signalKeeper = ({host, container}: LabServer, signal: string) => {
  const first = `$(docker inspect -f '{{.State.Pid}}' ${container})`;
  return onHost(lab, host, 'sh', '-c', `pkill -${signal} --ns ${first} --nslist pid -x pg_autoctl`);
};

test('a container whose postmaster stays a zombie starts again by itself', async () => {
  const primary = await primaryOf(lab);
  const before = await startOf(primary);
  const {lostRows} = await witness(lab, async () => {
    await inNode(
      lab,
      primary,
      'pkill -STOP -f "start/stop postgre[s]"; kill -KILL $(head -n 1 "$PGDATA/postmaster.pid")',
    );
    await soon(() => startOf(primary)).not.toBe(before);
  });
  expect(lostRows).toBe(0);
});

test('a frozen pg_autoctl ends the container of a standby, but not that of a primary, and no health check stays', async () => {
  const primary = await primaryOf(lab);
  const standby = lab.nodes.find(({name}) => name !== primary.name) ?? primary;
  const [ofPrimary, ofStandby] = await Promise.all([primary, standby].map(startOf));
  try {
    await signalKeeper(primary, 'STOP');
    // The standby freezes later, so the primary has hung for longer when the standby ends.
    const idle = 'echo $(($(date +%s) - $(stat -c %Y $(find ~/.local -name pg_autoctl.state))))';
    await soon(async () => Number(await inNode(lab, primary, idle))).toBeGreaterThan(20);
    await signalKeeper(standby, 'STOP');
    await soon(() => startOf(standby)).not.toBe(ofStandby);
    expect(await startOf(primary)).toBe(ofPrimary);
    expect(Number(await inNode(lab, primary, 'pgrep -fc "^pg_autoctl statu[s]"; true'))).toBeLessThan(3);
  } finally {
    await signalKeeper(primary, 'CONT');
  }
});

test('a busy session does not keep PostgreSQL from starting after its postmaster was killed', async () => {
  const primary = await primaryOf(lab);
  const standby = lab.nodes.find(({name}) => name !== primary.name) ?? primary;
  const before = await startOf(standby);
  const script = `psql -d postgres -c 'do $$ begin loop end loop; end $$' >/dev/null 2>&1 &
    until pgrep -f '^postgres: .* DO'; do sleep 0.1; done; kill -KILL $(head -n 1 "$PGDATA/postmaster.pid")`;
  await inNode(lab, standby, script);
  await soon(() => inNode(lab, standby, 'pg_isready; true')).toContain('accepting connections');
  expect(await startOf(standby)).toBe(before);
});
