import {type LogEntry, maskEntry} from '../../logs/log-entry.ts';
import {timeOf} from '../../text/parse-time.ts';
import {utc} from '../../text/zone.ts';
import {clockTime} from '../time-text.ts';
import type {TimelineFact} from './timeline-event.ts';

/** An entry of a log, and the node (or the monitor) whose log it is. */
export type NamedEntry = {entry: LogEntry; name: string};

/** A rule that rewords a log message. `pattern` is anchored, as the rest may quote an application. `words` gets the node's name and captures. */
type LogPattern = {
  pattern: RegExp;
  words(name: string, found: readonly (string | undefined)[]): string;
  tone: TimelineFact['tone'];
  lastsMs?: number;
};

const diskFull = (name: string) => `the disk of ${name} is full`;

const ofPostgres: readonly LogPattern[] = [
  meaning(
    /^could not resize shared memory segment "[^"]*" to \d+ bytes: No space left on device/,
    name => `a statement on ${name} failed: the shared memory of its container (/dev/shm) is full`,
    'bad',
  ),
  // The same words also end errors about semaphores, shared memory and COPY. Those do not mean that the disk of PGDATA is full.
  meaning(
    /^could not (?:write|extend|create|open|close|fsync|flush|rename|truncate|link) (?!semaphore|shared|to COPY).*: No space left on device(?: at character \d+)?$/,
    diskFull,
    'bad',
  ),
  meaning(/^received (?:smart|fast|immediate) shutdown request/, name => `PostgreSQL on ${name} is asked to stop`),
  meaning(/^database system is ready to accept/, name => `PostgreSQL on ${name} accepts connections`, 'good'),
  meaning(
    /^[\w /-]+(?:"[^"]*" )?\(PID \d+\) was terminated by signal (\d+)/,
    (name, [signal]) =>
      `signal ${signal} ended a process of PostgreSQL on ${name}${signal === '9' ? ': often because the memory ran out' : ''}`,
    'bad',
  ),
  meaning(
    /^database system was (?:interrupted|not properly shut down)/,
    name => `PostgreSQL on ${name} recovers from a crash`,
    'bad',
  ),
  meaning(
    /^(?:could not (?:connect to the primary server|receive data from WAL stream)|terminating walreceiver due to timeout)/,
    name => `${name} lost its connection to the primary`,
    'bad',
  ),
  meaning(/^started streaming WAL from primary/, name => `${name} receives WAL from the primary`, 'good'),
  meaning(
    /^terminating walsender process due to replication timeout/,
    name => `${name} lost the connection of a standby`,
    'bad',
  ),
  meaning(
    /^(?:requested timeline \d+ (?:is not a child of|does not contain)|highest timeline \d+ of the primary is behind|new timeline \d+ forked off)/,
    name => `${name} cannot follow the primary: their data differs`,
    'bad',
  ),
  meaning(
    /^requested WAL segment \S+ has already been removed/,
    name => `WAL that a standby needs was deleted on ${name}`,
    'bad',
  ),
  meaning(/^selected new timeline ID: (\d+)/, (name, [timeline]) => `${name} begins timeline ${timeline}`),
  meaning(
    /^canceling (?:the )?wait for synchronous replication/,
    name => `a commit on ${name} no longer waits for a standby: only ${name} has it`,
    'bad',
  ),
  meaning(
    /^no pg_hba.conf entry for .*?host "([^"]*)", user "([^"]*)"/,
    (name, [host, user]) => `pg_hba.conf on ${name} has no line for ${user} from ${host}`,
    'bad',
  ),
  meaning(
    /^password authentication failed for user "([^"]*)"/,
    (name, [user]) => `${name} refuses the password of ${user}`,
    'bad',
  ),
  meaning(/^(?:sorry, too many clients|remaining connection slots)/, name => `${name} has no free connection`, 'bad'),
];

