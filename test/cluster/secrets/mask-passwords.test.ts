import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import {maskArgv, maskPasswords} from '../../../source/cluster/secrets/mask-passwords.ts';
import {quoteArgv} from '../../../source/ssh/quote.ts';
import {runsOf} from '../../effort.ts';
import {plantedSecrets} from '../../triage/planted-secrets.ts';

describe('masking passwords in a text', () => {
  test.each([
    ["alter role x password 'x1'", 'alter role x password ***'],
    [
      "ALTER USER x WITH ENCRYPTED PASSWORD 'it''s' VALID UNTIL 'infinity'",
      "ALTER USER x WITH ENCRYPTED PASSWORD *** VALID UNTIL 'infinity'",
    ],
    ["create role x password E'a\\'b' login", 'create role x password *** login'],
    ['create role x password $$a b$$ login', 'create role x password *** login'],
    ["create role x password /* new */ 'x1'; select 1", 'create role x password /* new */ ***; select 1'],
    [
      "create user mapping for a server s options (user 'b', password 'x1')",
      "create user mapping for a server s options (user 'b', password ***)",
    ],
    [
      "do $$begin execute 'alter role a password ''x1'' login'; end$$",
      "do $$begin execute 'alter role a password *** login'; end$$",
    ],
    ["alter role x password 'cut off", 'alter role x password ***'],
    ["select dblink_connect('host=h password=x1 user=u')", "select dblink_connect('host=h password=*** user=u')"],
    [
      "select * from dblink('dbname=d password=x1', 'select 1')",
      "select * from dblink('dbname=d password=***', 'select 1')",
    ],
    [
      "create subscription s connection 'host=h password=''a b'' user=u' publication p",
      "create subscription s connection 'host=h password=*** user=u' publication p",
    ],
    ['postgresql://u:x1@h:5432/d?sslmode=require', 'postgresql://u:***@h:5432/d?sslmode=require'],
    ['postgresql://u:a@b@h/d', 'postgresql://u:***@h/d'],
    ['postgres://h/d?user=u&password=x1&sslmode=require', 'postgres://h/d?user=u&password=***&sslmode=require'],
    ['PGPASSWORD=x1 psql -h h', 'PGPASSWORD=*** psql -h h'],
    ["PGPASSWORD='a b' psql -h h", 'PGPASSWORD=*** psql -h h'],
    ["ALTER DATABASE d SET app.jwt_secret TO 'x1'", 'ALTER DATABASE d SET app.jwt_secret TO ***'],
    ["ALTER DATABASE d SET app.jwt_secret = 'x1'", 'ALTER DATABASE d SET app.jwt_secret = ***'],
    [`ALTER DATABASE d SET "app.jwt_secret" TO 'x1';`, 'ALTER DATABASE d SET "app.jwt_secret" TO ***;'],
    [`alter system set "app"."api_key"='it''s x1'`, 'alter system set "app"."api_key"=***'],
    ['alter role r set app.license_key to "x 1"', 'alter role r set app.license_key to ***'],
    ['set local pgrst.jwt to x1; select 1', 'set local pgrst.jwt to ***; select 1'],
    ['set app.token /* new */ to\n  $a$x 1$a$', 'set app.token /* new */ to\n  ***'],
    ['parameter "app.jwt_secret" changed to "x"1 2"', 'parameter "app.jwt_secret" changed to ***'],
    ['invalid value for parameter "app.api_key": "x1"', 'invalid value for parameter "app.api_key": ***'],
    ['postgresql://shop:x1-cut-off-at-63-by', 'postgresql://shop:***'],
    ['az storage blob upload --account-key "x 1" -f a', 'az storage blob upload --account-key *** -f a'],
    ["az storage blob upload --account-key 'x1' -f a", 'az storage blob upload --account-key *** -f a'],
    ["where license_key = 'x1'", 'where license_key = ***'],
    ['where api_key = 12345', 'where api_key = ***'],
    ['LICENSE_KEY=12345', 'LICENSE_KEY=***'],
    ['pg_dump --password=x1 d', 'pg_dump --password=*** d'],
    ['pg_autoctl config set replication.password x1', 'pg_autoctl config set replication.password ***'],
    ['{"user": "u", "password": "x\\"1"}', '{"user": "u", "password": ***}'],
    ["echo '10.0.0.1:5432:*:u:x1' >> ~/.pgpass", "echo '10.0.0.1:5432:*:u:***' >> ~/.pgpass"],
    ["insert into account (name, password) values ('a', 'x1')", 'insert into account (name, password) values ***'],
  ])('%s', (text, masked) => {
    expect(maskPasswords(text)).toBe(masked);
    expect(maskPasswords(masked)).toBe(masked);
  });

  test.each([
    'select count(*) from pg_stat_activity',
    "set password_encryption = 'scram-sha-256'",
    'password authentication failed for user "autoctl_node"',
    'select * from t where partition_key = 7',
    "select * from t where sort_key = 'a' and t.order_key = 7",
    'select * from a join b on a.order_key = b.order_key',
    'update t set order_key = 7',
    'alter database d set app.jwt_secret to default',
    "alter database d set search_path to 'app'",
    'parameter "work_mem" changed to "8MB"',
    'postgresql://db.example:5432',
    'PGPASSFILE=/home/a/.pgpass psql',
    'postgresql://u@h1:5432,h2:5432/d?target_session_attrs=read-write',
    'psql --password -c "select 1"',
    'waited from 12:30:05 to 12:31:00',
    '\\password u',
    "insert into account (name, password_changed) values ('a', now())",
  ])('leaves %s', text => {
    expect(maskPasswords(text)).toBe(text);
  });
});

