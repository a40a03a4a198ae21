import {execFileSync} from 'node:child_process';
import {createHash} from 'node:crypto';
import {existsSync, readFileSync} from 'node:fs';
import {describe, expect, test} from 'vitest';
import {startScript} from '../../source/bootstrap/files/start-script.ts';
import {startScriptPath, startScriptRevision} from '../../source/cluster/readings/containers/start-script-revision.ts';
import {emptyNote, nextNoteText} from '../../source/cluster/readings/notes/cluster-note.ts';
import {
  awaitsReplayLine,
  parseRepairs,
  parseStartScriptRevision,
  repairsLine,
  startScriptRevisionLine,
} from '../../source/docker/pg-autoctl/start-script-facts.ts';
import {EntryReader} from '../../source/logs/parsing/entry-reader.ts';
import {logTimeline, type NamedEntry} from '../../source/triage/timeline/log-facts.ts';
import {type StagedContainer, stagedContainer} from './staged-container.ts';

const nothing = {signals: '', log: ''};
const restart = '-CONT 1\n-TERM 1\n-KILL -1\n';
const shell = (script: string, data = '') =>
  execFileSync('sh', ['-c', script], {env: {PATH: process.env.PATH, data}, encoding: 'utf8'});
const alerted = ({data}: StagedContainer) => parseRepairs(shell(repairsLine, data)).repairs ?? [];

function timeline(log: string): readonly string[] {
  const entries: NamedEntry[] = [];
  const reader = new EntryReader({now: Date.now}, entry => entries.push({entry, name: 'server'}));
  for (const line of log.split('\n')) reader.stamped(line, Date.now());
  reader.flush();
  return logTimeline(entries).map(({text}) => text);
}

function silentStandby({write, stateFile, monitorSays}: StagedContainer): void {
  write(stateFile, Buffer.alloc(64), 60);
  write('data/standby.signal');
  monitorSays({'other.reporttime': 'echo t'});
}

/** /proc/sysvipc/sem as the kernel prints it. Every semaphore of pg_autoctl has the key 0. */
const semaphores = (rows: readonly [id: number, createdAt: number][]) =>
  [
    'key semid perms nsems uid gid cuid cgid otime ctime',
    ...rows.map(([id, createdAt]) => `0 ${id} 600 1 1000 103 1000 103 0 ${createdAt}`),
  ]
    .map(line => `${line.replaceAll(/\S+/g, field => field.padStart(10))}\n`)
    .join('');

function freshKeeper({write, data, addProcess, monitorSays}: StagedContainer, semaphore = 0): void {
  write(`tmp/pg_autoctl${data}/pg_autoctl.pid`, `1\n\n\n\n${semaphore}\n76 postgres\n77 node-active\n`);
  write('proc/sysvipc/sem', semaphores([[semaphore, 1000]]));
  for (const pid of [76, 77]) addProcess(pid, 'pg_autoctl');
  monitorSays({reportedpgisrunning: 'echo t'});
}

type Fault = {
  stage(container: StagedContainer): void;
  role?: 'monitor';
  checks?: number;
  signals?: string;
};

/** Only this node reports to its monitor, and commits wait on it. The other node gives this answer. */
const alone =
  (answer: string, thirdHost?: string): Fault['stage'] =>
  ({monitorSays, program}) => {
    program('pg_ctl', '');
    const members = "echo 'pg_node1|vm1|1|secondary|secondary|1|f'; echo 'pg_node2|vm2|1|primary|primary|1|t'";
    const third = thirdHost === undefined ? '' : `; echo 'pg_node3|${thirdHost}|1|secondary|secondary|1|f'`;
    monitorSays({number_sync_standbys: members + third, isCleared: answer, SyncRep: 'echo 3'});
  };

