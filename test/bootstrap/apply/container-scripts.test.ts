import {execFileSync, spawnSync} from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {afterAll, afterEach, beforeAll, beforeEach, describe, expect, test} from 'vitest';
import {certificateFactsScript, parseCertificateFacts} from '../../../source/bootstrap/files/certificates.ts';
import {
  hbaBlock,
  keptRejectsCommand,
  linesIn,
  markMistake,
  onlyEncrypted,
  writeHbaScript,
} from '../../../source/bootstrap/files/pg-hba.ts';
import {parseVolumeFacts, volumeFactsScript} from '../../../source/bootstrap/survey/host/facts.ts';
import {parsePeers, peersScript} from '../../../source/bootstrap/survey/host/peers.ts';
import {setParametersScript} from '../../../source/bootstrap/survey/noted-parameters.ts';
import {parameterLines} from '../../../source/bootstrap/survey/validate-parameters.ts';
import {notedFile} from '../../../source/postgres/setup/node-parameters.ts';

let root = '';
beforeAll(() => {
  root = mkdtempSync(path.join(tmpdir(), 'pgaf-scripts-'));
});
afterAll(() => rmSync(root, {recursive: true, force: true}));

describe('the check of the certificates on a host', () => {
  const file = (name: string) => path.join(root, name);
  const openssl = (...argv: readonly string[]) => execFileSync('openssl', argv, {stdio: ['ignore', 'pipe', 'ignore']});
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];

  beforeAll(() => {
    openssl(
      'req',
      '-x509',
      ...key,
      '-keyout',
      file('ca.key'),
      '-out',
      file('ca.crt'),
      '-subj',
      '/CN=authority',
      '-days',
      '2',
    );
    openssl(
      'req',
      '-x509',
      ...key,
      '-keyout',
      file('other.key'),
      '-out',
      file('other.crt'),
      '-subj',
      '/CN=other',
      '-days',
      '2',
    );
    openssl('req', '-new', ...key, '-keyout', file('vm1.key'), '-out', file('vm1.csr'), '-subj', '/CN=vm1');
    writeFileSync(file('vm1.names'), 'subjectAltName=IP:10.0.0.11,DNS:vm1.example.com\n');
    const sign = ['x509', '-req', '-in', file('vm1.csr'), '-CA', file('ca.crt'), '-CAkey', file('ca.key')];
    openssl(...sign, '-CAcreateserial', '-extfile', file('vm1.names'), '-out', file('vm1.crt'), '-days', '1');
    openssl(...sign, '-CAcreateserial', '-extfile', file('vm1.names'), '-out', file('old.crt'), '-days', '0');
    writeFileSync(file('utf16.crt'), readFileSync(file('vm1.crt'), 'utf8'), 'utf16le');
  });

  function look(address: string, files: {ca?: string; crt?: string; key?: string; mode?: number} = {}) {
    const folder = mkdtempSync(path.join(root, 'seen-'));
    const put = (name: string, from: string) => writeFileSync(path.join(folder, name), readFileSync(file(from)));
    put('authority.crt', files.ca ?? 'ca.crt');
    put('server.crt', files.crt ?? 'vm1.crt');
    put('server.key', files.key ?? 'vm1.key');
    chmodSync(path.join(folder, 'server.key'), files.mode ?? 0o600);
    const script = certificateFactsScript.replaceAll('/pgaf/certificates', folder);
    return parseCertificateFacts(
      execFileSync('sh', ['-c', script, 'look', address], {encoding: 'utf8', stdio: 'pipe'}),
    );
  }

  test.each<[string, Parameters<typeof look>, readonly string[]]>([
    ['by their address', ['10.0.0.11'], []],
    ['by a name', ['vm1.example.com'], []],
    ['where any will do', [''], []],
    ['of another address', ['10.0.0.12'], ['other-address']],
    ['of another name', ['vm2.example.com'], ['other-address']],
    ['with a key that everybody may read', ['', {mode: 0o644}], ['open']],
    ['with the key of another', ['', {key: 'other.key'}], ['other-key']],
    ['of another authority', ['', {ca: 'other.crt'}], ['unsigned']],
    ['that were saved as UTF-16', ['', {crt: 'utf16.crt'}], ['not-pem server.crt']],
    ['that have expired', ['', {crt: 'old.crt'}], ['expired']],
  ])('finds the fault of certificates %s', (_, of, mistakes) => {
    expect(look(...of).mistakes).toEqual(mistakes);
  });

  test('reports their expiry, or that it could not read them', () => {
    expect(look('').ends).toMatch(/\d{4} GMT$/);
    expect(parseCertificateFacts('sh: openssl: not found\n').mistakes).toEqual(['not-seen']);
    expect(parseCertificateFacts('unreadable server.key\nopen\nother-key\nseen\n').mistakes).toEqual([
      'unreadable server.key',
    ]);
  });
});