describe('masking passwords in the words of a command', () => {
  test.each([
    [
      ['docker', 'exec', '-e', 'PGPASSWORD=a b', 'pg_node1', 'psql'],
      ['docker', 'exec', '-e', 'PGPASSWORD=***', 'pg_node1', 'psql'],
    ],
    [
      ['pg_autoctl', 'config', 'set', 'replication.password', '-a b'],
      ['pg_autoctl', 'config', 'set', 'replication.password', '***'],
    ],
    [
      ['tool', '--password', 'a b', '-v'],
      ['tool', '--password', '***', '-v'],
    ],
    [
      ['psql', '--password', '-c', 'select 1'],
      ['psql', '--password', '-c', 'select 1'],
    ],
    [
      ['sh', '-c', 'PGPASSWORD=x1 psql -c "select 1"'],
      ['sh', '-c', 'PGPASSWORD=*** psql -c "select 1"'],
    ],
  ])('%j', (argv, masked) => {
    expect(maskArgv(argv)).toEqual(masked);
  });
});

describe('a password that a person may choose', () => {
  // The password consists of pieces that are recognizable wherever one leaks.
  const piece = fc.constantFrom('Qz1', 'Qz22', 'Qz333');
  const between = fc.constantFrom(
    "'",
    '"',
    '\\',
    '$',
    ' ',
    '%',
    '&',
    '=',
    ':',
    ';',
    '/',
    '?',
    '#',
    ',',
    ')',
    'é',
    "''",
    '$$',
    '@',
    '-',
    '\n',
  );
  const password = fc
    .tuple(piece, fc.array(fc.tuple(between, piece), {maxLength: 5}))
    .map(([first, others]) => [first, ...others.flat()].join(''));

  const literal = (text: string) => `'${text.replaceAll("'", "''")}'`;
  const escaped = (text: string) => `E'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
  const conninfo = (text: string) => `password='${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
  const ways: Readonly<Record<string, (text: string) => readonly string[]>> = {
    'a role': text => ['psql', '-c', `alter role a password ${literal(text)} login`],
    'an escaped literal': text => ['psql', '-c', `alter role a encrypted password ${escaped(text)}`],
    'SQL in SQL': text => ['psql', '-c', `do ${literal(`alter role a password ${literal(text)}`)}`],
    'a user mapping': text => [
      'psql',
      '-c',
      `create user mapping for a server s options (user 'b', password ${literal(text)})`,
    ],
    'a value beside its name': text => ['psql', '-c', `select set_config('app.password', ${literal(text)}, false)`],
    'a row': text => ['psql', '-c', `insert into account (name, "password") values ('a', ${literal(text)}), ('b', '')`],
    'a connection string': text => ['psql', `host=h ${conninfo(text)} user=u`],
    'a connection string in SQL': text => [
      'psql',
      '-c',
      `select dblink(${literal(`host=h ${conninfo(text)}`)}, 'select 1')`,
    ],
    'a URI': text => ['psql', `postgresql://u:${encodeURIComponent(text)}@h/d`],
    'a parameter of a URI': text => [
      'psql',
      `postgresql://h/d?user=u&password=${encodeURIComponent(text)}&sslmode=require`,
    ],
    'a variable': text => ['docker', 'exec', '-e', `PGPASSWORD=${text}`, 'pg_node1', 'psql'],
    'an option': text => ['tool', `--password=${text}`],
    'a variable in a script': text => ['sh', '-c', `PGPASSWORD=${quoted(text)} psql -l`],
    'a setting of pg_autoctl': text => ['pg_autoctl', 'config', 'set', 'replication.password', text],
  };

  test.each(Object.entries(ways))('is gone from %s', async (_, way) => {
    await fc.assert(
      fc.property(password, text => {
        const argv = maskArgv(way(text));
        expect(argv.join(' ')).not.toContain('Qz');
        expect(argv).toHaveLength(way(text).length);
        expect(maskArgv(argv)).toEqual(argv);
      }),
      {numRuns: runsOf(2000), seed: 11},
    );
  });

  function quoted(text: string): string {
    const line = quoteArgv(['x', text]);
    if (!line.ok) throw new Error(line.problem.message);
    return line.value.slice('x '.length);
  }
});