const faults: Readonly<Record<string, Fault>> = {
  'orphan-check': {
    stage: ({addProcess}) => addProcess(60, 'pg_autoctl', {parent: 1, title: 'pg_autoctl\0status'}),
    signals: '-KILL 60\n',
  },
  'orphan-session': {
    stage({addProcess}) {
      addProcess(60, 'postgres', {parent: 1, title: 'postgres: shop DO'});
      addProcess(61, 'postgres', {parent: 50, title: 'postgres: shop idle'});
    },
    signals: '-KILL 60\n',
  },
  'hung-keeper': {stage: silentStandby, checks: 5, signals: restart},
  'lagging-standbys': {
    role: 'monitor',
    stage: ({monitorSays}) => monitorSays({'with found': 'echo pg_node1 is silent', 'as lost': 'echo 1'}),
  },
  'shifted-priority': {
    role: 'monitor',
    stage: ({monitorSays}) => monitorSays({'set candidatepriority': 'echo restored', 'not between': 'echo 1'}),
  },
  'recovery-target': {
    stage: ({write}) =>
      write('data/postgresql.conf', "include 'postgresql-auto-failover.conf'\nrestore_command = ''\n"),
    checks: 2,
  },
  'standby-signal': {
    stage: ({write}) => write('data/postgresql.conf', "include 'postgresql-auto-failover.conf'\n# Written by pgaf: \n"),
    checks: 2,
  },
  'missed-rewind': {
    stage({write, stateFile, keeperSays, monitorSays}) {
      write(stateFile, Buffer.alloc(64).fill(18, 56, 57), -3600);
      keeperSays('report_lsn');
      monitorSays({eventid: 'echo t'});
    },
    signals: '-TERM 1\n',
  },
  'isolated-primary': {
    stage(container) {
      freshKeeper(container);
      alone('echo timeout expired')(container);
    },
    signals: '76\n',
  },
  'stale-timeline': {stage: freshKeeper, checks: 2, signals: '77\n'},
};

test.each(['node', 'monitor'] as const)('the automatic repairs do nothing on a healthy %s', role => {
  expect(stagedContainer(role).check(5)).toEqual(nothing);
});

test.each(Object.entries(faults))(
  '%s acts once and reaches the timeline, unless the repairs are off',
  (code, {stage, role, checks, signals = ''}) => {
    const container = stagedContainer(role);
    stage(container);
    expect(container.check(checks, {PGAF_REPAIRS: 'off'})).toEqual(nothing);
    const done = container.check(checks);
    expect(done.signals).toBe(signals);
    expect(timeline(done.log)).toEqual([expect.stringContaining(`automatic repair ${code} on server: `)]);
    expect(alerted(container)).toMatchObject([{code, hasFailed: false}]);
  },
);

test.each(['echo f', 'echo Connection refused'])(
  'a lone primary keeps its clients while another VM answers: %s',
  answer => {
    const container = stagedContainer();
    alone(answer)(container);
    expect(container.check()).toEqual(nothing);
  },
);

test('a primary that was isolated opens again, also while the repairs are off', () => {
  const container = stagedContainer();
  container.monitorSays({has_ended: 'echo reopened'});
  expect(container.check()).toEqual(nothing);
  container.write('data/postgresql.auto.conf', "pgaf.isolated_at = '0/3000148'\n");
  expect(timeline(container.check(1, {PGAF_REPAIRS: 'off'}).log)).toEqual([
    expect.stringContaining('no longer kept read-only'),
  ]);
});

test.each([
  ['no VM answers', 'echo timeout expired', true, ''],
  ['a recovery has replaced it', 'echo t', true, '-TERM 1\n'],
  ['the VM of a standby answers', 'echo Connection refused', true, '76\n'],
  ['a person has accepted commits without a standby', 'echo timeout expired', false, '76\n'],
])('a closed primary opens its port only for a standby or a person: %s', (_, answer, isMarked, signals) => {
  const container = stagedContainer();
  freshKeeper(container);
  alone(answer)(container);
  const configuration = `.config/pg_autoctl${container.data}/pg_autoctl.cfg`;
  container.write(configuration, 'listen_addresses = 127.0.0.2\n');
  container.write('data/postmaster.pid', `50${'\n'.repeat(5)}127.0.0.2\n\nready   \n`);
  container.write('data/postgresql.auto.conf', isMarked ? "pgaf.isolated_at = '0/3000148'\n" : '');
  container.write('.pgaf-members', 'pg_node1|vm1|1|secondary|secondary|1|f\n');
  expect(container.check(1, {PGAF_REPAIRS: 'off'}).signals).toBe(signals);
  expect(container.read(configuration)).toBe('listen_addresses = *\n');
});