describe('the inspection of a volume', () => {
  test.each<[string, readonly string[], boolean]>([
    ['nothing of pg_auto_failover', [], false],
    ['a node', ['.config/pg_autoctl/home/pgaf/pg_autoctl.cfg'], true],
    [
      'a node that was begun',
      ['.config/pg_autoctl/home/pgaf/pg_autoctl.cfg', '.local/share/pg_autoctl/home/pgaf/pg_autoctl.init'],
      false,
    ],
  ])('finds %s', (_, files, isMade) => {
    const folder = mkdtempSync(path.join(root, 'volume-'));
    for (const file of files) {
      mkdirSync(path.dirname(path.join(folder, file)), {recursive: true});
      writeFileSync(path.join(folder, file), '');
    }
    const script = volumeFactsScript.replaceAll('/volume', folder);
    const output = execFileSync('sh', ['-c', script, 'look', 'pgaf', '/home'], {encoding: 'utf8'});
    expect(parseVolumeFacts(output)).toMatchObject({isMade, isEmpty: files.length === 0});
  });
});

describe('setting parameters', () => {
  const setting = (psql: string, postgres: string) => {
    const data = mkdtempSync(path.join(root, 'data-'));
    mkdirSync(path.join(data, 'bin'));
    const program = (name: string, text: string) =>
      writeFileSync(path.join(data, 'bin', name), `#!/bin/sh\n${text}\n`, {mode: 0o755});
    program('psql', `case "$*" in *"$PGDATA"*) exit;; esac; cat "$PGDATA/${notedFile}" - >"$PGDATA/ran"\n${psql}`);
    program('initdb', 'mkdir "$2"');
    program('pg_ctl', `case "$*" in *start*) cp "$2/postgresql.auto.conf" "$PGDATA/tried"; ${postgres} ;; esac`);
    writeFileSync(path.join(data, 'postgresql.auto.conf'), "jit = 'off'\nwork_mem = '4MB'\n");
    const changed = parameterLines([
      {name: 'search_path', to: '"$user", public'},
      {name: 'application_name', to: "it's"},
    ]);
    const script = setParametersScript.replaceAll('/tmp/', `${data}/`);
    const {status, stderr} = spawnSync('sh', ['-c', script, 'set', '5432', 'before', 'after', changed, 'jit'], {
      env: {PATH: `${data}/bin:/usr/bin:/bin`, PGDATA: data},
      input: ' alter system',
      encoding: 'utf8',
    });
    const read = (name: string) => {
      const file = path.join(data, name);
      return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
    };
    return {status, stderr, read};
  };

  test.each<[string, string, string]>([
    ['notes them before and after', '', 'after'],
    ['leaves the first note when PostgreSQL refuses', 'exit 3', 'before'],
  ])('%s', (_, end, noted) => {
    const {status, read} = setting(end, '');
    expect([status, read('ran')]).toEqual([end === '' ? 0 : 3, 'before alter system']);
    expect(read(notedFile)).toBe(noted);
  });

  test("validates them first against the server's current configuration", () => {
    const {read} = setting('', '');
    expect(read('tried')).toBe(`work_mem = '4MB'\nsearch_path = '"$user", "public"'\napplication_name = 'it''s'\n`);
  });

  test('sets nothing when PostgreSQL does not start with them', () => {
    const {status, stderr, read} = setting('', 'echo "FATAL: no such file" >>"$7"; exit 1');
    expect([status, read('ran'), read(notedFile)]).toEqual([1, undefined, undefined]);
    expect(stderr).toContain('nothing was set');
    expect(stderr).toContain('FATAL: no such file');
  });
});

