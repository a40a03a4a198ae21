import {describe, expect, test} from 'vitest';
import {harmful, hostileLines} from '../../text/hostile-lines.ts';
import {entriesOf, told} from '../read-entries.ts';

const read = (text: string) => entriesOf(text).map(told);

describe('lines of pg_autoctl', () => {
  test('have time, pid, severity and message, and no date of their own', () => {
    expect(read('09:15:02 14 INFO  Fetched the list of nodes\n09:15:03 14 FATAL Failed to open "x"\n')).toEqual([
      '2026-12-20T09:15:02.000Z INFO=info 14 pg_autoctl: Fetched the list of nodes',
      '2026-12-20T09:15:03.000Z FATAL=fatal 14 pg_autoctl: Failed to open "x"',
    ]);
  });

  test.each([
    ['the place in the source', '10:00:00 7 DEBUG monitor.c:1204 SELECT 1', 'DEBUG=debug 7 pg_autoctl: SELECT 1'],
    ['colours', '10:00:00 7 \x1b[32mINFO \x1b[0m \x1b[90mfsm.c:99:\x1b[0m Hello', 'INFO=info 7 pg_autoctl: Hello'],
    [
      'one more space before a command',
      '10:00:00 7 INFO   /usr/bin/postgres -D x',
      'INFO=info 7 pg_autoctl: /usr/bin/postgres -D x',
    ],
    ['a carriage return at the end', '10:00:00 7 WARN  Hello\r', 'WARN=warning 7 pg_autoctl: Hello'],
    [
      'a lost node, told as INFO',
      '10:00:00 7 INFO  Node 3 "c" became unhealthy',
      'INFO=warning 7 pg_autoctl: Node 3 "c" became unhealthy',
    ],
    [
      'the end of a process of docker exec, told as ERROR',
      '10:00:00 1 ERROR Unknown subprocess died with pid 4711',
      'ERROR=info 1 pg_autoctl: Unknown subprocess died with pid 4711',
    ],
    ['a severity in the message', '10:00:00 7 INFO  Told: ERROR:  x', 'INFO=info 7 pg_autoctl: Told: ERROR:  x'],
  ])('are read with %s', (_what, line, expected) => {
    expect(read(line)).toEqual([`2026-12-20T10:00:00.000Z ${expected}`]);
  });

  test('have a date in the file that pg_autoctl writes itself', () => {
    expect(read('2024-02-29 23:59:58 41 ERROR cli_root.c:12: No such node')).toEqual([
      '2024-02-29T23:59:58.000Z ERROR=error 41 pg_autoctl: No such node',
    ]);
  });

  test('that are indented belong to the line before them', () => {
    expect(
      read('08:00:00 5 ERROR Connection failed:\n\tIs it running\n\ton port 5432?\n08:00:01 5 INFO  Next'),
    ).toEqual([
      '2026-12-20T08:00:00.000Z ERROR=error 5 pg_autoctl: Connection failed:\nIs it running\non port 5432?',
      '2026-12-20T08:00:01.000Z INFO=info 5 pg_autoctl: Next',
    ]);
  });

  test('that quote a line of PostgreSQL are that line, with its details', () => {
    const quoted = [
      '08:00:09 5 ERROR 2026-12-20 08:00:01.500 UTC [88] ERROR:  relation "x" does not exist at character 9',
      '08:00:09 5 ERROR 2026-12-20 08:00:01.500 UTC [88] STATEMENT:  select *',
      '08:00:09 5 ERROR \tfrom x',
      '08:00:09 5 ERROR Failed to start',
    ];
    expect(read(quoted.join('\n'))).toEqual([
      '2026-12-20T08:00:01.500Z ERROR=error 88 postgres: relation "x" does not exist at character 9\nSTATEMENT:  select *\nfrom x',
      '2026-12-20T08:00:09.000Z ERROR=error 5 pg_autoctl: Failed to start',
    ]);
  });

  test('of a progress that overwrites itself show its last state', () => {
    expect(read('08:00:00 5 INFO  1/9 kB\r08:00:02 5 INFO  4/9 kB\r\n')).toEqual([
      '2026-12-20T08:00:02.000Z INFO=info 5 pg_autoctl: 4/9 kB',
    ]);
    expect(read('08:00:00 5 INFO  1/9 kB (11%)\r       9/9 kB (100%)\r\n')).toEqual([
      '2026-12-20T08:00:00.000Z INFO=info 5 pg_autoctl: 9/9 kB (100%)',
    ]);
  });

  test('get the next day after midnight', () => {
    const lines =
      '23:59:58 5 INFO  a\n00:00:01 5 INFO  b\n23:59:59 6 INFO  c\n04:00:00 5 INFO  d\n03:00:00 5 INFO  e\n';
    const firstDay = Date.parse('2026-12-01T00:00:00Z');
    expect(entriesOf(lines, {firstDay}).map(({at}) => new Date(at ?? 0).toISOString().slice(8, 16))).toEqual([
      '01T23:59',
      '02T00:00',
      '01T23:59',
      '02T04:00',
      '03T03:00',
    ]);
  });
});