test('an isolated primary closes its port again after a restart of its container', () => {
  const container = stagedContainer();
  freshKeeper(container);
  container.monitorSays({
    number_sync_standbys: "echo 'pg_node1|vm1|1|secondary|secondary|1|f'",
    isCleared: 'echo timeout expired',
  });
  const configuration = `.config/pg_autoctl${container.data}/pg_autoctl.cfg`;
  container.write(configuration, 'listen_addresses = *\n');
  expect(container.check()).toEqual(nothing);
  container.write('data/postgresql.auto.conf', "pgaf.isolated_at = '0/3000148'\n");
  expect([container.check().signals, container.read(configuration)]).toEqual([
    '76\n',
    'listen_addresses = 127.0.0.2\n',
  ]);
});

test.each([
  ['off', {repairsAreOff: true}],
  ['on', {}],
])('pgaf reads that the repairs are %s', (value, expected) => {
  expect(parseRepairs(shell(`PGAF_REPAIRS=${value}\n${repairsLine}`))).toEqual(expected);
});

test('a node that a recovery has replaced stops once, also while the repairs are off', () => {
  const container = stagedContainer();
  alone('echo t')(container);
  expect(container.check(2, {PGAF_REPAIRS: 'off'}).signals).toBe('-TERM 1\n');
});

test.each([
  ['an old note, and this node has a newer one', 9, ['t|3', 'timeout expired'], ''],
  ['an old note, and a third node has a newer one', 2, ['t|3', 'f|10'], ''],
  ['the newest note', 9, ['t|10', 'f|3'], '-TERM 1\n'],
  ['a note as new as that of this node', 3, ['t|3', 'f|'], '-TERM 1\n'],
])('the highest serial decides about the fencing if a node is called lost by %s', (_, serial, answers, signals) => {
  const container = stagedContainer();
  alone(`case $* in *vm1*) echo '${answers[0]}';; *) echo '${answers[1]}';; esac`, 'vm3')(container);
  container.write('data/postgresql.auto.conf', `pgaf.note = '${nextNoteText({...emptyNote, serial: serial - 1})}'\n`);
  expect(container.check(1, {PGAF_REPAIRS: 'off'}).signals).toBe(signals);
});

test.each([0, 9, 32_793])('pg_autoctl is found by its semaphore %i among those that killed commands have left', own => {
  const container = stagedContainer();
  freshKeeper(container, own);
  container.addProcess(1, 'pg_autoctl', {title: 'pg_autoctl\0create\0postgres'});
  const future = Math.round(Date.now() / 1000) + 3600;
  container.write('proc/sysvipc/sem', semaphores([0, 9, 32_793].map(id => [id, id === own ? future : 1000])));
  expect(container.check().signals).toBe('77\n');
});

test('a shell error in one repair is reported once, and the later repairs and the fencing still run', () => {
  const container = stagedContainer();
  container.program('stat', 'echo no number');
  container.write('data/postgresql.conf', "include 'postgresql-auto-failover.conf'\n# Written by pgaf: \n");
  alone('echo t')(container);
  expect(container.check(2).signals).toBe('-TERM 1\n');
  expect(alerted(container)).toMatchObject([
    {code: 'hung-keeper', hasFailed: true},
    {code: 'standby-signal', hasFailed: false},
  ]);
});

test('a repair that keeps failing is reported once, with its error', () => {
  const container = stagedContainer('monitor');
  container.monitorSays({'set candidatepriority': 'echo disk full >&2; exit 3', 'not between': 'echo 1'});
  expect(timeline(container.check(3).log)).toEqual(['automatic repair shifted-priority failed on server: disk full']);
  expect(alerted(container)).toMatchObject([{code: 'shifted-priority', hasFailed: true}]);
});