describe('the secrets of a log', () => {
  const secret = 'S3cr3t-hunter2';
  const mistyped = (near: string, statement: string) =>
    `syntax error at or near "${near}" at character 21\nSTATEMENT:  ${statement}`;

  test.each([
    ...plantedSecrets.map(([, planted]) => planted(secret)),
    mistyped(`'${secret}'`, `alter user shop with pasword = '${secret}';`),
    mistyped(`"${secret}"`, `create role shop login password "${secret}"`),
    mistyped('S3cr3t', `alter role shop password ${secret};`),
    `unrecognized role option "psswrd"\nSTATEMENT:  create user shop psswrd '${secret}'`,
    `execute S_1: insert into login (name, api_key) select $1, $2\nDETAIL:  Parameters: $1 = 'ann', $2 = '${secret}'`,
    `select pgp_sym_decrypt(decode(iban, 'hex'), '${secret}') from payer`,
    `select id from login where hash = crypt('${secret}', hash)`,
    `execute format('create role %I login password %L valid until %L', 'shop', '${secret}', 'infinity');`,
    `execute 'alter role shop password ' || quote_literal('${secret}');`,
    `create server s foreign data wrapper w options (region 'eu', secret_key '${secret}')`,
    `archive_command = 'gzip <%p >/wal/%f && curl https://ping.example/${secret}-0123456789abcdef'`,
    'b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAABAAAAMwAAS3cr3t',
    `curl https://api.telegram.org/bot42:${secret}/sendMessage`,
    `curl https://chat.example/api/webhooks/${secret}`,
  ])('%s', text => {
    const masked = maskPasswords(text);
    expect(masked).not.toMatch(/S3cr3t|hunter2/);
    expect(maskPasswords(masked)).toBe(masked);
  });

  test.each([
    'duplicate key value violates unique constraint "orders_pkey"\nDETAIL:  Key (id)=(7) already exists.',
    'syntax error at or near "form" at character 10\nSTATEMENT:  select * form orders',
    "execute S_1: select * from orders where id = $1\nDETAIL:  parameters: $1 = '7'",
    'function crypt(unknown, text) does not exist',
    'no pg_hba.conf entry for host "2001:1234:ab:cd:ef::1", user "app", database "orders", no encryption',
    "alter role app set statement_timeout = '5s'",
    "alter role app valid until '2030-01-01'",
    'alter role app password null',
    'pg_basebackup --no-password --port 5432 --label x',
    'pg_autoctl create postgres --auth=scram-sha-256 --server-key=/tls/server.key',
    'the password is wrong',
    'Basic authentication failed',
    'curl -T pg_wal/1 https://wal.example/orders/0000000A00000000000000C3',
  ])('leaves %s', text => {
    expect(maskPasswords(text)).toBe(text);
  });

  test('are looked for in a time that grows with the length of a line, and not with its square', () => {
    const pieces = [
      'a',
      'a.',
      'a-',
      "'",
      'key ',
      '://a:',
      'http://a/',
      '-- ',
      '/*',
      'crypt(',
      'eyJ',
      ' ',
      '$1 = ',
      '&',
    ];
    for (const piece of [
      ...pieces,
      'alter role a ',
      'password ',
      'values (',
      'at or near "',
      'a:1234:',
      'set a.',
      'parameter "',
      'where a_key ',
      'postgres://a:',
    ]) {
      const text = `password crypt :// hook ${piece.repeat(200_000 / piece.length)}`;
      const before = process.cpuUsage();
      maskPasswords(text);
      expect(process.cpuUsage(before).user / 1000, piece).toBeLessThan(5000);
    }
  });
});