describe("PostgreSQL's log", () => {
  const at = '2026-05-04T10:20:30.000Z';
  test.each([
    ['%m [%p] ', '2026-05-04 10:20:30.000 UTC [42] '],
    ['%t [%p]: [%l-1] user=%u,db=%d ', '2026-05-04 12:20:30 CEST [42]: [7-1] user=app,db=orders '],
    ['%t [%p]: user=%u,db=%d,app=%a,client=%h ', '2026-05-04 10:20:30 GMT [42]: user=a,db=b,app=ERROR:  x,client=::1 '],
    ['%m [%p] %q%u@%d ', '2026-05-04 05:20:30.000 -05 [42] app@orders '],
    ['%t:%r:%u@%d:[%p]:', '2026-05-04 10:20:30 UTC:192.0.2.9(53412):app@orders:[42]:'],
    ['< %m > [%p] ', '< 2026-05-04 15:50:30.000 +0530 > [42] '],
    ['[%p] %t ', '[42] 2026-05-04 10:20:30 UTC '],
    ['%t [%p-%l] %q%u@%d ', '2026-05-04 13:20:30 MSK [42-1] app@orders '],
    ['%n [%p] ', '1777890030.000 [42] '],
    ['%m %p %u ', '2026-05-04 10:20:30.000 UTC 42 app '],
    ['%m|%u|%d|%p|', '2026-05-04 10:20:30.000 UTC|app|orders|42|'],
    ['%m %c ', '2026-05-04 10:20:30.000 UTC 69f87263.2a '],
    ['%m [%p]: app=%a,db=%d', '2026-05-04 10:20:30.000 UTC [42]: app=,db='],
    ['%m [%p] db=%d', '2026-05-04 10:20:30.000 UTC [42] db=orders'],
    ['%m [%p] app=%a ', '2026-05-04 10:20:30.000 UTC [42] app=FATAL:  x '],
    ['%m [%e] [%p] ', '2026-05-04 10:20:30.000 UTC [23505] [42] '],
    ['%m %p [%e] ', '2026-05-04 10:20:30.000 UTC 42 [00000] '],
    ['%t [%p]', '2026-05-04 10:20:30 UTC [42]'],
  ])('is read with log_line_prefix %j', (_prefix, written) => {
    const lines = [`${written}ERROR:  duplicate key`, `${written}DETAIL:  Key (id)=(1)`, `${written}LOG:  next`];
    expect(read(lines.join('\n'))).toEqual([
      `${at} ERROR=error 42 postgres: duplicate key\nDETAIL:  Key (id)=(1)`,
      `${at} LOG=info 42 postgres: next`,
    ]);
  });

  test('with the prefix %m [%e] has no pid, and with %m [%p] has one that looks like an SQLSTATE', () => {
    const line = (number: string) => `2026-05-04 10:20:30.000 UTC [${number}] ERROR:  x`;
    expect(read(['00000', '23505'].map(line).join('\n'))).toEqual(Array(2).fill(`${at} ERROR=error - postgres: x`));
    expect(read(line('23505'))).toEqual([`${at} ERROR=error 23505 postgres: x`]);
  });

  test('without any prefix has neither time nor pid', () => {
    expect(read('FATAL:  role "x" does not exist\nHINT:  Create it.')).toEqual([
      '- FATAL=fatal - postgres: role "x" does not exist\nHINT:  Create it.',
    ]);
  });

  test('has no time if its time zone is unknown', () => {
    expect(read('2026-05-04 10:20:30.000 XYZT [42] LOG:  hello')).toEqual(['- LOG=info 42 postgres: hello']);
  });

  test('keeps statements together, with their own indentation; a severity in them is none', () => {
    const lines = ['ERROR:  syntax error', 'STATEMENT:  select 1', '\t  -- FATAL:  not one', '\t', '\tfrom'];
    const text = lines.map(line => (line.startsWith('\t') ? line : `2026-05-04 10:20:30 UTC [42] ${line}`)).join('\n');
    expect(read(text)).toEqual([
      `${at} ERROR=error 42 postgres: syntax error\nSTATEMENT:  select 1\n  -- FATAL:  not one\n\nfrom`,
    ]);
  });

  test('does not give the details of one process to another', () => {
    const prefix = '2026-05-04 10:20:30 UTC';
    expect(read(`${prefix} [1] ERROR:  a\n${prefix} [2] DETAIL:  b`)).toEqual([
      `${at} ERROR=error 1 postgres: a`,
      `${at} DETAIL=info 2 postgres: b`,
    ]);
  });

  test('gives a DETAIL that comes behind the line of another process the level of its own error', () => {
    const prefix = '2026-05-04 10:20:30 UTC';
    expect(read(`${prefix} [1] ERROR:  a\n${prefix} [2] LOG:  b\n${prefix} [1] DETAIL:  c`).at(-1)).toBe(
      `${at} DETAIL=error 1 postgres: c`,
    );
  });

  test('may have single spaces, as after a paste', () => {
    expect(read('2026-05-04 10:20:30 UTC:192.0.2.9:app@orders:[42]:LOG: duration: 1 ms')).toEqual([
      `${at} LOG=info 42 postgres: duration: 1 ms`,
    ]);
  });

  test.each([
    ['FEHLER', 'error', 'Relation »x« existiert nicht', 'ANWEISUNG'],
    ['ERREUR', 'error', 'la relation « x » n’existe pas', 'INSTRUCTION '],
    ['ОШИБКА', 'error', 'отношение "x" не существует', 'ОПЕРАТОР'],
    ['警告', 'warning', '注意', '语句'],
    ['ПАНИКА', 'fatal', 'x', 'ОПЕРАТОР'],
  ])('is read in other languages: %s', (severity, level, message, statement) => {
    const prefix = '2026-05-04 10:20:30 UTC [42]';
    expect(read(`${prefix} ${severity}:  ${message}\n${prefix} ${statement}:  select`)).toEqual([
      `${at} ${severity}=${level} 42 postgres: ${message}\n${statement.trim()}:  select`,
    ]);
  });

  test.each([
    ['LOG:  server process (PID 9) was terminated by signal 11: Segmentation fault', 'error'],
    ['LOG:  Serverprozess (PID 9) wurde von Signal 9 beendet: Getötet', 'error'],
    ['LOG:  startup process (PID 9) exited with exit code 1', 'error'],
    ['LOG:  background worker "logical replication launcher" (PID 9) exited with exit code 1', 'info'],
    ['LOG:  database system was not properly shut down; automatic recovery in progress', 'warning'],
    ['LOG:  database system is shut down', 'info'],
    ['PANIC:  could not write to file', 'fatal'],
    ['NOTICE:  table "x" does not exist, skipping', 'info'],
    ['DEBUG:  autovacuum: processing database "x"', 'debug'],
    ['ERROR:  42P01: relation "x" does not exist', 'error'],
  ])('%s is %s', (line, level) => {
    expect(entriesOf(`2026-05-04 10:20:30 UTC [42] ${line}`)[0]?.level).toBe(level);
  });
});