const ofAutoctl: readonly LogPattern[] = [
  meaning(
    /^(?:Failed to|pg_\w+: (?:error|fatal):) (?!.*(?:semaphore|shared memory|[A-Z]{5}: )).*: No space left on device$/,
    diskFull,
    'bad',
  ),
  meaning(
    /^(?:Failed to get the goal state from the monitor|Failed to (?:connect to|contact) (?:the )?monitor|We lost the monitor)/,
    name => `${name} cannot reach the monitor`,
    'bad',
  ),
  meaning(
    /^Network i[ns] not healthy/,
    name => `${name} is isolated, and stops its PostgreSQL to prevent a split-brain`,
    'bad',
  ),
  meaning(/^PostgreSQL was not running, restarted/, name => `pg_autoctl starts PostgreSQL on ${name}`),
  meaning(
    /^Failed to (?:restart PostgreSQL|start Postgres instance)/,
    name => `PostgreSQL on ${name} does not start`,
    'bad',
  ),
  meaning(/^[^:]*has already been restarted \d+ times/, name => `pg_autoctl on ${name} gives up and ends`, 'bad'),
  meaning(/^pg_autoctl received signal SIG(?:TERM|INT|QUIT)/, name => `pg_autoctl on ${name} is asked to stop`),
  meaning(
    /^This node [^:]*has been dropped from the monitor/,
    name => `pg_autoctl on ${name} ends, because the monitor does not know the node`,
    'bad',
  ),
  meaning(
    /^[^:]*does not know how to reach state "(\w+)" from "(\w+)"/,
    (name, [to, from]) => `${name} cannot change from ${from} to ${to}`,
    'bad',
  ),
  meaning(
    /^[^:]*is already running with PID/,
    name => `pg_autoctl on ${name} does not start: an old pidfile is there`,
    'bad',
  ),
  {
    pattern: /^Failover still in progress after \d+ nodes? reported their LSN and we are waiting/,
    words: () => 'the election waits for nodes that do not report',
    tone: 'bad',
    lastsMs: 5000,
  },
  meaning(
    /^Failover still in progress with \d+ candidates/,
    () => 'the election waits: too few standbys take part in it',
    'bad',
  ),
  meaning(
    /^Failover still in progress after all \d+ candidate nodes/,
    () => 'the election finds no node that may take over',
    'bad',
  ),
];

/** Messages that appear at every stop, start and health check. The timeline leaves them out even if they are FATAL. */
const noise =
  /^(?:terminating (?:connection|walreceiver process|background worker)|the database system is|connection to client lost|could not receive data from client|unexpected EOF)/;

/** Turns log entries into timeline lines. Known messages are put into plain words, and other fatal messages are quoted. */
export function logTimeline(entries: readonly NamedEntry[]): readonly TimelineFact[] {
  return withoutRefusedReports(entries).flatMap(({entry, name}): readonly TimelineFact[] => {
    const {component, message, order: at, level} = entry;
    if (component === 'entrypoint') return repairFacts({entry, name});
    if (component !== 'postgres' && component !== 'pg_autoctl') return [];
    const source = component === 'postgres' ? 'PostgreSQL' : component;
    // With RAISE, an application can log any words.
    if (entry.lines.some(line => /^CONTEXT: .* at RAISE$/.test(line))) return [];
    const committedAt = timeOf(/^last completed transaction was at log time (.*)$/.exec(message)?.[1] ?? '', at, utc);
    if (committedAt !== undefined) {
      const text = `the last commit that ${name} has replayed is from ${clockTime(committedAt)}`;
      return [{at, source, about: name, text, tone: 'plain', committedAt}];
    }
    const known = (component === 'postgres' ? ofPostgres : ofAutoctl).find(({pattern}) => pattern.test(message));
    if (known !== undefined) {
      const found = known.pattern.exec(message)?.slice(1) ?? [];
      const lasting = known.lastsMs === undefined ? {} : {lastsMs: known.lastsMs};
      return [{at, source, about: name, text: known.words(name, found), tone: known.tone, ...lasting}];
    }
    if (level !== 'fatal' || noise.test(message)) return [];
    return [{at, source, about: name, text: `${source} on ${name}: ${maskEntry(entry).message}`, tone: 'bad'}];
  });
}

/** pg_autoctl logs a report that the election guard has refused like one that has not reached the monitor, after the monitor's error. */
function withoutRefusedReports(entries: readonly NamedEntry[]): readonly NamedEntry[] {
  const refused = new Set<string>();
  return entries.filter(({entry: {component, message}, name}) => {
    if (component !== 'pg_autoctl') return true;
    if (/^Monitor ERROR: +pgaf guard refuses: /.test(message)) refused.add(name);
    return !(message.startsWith('Failed to get the goal state from the monitor') && refused.delete(name));
  });
}

/** The line with which the start script reports an automatic repair, or its failure. */
function repairFacts({entry, name}: NamedEntry): readonly TimelineFact[] {
  const [, code, failed = '', words] =
    /^[\d:]{8} gate: (?:ERROR: )?repair ([a-z-]+)( failed)?: (.*)$/.exec(maskEntry(entry).message) ?? [];
  if (code === undefined) return [];
  const text = `automatic repair ${code}${failed} on ${name}: ${words}`;
  return [{at: entry.order, source: 'pgaf', about: name, text, tone: failed === '' ? 'plain' : 'bad'}];
}

function meaning(pattern: RegExp, words: LogPattern['words'], tone: TimelineFact['tone'] = 'plain'): LogPattern {
  return {pattern, words, tone};
}