describe('writing pg_hba.conf', () => {
  let data = '';
  beforeEach(() => {
    data = mkdtempSync(path.join(root, 'data-'));
    mkdirSync(path.join(data, 'bin'));
    writeFileSync(hba(), 'local all all trust\nhost all "x" 10.0.0.2/32 trust # Auto-generated by pg_auto_failover\n');
  });
  const hba = () => path.join(data, 'pg_hba.conf');

  /** `arrives` is the part of the block that arrives before the connection breaks. */
  function write(lines: readonly string[], {mistake = '', change = '', arrives = hbaBlock(lines)} = {}): void {
    const psql = path.join(data, 'bin', 'psql');
    writeFileSync(
      psql,
      `#!/bin/sh\ncase "$*" in *pg_hba_file_rules*) printf '%s' '${mistake}';; *pg_reload_conf*) touch "$PGDATA/reloaded";; esac\n`,
    );
    chmodSync(psql, 0o755);
    const words = ['5432', 'postgres', 'select 1', String(Buffer.byteLength(hbaBlock(lines))), change];
    execFileSync('sh', ['-c', writeHbaScript, 'hba', ...words], {
      env: {PATH: `${data}/bin:/usr/bin:/bin`, PGDATA: data},
      input: arrives,
      stdio: ['pipe', 'ignore', 'pipe'],
    });
  }

  test('puts the lines first, keeps all others, and lets PostgreSQL read them', () => {
    write(['host all all 10.0.0.0/8 md5']);
    const text = readFileSync(hba(), 'utf8');
    expect(linesIn(text)).toEqual(['host all all 10.0.0.0/8 md5']);
    expect(text).toMatch(
      /# end: .*\nlocal all all trust\nhost all "x" 10.0.0.2\/32 trust # Auto-generated by pg_auto_failover\n$/,
    );
    expect(existsSync(path.join(data, 'reloaded'))).toBe(true);
  });

  test("with enable-tls, admits only the monitor's health checks without TLS by the lines of pg_auto_failover", () => {
    const generated = (type: string) => `${type} all "x" 10.0.0.2/32 trust # Auto-generated by pg_auto_failover`;
    const health = 'host all "pgautofailover_monitor" 10.0.0.3/32 trust # Auto-generated by pg_auto_failover';
    const own = 'host all all 10.0.0.4/32 md5';
    writeFileSync(hba(), [generated('host'), generated('hostssl'), health, own, ''].join('\n'));
    write([], {change: onlyEncrypted});
    expect(readFileSync(hba(), 'utf8')).toBe([generated('hostssl'), generated('hostssl'), health, own, ''].join('\n'));
  });

  test('replaces what it wrote before, and takes it out again', () => {
    const before = readFileSync(hba(), 'utf8');
    write(['host all all 10.0.0.0/8 md5']);
    write(['host all all 10.1.0.0/16 md5']);
    expect(linesIn(readFileSync(hba(), 'utf8'))).toEqual(['host all all 10.1.0.0/16 md5']);
    write([]);
    expect(readFileSync(hba(), 'utf8')).toBe(before);
  });

  test("keeps a backup's reject before the application's rules, and behind those of the cluster", () => {
    const replication = 'hostssl all,replication pgautofailover_replicator 10.0.0.11/32 scram-sha-256';
    const application = 'hostssl "shop" "shop" 10.0.0.0/24 scram-sha-256';
    const restored = (backup: readonly string[]) => {
      const kept = execFileSync('sh', ['-c', keptRejectsCommand], {input: backup.join('\n'), encoding: 'utf8'});
      writeFileSync(hba(), `local all all trust\n${kept}`);
      write([replication]);
      write([replication, application]);
      return readFileSync(hba(), 'utf8').split('\n');
    };
    const first = restored([
      'host all all 127.0.0.1/32 trust',
      'host  all\tall 10.0.0.66/32 reject # the old laptop',
      'host all all 10.0.0.67 reject',
      'host all pgautofailover_monitor 10.0.0.13/32 reject',
      ...[replication, application],
      'host all all 0.0.0.0/0 reject',
      'host all all 10.1.0.0/16 md5',
    ]);
    expect(first.filter(line => line.startsWith('host'))).toEqual([
      replication,
      'host all all 10.0.0.66/32 reject # kept from the backup',
      application,
    ]);
    expect(linesIn(first.join('\n'))).toEqual([replication, application]);
    expect(restored(first)).toEqual(first);
    expect(restored(['host all all 127.0.0.1/32 trust', 'host all all 0.0.0.0/0 reject']).join()).not.toContain(
      'reject',
    );
  });

  test('reverts lines that PostgreSQL rejects', () => {
    const before = readFileSync(hba(), 'utf8');
    expect(() => write(['host all all nonsense md5'], {mistake: '1|invalid'})).toThrow(/was left as it is: 1\|invalid/);
    expect(readFileSync(hba(), 'utf8')).toBe(before);
    expect(existsSync(path.join(data, 'reloaded'))).toBe(false);
  });

  test('reverts lines that PostgreSQL could not check', () => {
    const before = readFileSync(hba(), 'utf8');
    const mistake = "'; exit 1; printf '";
    expect(() => write(['host all all 10.0.0.0/8 md5'], {mistake})).toThrow(/it could not be checked/);
    expect(readFileSync(hba(), 'utf8')).toBe(before);
  });

  test('changes nothing when the connection breaks before all lines have arrived', () => {
    const before = readFileSync(hba(), 'utf8');
    for (const arrives of ['', '# begin: written by pgaf bootstrap\nhost all all 10.0'])
      expect(() => write(['host all all 10.0.0.0/8 md5'], {arrives})).toThrow(/the connection broke/);
    expect(readFileSync(hba(), 'utf8')).toBe(before);
    expect(readdirSync(data).sort()).toEqual(['bin', 'pg_hba.conf']);
  });

  test('keeps the mode of the file', () => {
    chmodSync(hba(), 0o640);
    write(['host all all 10.0.0.0/8 md5']);
    expect(statSync(hba()).mode & 0o777).toBe(0o640);
  });

  const [begin = '', line = '', end = ''] = hbaBlock(['host all all 10.0.0.0/8 md5']).split('\n');
  const rest = 'local all all trust';
  test.each<[string, readonly string[], RegExp]>([
    ['no end', [rest, begin, line, rest], /^line 2 begins the lines of pgaf, and no line ends them$/],
    ['no beginning', [line, end, rest], /^line 2 ends the lines of pgaf, and no line before it begins them$/],
    ['two beginnings', [begin, line, begin, end, rest], /^line 1 begins/],
    ['two blocks', [begin, line, end, rest, begin, line, end], /begin on line 1, and there is another mark on line 5$/],
    ['the marks in the wrong order', [end, line, begin, rest], /^line 1 ends/],
    [
      'the line ends of Windows',
      [`${begin}\r`, `${line}\r`, `${end}\r`],
      /^line 1 is a mark of pgaf that was edited: ".*\\r"$/,
    ],
    ['blanks behind the end mark', [begin, line, `${end}  `, rest], /^line 3 is a mark of pgaf that was edited/],
    ['a mark that is indented', [` ${begin}`, line, end, rest], /^line 1 is a mark of pgaf that was edited/],
    [
      'a mark in other words',
      [begin, line, '# END written by pgaf bootstrap', rest],
      /^line 3 is a mark of pgaf that was edited/,
    ],
  ])('changes nothing in a file with %s, and says which line is wrong', (_, lines, evidence) => {
    const text = `${lines.join('\n')}\n`;
    writeFileSync(hba(), text);
    expect(() => write(['host all all 10.1.0.0/16 md5'])).toThrow(/pg_hba.conf was not changed: .* \d:/);
    expect(readFileSync(hba(), 'utf8')).toBe(text);
    expect(markMistake(text)).toEqual({
      evidence: expect.stringMatching(evidence),
      remedy: expect.stringMatching(/line/),
    });
    expect(linesIn(text)).toEqual([]);
  });

  test('does not mistake a comment that mentions pgaf for its marker', () => {
    const text = `# The lines written by pgaf bootstrap end here\n${rest}\n`;
    writeFileSync(hba(), text);
    write([]);
    expect([readFileSync(hba(), 'utf8'), markMistake(text)]).toEqual([text, undefined]);
  });
});