describe("PostgreSQL's csvlog", () => {
  const beginning = '2026-05-04 10:20:30.125 UTC,"app","orders",42,"192.0.2.9:5000",69f8a2ae.2a,3,"SELECT"';
  const session = '2026-05-04 10:00:00 UTC,4/2,0,ERROR,42P01';

  test.each([
    ['9.0 to 12', ',"psql"'],
    ['13', ',"psql","client backend"'],
    ['14 to 18', ',"psql","client backend",,0'],
  ])('of version %s has lines in its fields', (_version, end) => {
    const record = `${beginning},${session},"relation ""x"" does not exist","one\r\ntwo",,,,,"select *\nfrom x, ""y""",15,${end}`;
    expect(read(`${record}\n${record}\n`)).toEqual(
      Array(2).fill(
        '2026-05-04T10:20:30.125Z ERROR=error 42 postgres: relation "x" does not exist\nDETAIL:  one\ntwo\nSTATEMENT:  select *\nfrom x, "y"',
      ),
    );
  });

  test('is read after a spreadsheet has saved it with other quotes', () => {
    const columns = `2026-05-04 10:20:30.125 UTC,app,orders,42,,,,,,,,LOG,00000,hello,,,,,,,,,`;
    const quoted = columns.split(',').map(column => `"${column}"`);
    const expected = '2026-05-04T10:20:30.125Z LOG=info 42 postgres: hello';
    expect(read(`${columns}\n${quoted.join()}`)).toEqual([expected, expected]);
  });

  test('whose record lost its end keeps what there is, and the next record', () => {
    const [cut, next] = read(`${beginning},${session},"half a\n${beginning},${session},"whole",,,,,,,,,""`);
    expect(cut).toContain('half a');
    expect(next).toBe('2026-05-04T10:20:30.125Z ERROR=error 42 postgres: whole');
    const [entry] = entriesOf(`${beginning},${session},"one\ntwo`);
    expect([entry?.severity, entry?.message, entry?.lines]).toEqual(['ERROR', 'one', ['two']]);
  });
});

