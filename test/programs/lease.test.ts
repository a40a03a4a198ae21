import {execFileSync} from 'node:child_process';
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {startScriptValues} from '../../source/bootstrap/files/start-script.ts';
import {programText} from '../../source/programs/program-text.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

/** Each part is a condition of the shell. `$t` is the time in hundredths of a second, and most faults begin at 1000. */
type Story = {
  monitor: string;
  grant?: string;
  receives?: string;
  reaches?: string;
  pause?: string;
  role?: number;
  reportAt?: number;
};

/** Runs the loop of the lease for 30 s of a simulated clock, and returns the seconds at which it stopped PostgreSQL. */
function stopsOf({
  monitor,
  grant = '7',
  receives = 'false',
  reaches = 'false',
  pause = '0',
  role = 3,
  reportAt = 9,
}: Story) {
  const root = temporaryFolder();
  mkdirSync(`${root}/tmp/pg_autoctl${root}`, {recursive: true});
  const state = Buffer.alloc(64);
  state.writeUInt32LE(reportAt, 48);
  state.writeUInt32LE(role, 56);
  writeFileSync(`${root}/state`, state);
  writeFileSync(`${root}/postmaster.pid`, '50\n');
  const wanted = `${root}/tmp/pg_autoctl${root}/pg_autoctl.pg`;
  writeFileSync(wanted, Buffer.from([1, 0, 0, 0, 2, 0, 0, 0]));
  const script = `${programText('start-script/lease.sh', startScriptValues).replace(/\/(dev\/shm|tmp)\b/g, `${root}/tmp`)}
    t=100 PGDATA=${root} state_file=${root}/state
    read_clock() { now=$t; }
    date() { echo $((t / 100)); }
    postgres_is_ready() { :; }
    report() { :; }
    kill() { [ "$1" != -INT ] || echo $t; }
    look_for_standbys() { :; }
    ask_for_lease() {
      : "\${question:=$t}"
      if ${monitor}; then echo "$question ${grant}" >"$lease_files.answer"; question=; fi
    }
    # This only advances the simulated clock.
    sleep() {
      case $1 in 0.1) t=$((t + 10)) ;; 0.5) t=$((t + 50)) ;; *) t=$((t + 100)) ;; esac
      t=$((t + (${pause})))
      if [ -n "$search" ] && ${receives}; then : >"$lease_files.received"; fi
      if [ -n "$search" ] && ${reaches}; then echo $t >"$lease_files.reached"; fi
      [ $t -lt 3000 ] || : >"$PGDATA/standby.signal"
    }
    hold_lease 2>/dev/null`;
  const stops = execFileSync('sh', ['-c', script], {encoding: 'utf8'}).split('\n').filter(Boolean);
  expect(readFileSync(wanted)[4], 'what pg_autoctl is told to want').toBe(stops.length > 0 ? 1 : 2);
  return stops.map(time => Number(time) / 100);
}

const untilFault = '[ $t -le 1000 ]';

test.each<[string, Story, number[]]>([
  ['an isolated primary stops once, 7 s after its last renewal', {monitor: untilFault}, [17]],
  ['a primary that renews its lease keeps running', {monitor: 'true'}, []],
  ['an outage of 6 s stops nothing', {monitor: '[ $t -le 1000 ] || [ $t -ge 1600 ]'}, []],
  [
    'without the monitor, WAL on a standby gives the lease back',
    {monitor: untilFault, receives: '[ $t -lt 1500 ]'},
    [],
  ],
  ['so does a report of pg_autoctl', {monitor: untilFault, reportAt: 15}, []],
  ['a report from before the lease was overdue does not', {monitor: untilFault, reportAt: 14}, [17]],
  ['while WAL stalls, a standby that answers keeps the primary running', {monitor: untilFault, reaches: 'true'}, []],
  ['that lasts for 4.5 s after its last answer', {monitor: untilFault, reaches: '[ $t -le 2000 ]'}, [24.5]],
  ['a node in the state wait_primary never stops', {monitor: untilFault, role: 4}, []],
  ['a node that has got no lease never stops', {monitor: untilFault, grant: '0'}, []],
  ['a primary whose renewal is refused stops', {monitor: 'true', grant: '$([ $t -gt 1000 ] || echo 7)'}, [17]],
  ['a pause of the whole cluster stops nothing', {monitor: 'true', pause: 't == 1000 ? 1200 : 0'}, []],
  [
    'after a pause of its VM, an isolated primary stops within a second',
    {monitor: '[ $t -lt 1000 ]', pause: 't == 1000 ? 1200 : 0'},
    [23],
  ],
  [
    'a late answer begins no lease after the last one was given back',
    {monitor: '[ $t -le 1000 ] || { [ $t -ge 2000 ] && [ $t -lt 2100 ]; }', receives: '[ $t -lt 1500 ]'},
    [],
  ],
])('%s', (_, story, expected) => {
  expect(stopsOf(story)).toEqual(expected);
});