describe('the address check between hosts', () => {
  let tools: string;

  beforeEach(() => {
    tools = mkdtempSync(path.join(tmpdir(), 'pgaf-peers-'));
    tool(
      'getent',
      'case "$*" in "ahosts vm2") echo "10.0.0.12 STREAM vm2"; echo "10.0.0.12 DGRAM";; "hosts 10.0.0.12") echo "10.0.0.12 vm2.example vm2";; *) exit 2;; esac',
    );
    tool('ip', 'echo "10.0.0.12 dev eth0 src 10.0.0.11 uid 0"');
  });
  afterEach(() => rmSync(tools, {recursive: true, force: true}));

  function tool(name: string, script: string): void {
    const file = path.join(tools, name);
    writeFileSync(file, `#!/bin/sh\n${script}\n`);
    chmodSync(file, 0o755);
  }

  test('resolves both directions, and finds the source address', () => {
    const env = {PATH: `${tools}:/usr/bin:/bin`};
    const output = execFileSync('sh', ['-c', peersScript, 'survey', 'vm2', 'vm9'], {env, encoding: 'utf8'});
    expect(parsePeers(output)).toEqual([
      {address: 'vm2', resolved: ['10.0.0.12'], names: ['vm2.example', 'vm2'], leavesFrom: '10.0.0.11'},
      {address: 'vm9', resolved: [], names: [], leavesFrom: undefined},
    ]);
  });
});