describe("PostgreSQL's jsonlog", () => {
  test('has escapes, and the parts that its plain log has', () => {
    const record = {
      ...{timestamp: '2026-05-04 10:20:30.125 UTC', pid: 42, error_severity: 'FATAL'},
      ...{message: 'a "b"\n\u001b[31mc', detail: 'ü', hint: 'h', context: 'x', statement: 'select\n\t1'},
    };
    expect(read(JSON.stringify(record))).toEqual([
      '2026-05-04T10:20:30.125Z FATAL=fatal 42 postgres: a "b"\nc\nDETAIL:  ü\nHINT:  h\nCONTEXT:  x\nSTATEMENT:  select\n        1',
    ]);
  });

  test('has no control sequences in the names of its users', () => {
    const record = {timestamp: '2026-05-04 10:20:30.125 UTC', pid: 42, error_severity: 'LOG', message: 'm'};
    const [entry] = entriesOf(JSON.stringify({...record, user: 'a\u001b[2J\nb', dbname: 'x'}));
    expect(entry?.text).toBe('2026-05-04 10:20:30.125 UTC [42] a b@x LOG:  m');
  });

  test('leaves other JSON, and half of one, as it is', () => {
    expect(read('{"a":1}\n{"timestamp":"2026')).toEqual([
      '- -=info - entrypoint: {"a":1}',
      '- -=info - entrypoint: {"timestamp":"2026',
    ]);
  });
});

describe('the prefixes that other programs put before a log line', () => {
  const autoctl = '12:20:30 7 WARN  Hello';
  const expected = '2026-05-04T10:20:30.123Z WARN=warning 7 pg_autoctl: Hello';

  test.each([
    ['docker logs --timestamps', `2026-05-04T10:20:30.123456789Z ${autoctl}`],
    ['podman logs --timestamps', `2026-05-04T12:20:30.123456789+02:00 ${autoctl}`],
    ['the file of Podman', `2026-05-04T10:20:30.123456789Z stderr F ${autoctl}`],
    [
      'the file of Docker',
      JSON.stringify({log: `${autoctl}\n`, stream: 'stderr', time: '2026-05-04T10:20:30.123456789Z'}),
    ],
  ])('%s gives the time', (_what, line) => {
    expect(read(line)).toEqual([expected]);
  });

  test('Compose gives the container', () => {
    const lines = `pg_node1-1  | 2026-05-04T10:20:30.123Z ${autoctl}\npg_monitor  | 2026-05-04T10:20:30.123Z ${autoctl}`;
    expect(entriesOf(lines).map(({origin}) => origin)).toEqual(['pg_node1-1', 'pg_monitor']);
    expect(read(lines)).toEqual([expected, expected]);
  });

  test.each([
    ['May  4 10:20:30 vm1 postgres[42]: [5-1] ', 'May  4 10:20:30 vm1 postgres[42]: [5-2] #011'],
    ['2026-05-04T12:20:30+02:00 vm1 postgres[42]: [5-1] ', '2026-05-04T12:20:30+02:00 vm1 postgres[42]: [5-2] #011'],
  ])('syslog has the time, the pid, and a number for each further line', (first, next) => {
    expect(read(`${first}ERROR:  a\n${next}b`)).toEqual(['2026-05-04T10:20:30.000Z ERROR=error 42 postgres: a\nb']);
  });
});