test.each([
  ['stopping', []],
  ['ready', [{code: 'slot-limit', hasFailed: true}]],
])('a refused ALTER SYSTEM is a failed repair only if PostgreSQL still runs: %s', (status, expected) => {
  const container = stagedContainer();
  container.write('data/postgresql.auto.conf', "max_slot_wal_keep_size = '1GB'\n");
  container.write('data/pg_wal/.keep');
  container.monitorSays({
    'alter system': `sed -i s/^ready/${status}/ "$PGDATA/postmaster.pid"; exit 2`,
    may_raise: 'echo 2GB',
  });
  container.check();
  expect(alerted(container)).toMatchObject(expected);
});

describe('a container whose pg_autoctl is silent', () => {
  test.each<[string, Fault['stage']]>([
    ['no other node reports', ({monitorSays}) => monitorSays({'other.reporttime': 'echo f'})],
    ['the monitor does not answer', ({monitorSays}) => monitorSays({select: 'exit 2'})],
    ['it is being promoted', ({keeperSays}) => keeperSays('prepare_promotion')],
    ['it copies data', ({addProcess}) => addProcess(60, 'pg_basebackup')],
    [
      'it recovers from the crash of a backend',
      ({addProcess, program}) => {
        addProcess(60, 'postgres', {state: 'R', title: 'postgres: startup recovering 000000010000000000000003'});
        program('pg_isready', 'exit 1');
      },
    ],
    ['its disk is full', ({program}) => program('head', 'exit 1')],
  ])('keeps running if %s', (_, change) => {
    const container = stagedContainer();
    silentStandby(container);
    change(container);
    expect(container.check(5)).toEqual(nothing);
  });

  test.each<[string, Fault['stage']]>([
    ['its copy is stopped', ({addProcess}) => addProcess(60, 'pg_basebackup', {state: 'T'})],
    [
      'it replays WAL and serves reads',
      ({addProcess, program}) => {
        addProcess(60, 'postgres', {state: 'R', title: 'postgres: startup recovering 000000010000000000000003'});
        program('pg_isready', 'exit 0');
      },
    ],
  ])('restarts although %s', (_, change) => {
    const container = stagedContainer();
    silentStandby(container);
    change(container);
    expect(container.check(5).signals).toBe(restart);
  });

  test('gets five checks again after a stall of the monitor', () => {
    const container = stagedContainer();
    silentStandby(container);
    container.check(4);
    container.monitorSays({});
    container.check();
    silentStandby(container);
    expect(container.check(4)).toEqual(nothing);
  });

  test('restarts if a commit of pg_cron blocks the shutdown, and no standby is connected', () => {
    const container = stagedContainer();
    container.write('data/postmaster.pid', '50\nstopping\n');
    container.addProcess(60, 'postgres', {title: 'postgres: pg_cron launcher waiting for 0/3000148'});
    container.addProcess(61, 'postgres', {title: 'postgres: walsender pgautofailover_replicator'});
    expect(container.check(2)).toEqual(nothing);
    container.addProcess(61, 'sh');
    expect(container.check(2).signals).toBe(restart);
  });

  test('restarts also without the monitor if its postmaster is a zombie', () => {
    const container = stagedContainer();
    container.addProcess(50, 'postgres', {state: 'Z'});
    expect([container.check().signals, container.check().signals]).toEqual(['', restart]);
  });
});

test.each([
  ['2.2', '77\n'],
  ['2.3', ''],
  ['2.20', ''],
  ['', ''],
])('the health check of pg_auto_failover "%s" signals %j', (version, signals) => {
  const container = stagedContainer();
  freshKeeper(container);
  container.keeperSays('secondary', version);
  expect(container.check().signals).toBe(signals);
});

