import {createPublicKey, X509Certificate} from 'node:crypto';
import {maskLine} from '../../cluster/secrets/mask-passwords.ts';
import {type BadFile, fileFaults, type SetupReading, type UnloggedTable} from '../../cluster/setup/setup-reading.ts';
import {parseKeeperProcess} from '../../docker/pg-autoctl/keeper-process.ts';
import {parseJsonObject, text} from '../../text/json.ts';
import {parseSequences} from '../clients/sequences.ts';
import {parseMonitorConnection} from './monitor-connection.ts';
import {parseServer} from './parse-server.ts';
import {setupMark} from './setup-queries.ts';

/** Returns the script's output lines about one subject, without the mark and the subject at their start. */
type LinesAbout = (subject: string) => readonly string[];

/** Parses the output of the setup script. Returns undefined if the script did not run to its end. */
export function parseSetup(lines: readonly string[]): SetupReading | undefined {
  if (!lines.includes(`${setupMark} end`)) return undefined;
  if (lines.includes(`${setupMark} rewinding`)) return parseSetup([`${setupMark} end`]);
  const linesAbout: LinesAbout = subject => {
    const start = `${setupMark} ${subject} `;
    return lines.filter(line => line.startsWith(start)).map(line => line.slice(start.length));
  };
  const count = (subject: string) => Number(linesAbout(subject)[0] ?? 0);
  const [block = 0, blocks = 0] = (linesAbout('shm')[0] ?? '').split(' ').map(Number);
  const {certificate, badFiles: ofCertificate} = parseCertificate(linesAbout);
  const badFiles = [...linesAbout('bad').flatMap(parseBadFile), ...ofCertificate];
  const replicationRefusal = refusalOfPrimary(linesAbout('replication'));
  const server = parseServer(
    Object.assign({}, ...linesAbout('server').map(parseJsonObject)),
    badFiles.map(({need}) => need),
  );
  const [libraries] = linesAbout('libraries');
  const [values, replayed] = [numbersIn(linesAbout('value')), numbersIn(linesAbout('replayed'))];
  const sequences = parseSequences(linesAbout('sequence'));
  const unloggedTables = linesAbout('unlogged').slice(0, 20).map(parseUnlogged);
  const bypassedPolicies = linesAbout('policies').slice(0, 20).map(parseBypassed);
  const keeper = parseKeeperProcess(linesAbout('autoctl')[0] ?? '');
  const monitorReach = parseMonitorConnection(linesAbout('reach')[0] ?? '');
  const timeline = Math.max(0, ...linesAbout('timeline').map(Number));
  const walTimeline = Number.parseInt(linesAbout('wal-timeline')[0] ?? '', 16);
  const memory = {
    totalBytes: (count('MemTotal') + count('SwapTotal')) * 1024,
    hugeBytes: count('HugePages_Total') * count('Hugepagesize') * 1024,
  };
  return {
    dataDirectory: linesAbout('data')[0] ?? '',
    userId: count('user'),
    refusal: refusalOfFiles(linesAbout('refusal')),
    badFiles,
    tablespaces: linesAbout('tablespace'),
    ...(libraries === undefined ? {} : {libraries: libraries.split(' ')}),
    ...(values.length === 0 ? {} : {stoppedValues: Object.fromEntries(values)}),
    ...(replayed.length === 0 ? {} : {replayedValues: Object.fromEntries(replayed)}),
    ...(count('partition') > 0 ? {partitionSeconds: count('partition')} : {}),
    ...(keeper && {keeper}),
    ...(monitorReach === undefined ? {} : {monitorReach}),
    ...(timeline > 0 ? {timeline} : {}),
    ...(walTimeline > 0 ? {walTimeline} : {}),
    ...(linesAbout('checksums').length > 0 && {hasChecksums: count('checksums') > 0}),
    ...(blocks > 0 ? {sharedMemoryBytes: block * blocks} : {}),
    ...(memory.totalBytes > 0 ? {memory} : {}),
    ...(certificate === undefined ? {} : {certificate}),
    ...(replicationRefusal === undefined ? {} : {replicationRefusal}),
    ...(sequences.length === 0 ? {} : {sequences}),
    ...(unloggedTables.length === 0 ? {} : {unloggedTables}),
    ...(bypassedPolicies.length === 0 ? {} : {bypassedPolicies}),
    ...(lines.includes(`${setupMark} unvisited`) ? {unvisited: {}} : {}),
    ...(server === undefined ? {} : {server}),
  };
}