test('syslog has the time and the pid of a server whose log_line_prefix has neither', () => {
  const heading = 'May  4 10:20:30 vm1 postgres[42]: ';
  const prefix = 'user=app,db=orders ';
  expect(read(`${heading}[5-1] ${prefix}ERROR:  a\n${heading}[5-2] ${prefix}STATEMENT:  b`)).toEqual([
    '2026-05-04T10:20:30.000Z ERROR=error 42 postgres: a\nSTATEMENT:  b',
  ]);
});

test('a line that was copied from a web page is read despite its no-break spaces', () => {
  expect(read('2026-05-04\u00a010:20:30\u00a0UTC\u00a0[42]\u00a0LOG:\u00a0\u00a0hi')).toEqual([
    '2026-05-04T10:20:30.000Z LOG=info 42 postgres: hi',
  ]);
});

describe('lines in an unknown format', () => {
  test('stay as they are; empty ones are left out', () => {
    expect(
      read('Starting up...\n\n\nwaiting for server to start....2026-05-04 10:20:30 UTC [42] LOG:  hi\n done\n'),
    ).toEqual([
      '- -=info - entrypoint: Starting up...',
      '2026-05-04T10:20:30.000Z LOG=info 42 postgres: hi',
      '- -=info - entrypoint: done',
    ]);
  });

  test('may begin with their time', () => {
    expect(read('2026-05-04 10:20:30,125 INFO: no action')).toEqual([
      '2026-05-04T10:20:30.125Z -=info - entrypoint: 2026-05-04 10:20:30,125 INFO: no action',
    ]);
  });

  test.each([
    ['initdb: warning: enabling "trust" authentication', 'warning'],
    ['pg_ctl: error: could not start', 'error'],
    ['psql:/docker-entrypoint-initdb.d/a.sql:3: ERROR:  relation "x" does not exist', 'error'],
    ['Segmentation fault (core dumped)', 'error'],
    ['pg_ctl: could not start server', 'error'],
    ['pg_basebackup: error: connection failed: FATAL:  no pg_hba.conf entry', 'error'],
    ['Killed', 'error'],
    ['TRAP: failed Assert("x"), File: "y.c", Line: 1, PID: 9', 'fatal'],
    ['fixing permissions on existing directory ... ok', 'info'],
  ])('%s is %s', (line, level) => {
    expect(entriesOf(line)[0]?.level).toBe(level);
  });
});

test.each(hostileLines)('a log cannot control the terminal with %s', (_, line) => {
  for (const before of ['', '10:00:00 7 INFO  ', '2026-12-20 10:00:00.123 UTC [7] LOG:  ', '2026-12-20T10:00:00.1Z ']) {
    const told = entriesOf(`${before}${line}\n`).flatMap(({text, message, lines, origin = ''}) => [
      ...[text, message, origin],
      ...lines,
    ]);
    expect(told.join('')).not.toMatch(harmful);
  }
});

test.each([
  ['2026-12-20 09:15:02.123 UTC [7] ERROR could not open auth_file', 'error', 'could not open auth_file'],
  ['2026-12-20 09:15:02.123 UTC [7] FATAL cannot load config file', 'fatal', 'cannot load config file'],
  ['2026-12-20 09:15:02.123 UTC [7] WARNING C-0x1: pooler error: timeout', 'warning', 'C-0x1: pooler error: timeout'],
  ['2026-12-20 09:15:02.123 UTC [7] LOG process up: PgBouncer 1.24.1', 'info', 'process up: PgBouncer 1.24.1'],
  ["[ALERT]    (8) : backend 'writes' has no server available!", 'error', "backend 'writes' has no server available!"],
  ['[WARNING]  (8) : Server writes/a is DOWN', 'warning', 'Server writes/a is DOWN'],
  ['2026-12-20 09:15:02.123 P00   WARN: dropped WAL file', 'warning', 'dropped WAL file'],
  ['ERROR: [082]: WAL segment was not archived', 'error', '[082]: WAL segment was not archived'],
])('the line of another program has its level: %s', (line, level, message) => {
  expect(entriesOf(`${line}\n`)).toMatchObject([{level, message, text: line}]);
});