test.each(['on', 'off'])('a monitor without the guard gets it while the repairs are %s', PGAF_REPAIRS => {
  const container = stagedContainer('monitor');
  container.monitorSays({'create trigger pgaf_guard': 'echo "$*" >"$HOME/options"', pg_extension: 'echo t'});
  expect(timeline(container.check(1, {PGAF_REPAIRS}).log)).toEqual([expect.stringContaining('automatic repair guard')]);
  expect(container.read('options')).toMatch(/--single-transaction .*lock_timeout/);
});

test('the start script has no placeholder left for the guard', () => {
  expect(startScript).not.toContain('{GUARD');
});

test('the health check passes only while pg_autoctl and PostgreSQL run, and does not ask pg_autoctl', () => {
  const {program, write, read, call, addProcess} = stagedContainer();
  program('pg_autoctl', 'echo "$*" >"$HOME/asked"');
  expect([call('is-ready').status, read('asked')]).toEqual([0, '']);
  addProcess(1, 'sh');
  expect(call('is-ready').status).toBe(1);
  addProcess(1, 'pg_autoctl');
  for (const pidfile of ['50\nstarting\n', '51\nready   \n']) {
    write('data/postmaster.pid', pidfile);
    expect(call('is-ready').status).toBe(1);
  }
});

test.each([
  ['2.0', 'awaits replay\n'],
  ['2.2', 'awaits replay\n'],
  ['2.2-2', 'awaits replay\n'],
  ['2.2.41.ge975832', ''],
  ['2.2-41-ge975832', ''],
  ['2.3', ''],
])('pgaf counts on the wait for the replay only if pg_autoctl %s calls the wrapper', (version, expected) => {
  const {root, data, write} = stagedContainer();
  write('proc/1/environ', 'PGAF_START_SCRIPT=/pgaf/gate.sh\0');
  write(`tmp/pg_autoctl${data}/pg_autoctl.pid`, `1\n${data}\n${version}\n2.2\n`);
  write(`.config/pg_autoctl${data}/pg_autoctl.cfg`, 'pg_ctl = /home/.pgaf-postgres/pg_ctl\n');
  const script = `HOME=${root}\n${awaitsReplayLine.replace(/\/(proc|tmp)\b/g, `${root}/$1`)}; :`;
  expect([shell(script, data), shell(`PGAF_REPAIRS=off\n${script}`, data)]).toEqual([expected, '']);
});