function numbersIn(lines: readonly string[]): readonly (readonly [name: string, value: string])[] {
  return lines.flatMap(line => {
    const [, name, value] = /^(\w+) (\d+)$/.exec(line) ?? [];
    return name === undefined || value === undefined ? [] : [[name, value] as const];
  });
}

function parseUnlogged(line: string): UnloggedTable {
  const [, seconds = 0, name = line] = /^(\d+) (.*)$/.exec(line) ?? [];
  return {name: name.replace('.public.', '.'), createdAt: Number(seconds) * 1000};
}

function parseBypassed(line: string): {database: string; table: string; owner: string} {
  const {database, table, owner} = parseJsonObject(line) ?? {};
  return {database: text(database) ?? '', table: text(table) ?? '', owner: text(owner) ?? ''};
}

function parseBadFile(line: string): readonly BadFile[] {
  const [, word, need = '', path = ''] = /^(\S+) (\S+) (.*)$/.exec(line) ?? [];
  const fault = fileFaults.find(each => each === word);
  return fault === undefined ? [] : [{need, path, fault}];
}

/** The messages with which `postgres` refused its files. Empty if it failed otherwise, as when it was killed or could not be run. */
function refusalOfFiles(lines: readonly string[]): readonly string[] {
  if (!lines.some(line => /FATAL: |could not access the server configuration/.test(line))) return [];
  return lines.slice(0, 10).map(line => maskLine(line.replace(/^.*?\b(?:LOG|FATAL|WARNING): +|^\S*postgres: /, '')));
}

/** The message with which the primary refused a standby's login. A primary that is down or busy does not count as refusing. */
function refusalOfPrimary(lines: readonly string[]): string | undefined {
  const refused =
    /authentication failed|no password supplied|pg_hba\.conf|not permitted to log in|replication role|start WAL sender|role ".*" does not exist|certificate|does not support SSL/;
  // An error on the socket comes from the standby itself, before it has tried the primary.
  const line = lines.find(each => refused.test(each) && !each.includes(' on socket '));
  return line && maskLine(line.replace(/^.*? failed: (?:FATAL: +)?/, ''));
}

function parseCertificate(linesAbout: LinesAbout): Pick<SetupReading, 'certificate' | 'badFiles'> {
  const [[path], [keyPath]] = [linesAbout('certificate-file'), linesAbout('key-file')];
  if (path === undefined) return {badFiles: []};
  try {
    const {issuer, subject, subjectAltName, validTo, publicKey} = new X509Certificate(
      linesAbout('certificate').join('\n'),
    );
    const names = [
      ...(subjectAltName ?? '').matchAll(/(?:DNS|IP Address):([^,]+)/g),
      ...subject.matchAll(/^CN=(.*)/gm),
    ];
    const isOtherKey = keyPath !== undefined && !publicKey.equals(createPublicKey(linesAbout('key').join('\n')));
    return {
      certificate: {
        issuer: issuer.replaceAll('\n', ', '),
        isSelfSigned: issuer === subject,
        expiresAt: Date.parse(validTo),
        names: names.map(([, name = '']) => name.toLowerCase()),
      },
      badFiles: isOtherKey ? [{need: 'ssl_key_file', path: keyPath, fault: 'mismatch'}] : [],
    };
  } catch {
    return {badFiles: [{need: 'ssl_cert_file', path, fault: 'invalid'}]};
  }
}