describe('a standby in an election', () => {
  /** pg_autoctl has just restarted it. Each reading of the clock is a second later. */
  function restarted() {
    const container = stagedContainer();
    container.write('data/standby.signal');
    container.write('data/PG_VERSION', '15\n');
    container.write(`tmp/pg_autoctl${container.data}/pg_autoctl.pg`, Buffer.from([0, 0, 0, 0, 2]));
    container.program('cut', 'echo >>"$HOME/clock"; wc -l <"$HOME/clock"');
    return {...container, seconds: () => container.read('clock').length};
  }

  test('holds back its report for a PostgreSQL that starts after 40 s, and logs that once', () => {
    const {write, read, call, monitorSays, seconds} = restarted();
    write('data/postmaster.pid', '51\n');
    const start = `[ "$(wc -l <"$HOME/clock")" -lt 40 ] || printf '50\\nready\\n' >"$PGDATA/postmaster.pid"`;
    monitorSays({RecoveryRetrieve: 'echo ended', 'select not exists': `${start}; echo f`});
    expect(call('after-status').status).toBe(0);
    expect(seconds()).toBeGreaterThan(40);
    expect(read('proc/1/fd/1').match(/does not start|has waited/g)).toEqual(['does not start', 'has waited']);
  });

  test('waits for the replay once for each start of PostgreSQL, and again after it has had a source', () => {
    const {write, read, call, monitorSays, stateFile} = restarted();
    monitorSays({RecoveryRetrieve: 'echo >>"$HOME/waits"; echo ended'});
    const waitsAfter = (file?: string, text?: string) => {
      if (file !== undefined) write(`data/${file}`, text);
      call('after-status');
      return read('waits').length;
    };
    expect([waitsAfter(), waitsAfter(), waitsAfter('postmaster.pid', '51\nready\n'), waitsAfter()]).toEqual([
      1, 1, 2, 2,
    ]);
    write(stateFile, Buffer.alloc(64).fill(18, 56, 57));
    const standbyFile = 'postgresql-auto-failover-standby.conf';
    expect([waitsAfter(standbyFile, "primary_conninfo = 'host=vm3'"), waitsAfter(standbyFile, '')]).toEqual([3, 4]);
  });

  test('lets pg_autoctl report a PostgreSQL that does not start, once the election is over', () => {
    const {write, read, call, monitorSays} = restarted();
    write('data/postmaster.pid', '51\n');
    monitorSays({'select not exists': 'echo t'});
    expect([call('after-status').status, read('proc/1/fd/1')]).toEqual([0, '']);
  });

  test.each([
    ['17', []],
    ['18', [{code: 'lost-slot', hasFailed: false}]],
  ])('renews its lost slots only if PostgreSQL %s refuses them', (version, repairs) => {
    const container = restarted();
    container.write('data/PG_VERSION', `${version}\n`);
    container.monitorSays({RecoveryRetrieve: 'echo ended', wal_status: 'echo pgautofailover_standby_2'});
    container.call('after-status');
    expect(alerted(container)).toMatchObject(repairs);
  });

  test.each([
    ['restarts if it has won and its fetch has no source', 'fast_forward', '', restart],
    ['keeps running during a long fetch', 'fast_forward', "primary_conninfo = 'host=vm3'", ''],
    ['keeps running if it has not won', 'report_lsn', '', ''],
  ])('%s', (_, goal, upstream, signals) => {
    const {write, stateFile, keeperSays, monitorSays, check} = stagedContainer();
    write(stateFile, Buffer.alloc(64).fill(18, 56, 57), 20);
    write('data/postgresql-auto-failover-standby.conf', upstream);
    keeperSays('report_lsn');
    monitorSays({'select goalstate from': `echo ${goal}`});
    expect(check(2).signals).toBe(signals);
  });

  test.each([
    ['in archive recovery', true],
    ['in production', false],
  ])('gets standby.signal back before a start only if it is still a standby: %s', (state, isBack) => {
    const {data, program, keeperSays, call} = stagedContainer();
    keeperSays('report_lsn');
    program('pg_controldata', `echo 'Database cluster state: ${state}'`);
    call('before-postgres');
    expect(existsSync(`${data}/standby.signal`)).toBe(isBack);
  });
});

test('the manual lists every repair', () => {
  const page = readFileSync(new URL('../../docs/automatic-repairs.md', import.meta.url), 'utf8');
  expect(new Set(page.match(/(?<=^\| `)[a-z-]+/gm))).toEqual(
    new Set(startScript.match(/(?<=^ +(?:(?:run_)?repair |code=))[a-z-]+/gm)),
  );
});

test('no part of the script replaces a function of another part', () => {
  const names = [...(startScript.match(/^\w+(?=\(\))/gm) ?? [])];
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

test('a changed start script has a new revision, or running clusters would not get it', () => {
  const commands = startScript.replace(/^\s*(#|-- ).*\n/gm, '');
  const hash = createHash('sha256').update(commands).digest('hex').slice(0, 12);
  expect([startScriptRevision, hash], 'raise gateRevision, and write both values here').toEqual([9, '55191b784365']);
});

test.each([
  ['this one', startScript, {gateRevision: startScriptRevision}],
  ['one of pgaf 0.2', '#!/bin/sh\n# The gate of a container\n', {gateRevision: 0}],
  ['none', undefined, {}],
])('pgaf reads the revision in a container whose script is %s', (_, script, expected) => {
  const {write, data} = stagedContainer();
  if (script !== undefined) write('data/mounted', script);
  expect(
    parseStartScriptRevision(shell(startScriptRevisionLine.replaceAll(startScriptPath, `${data}/mounted`))),
  ).toEqual(expected);
});
