import {existsSync} from 'node:fs';
import {basename} from 'node:path';
import {containerAt} from '../../cluster/analysis/evidence.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {routersNamed} from '../../exec/find-container.ts';
import {compareClocks, offsetOfAnswer} from '../../logs/compare-clocks.ts';
import {findEncoding} from '../../logs/encoding/find-encoding.ts';
import {entryFilter} from '../../logs/entry-filter.ts';
import {entryJson, entryText} from '../../logs/entry-text.ts';
import {parseFilter} from '../../logs/filter.ts';
import type {LogInput} from '../../logs/log-input.ts';
import {printLogs} from '../../logs/print-logs.ts';
import {fileInput, streamInput} from '../../logs/saved/saved-log.ts';
import {logLevels} from '../../logs/severity.ts';
import {dockerLogInput, postgresLogInput} from '../../logs/sources/container-inputs.ts';
import {bad, good, type Problem} from '../../outcome/outcome.ts';
import {untilAborted, withinMs} from '../../scheduling/timer.ts';
import {firstLink, type HostConnection} from '../../ssh/host-connection.ts';
import {openHost} from '../../ssh/keep-connected.ts';
import {isLightByEnvironment} from '../../terminal/background.ts';
import {detectCapabilities} from '../../terminal/capabilities.ts';
import {createStyle} from '../../terminal/style.ts';
import {safeLine} from '../../text/safe-line.ts';
import {answerMs} from '../../watch/settled.ts';
import type {CommandFlags} from '../command-line/arguments.ts';
import {configurationStatus, unreachableStatus, usageStatus} from '../command-line/exit-status.ts';
import {timeOption} from '../command-line/time-option.ts';
import type {CommandIo} from '../io/command-io.ts';
import {onOutputClosed} from '../io/process-io.ts';
import {findByName} from '../target/find-by-name.ts';
import {loadCluster} from '../target/load-cluster.ts';
import {eventInputs, isEvent, namingContainer} from './log-events.ts';
import {LogOutput} from './log-output.ts';

type LogFlags = {encoding?: string | undefined} & Pick<
  CommandFlags<'logs'>,
  'since' | 'follow' | 'tail' | 'grep' | 'level' | 'json' | 'secrets' | 'color'
> &
  Parameters<typeof loadCluster>[0];

/** The exit status, and the problem that prevented the command from starting. */
export type LogsResult = {status: number; problem?: Problem};

/** A host counts the age of --since from the moment when the command reaches Docker. So pgaf reads this much more, and drops the older entries itself. */
const askedLateMs = 60_000;

/** The number of lines that are printed from each log when neither --since nor --tail is given. */
const usualTail = 1000;
/** The exit status when some of the logs could not be read. */
const partlyStatus = 1;

/**
 * `pgaf logs`: prints the logs of the named containers or files, or of all containers, merged by time. Exit status: 0 all logs were read, 1 some were
 * not, 69 none was, 141 the output pipe was closed, 130 after Ctrl-C.
 */
export async function logs(
  names: readonly string[],
  flags: LogFlags,
  io: CommandIo,
  endedBy: () => number,
): Promise<LogsResult> {
  const wanted = wantedEntries(flags);
  if (!wanted.ok) return {problem: wanted.problem, status: usageStatus};
  const {since, encoding} = wanted.value;
  const readFrom = since === undefined ? undefined : since - askedLateMs;
  const files = names.filter(name => name === '-' || isFile(name));
  const found = await findContainers(names, files, flags);
  if ('problem' in found) return found;
  const {cluster, containers} = found;

  const clock = {now: Date.now, random: Math.random};
  const output = new LogOutput(io.stdout);
  const hosts = new Map<string, {connection: HostConnection; offsetMs: number}>();
  const open = ({name, ssh}: HostConfiguration) => {
    const known = hosts.get(name)?.connection;
    const connection = known ?? openHost(ssh, {ask: io.ask, ...clock});
    if (known === undefined) hosts.set(name, {connection, offsetMs: 0});
    return connection;
  };
  const all: LogInput[] = files.map(name => ({
    ...(name === '-'
      ? streamInput(process.stdin, clock.now, encoding)
      : fileInput(name, clock.now, flags.follow, encoding)),
    newest: flags.tail,
  }));
  for (const {host, container} of containers) {
    const tail = flags.tail ?? (since === undefined ? usualTail : undefined);
    const {follow} = flags;
    const options = {host: open(host), docker: host.docker, container, follow, tail, since: readFrom, encoding, clock};
    all.push(dockerLogInput(options), ...(container === host.router?.container ? [] : [postgresLogInput(options)]));
  }
  try {
    const linkOf = ({connection}: {connection: HostConnection}) => untilAborted(firstLink(connection), io.signal);
    const anyLink = Promise.race([...hosts.values()].map(linkOf));
    await Promise.all(
      [...hosts.values()].map(async host => {
        await anyLink;
        await withinMs(linkOf(host), laterAnswerMs);
        host.offsetMs = await clockOffset(host.connection, clock.now);
      }),
    );
    const skew = compareClocks(new Map([...hosts].map(([name, {offsetMs}]) => [name, offsetMs])));
    for (const [name, offsetMs] of skew.differing) io.stderr(`pgaf: ${skewText(name, offsetMs)}\n`);
    const passes = entryFilter({...wanted.value, since: since === undefined ? undefined : since + skew.usual});
    // Skip unreachable hosts, so that they do not delay the other logs. With --follow they are kept, because they may come back.
    const away = flags.follow ? [] : [...hosts.values()].flatMap(({connection}) => awayProblem(connection) ?? []);
    for (const {host, problem} of away) io.stderr(problemText(host, problem));
    const isAway = ({host}: LogInput) => away.some(each => each.host === host);
    const events =
      cluster === undefined
        ? []
        : eventInputs({
            cluster,
            containers,
            connection: open,
            follow: flags.follow,
            tail: flags.tail,
            clock,
            since: readFrom,
            offsetMs: name => hosts.get(name)?.offsetMs ?? 0,
          }).filter(input => !isAway(input));
    // Events come first among entries with the same time, because the monitor decides before the nodes act.
    const inputs = [...events, ...all.filter(input => !isAway(input))];
    const names = shownNames(inputs);
    const nameOf = (input: LogInput) => names.get(input) ?? input.name;
    const width = Math.max(0, ...[...names.values()].map(name => name.length));
    const isTerminal = process.stdout.isTTY;
    const {colours, attributes} = detectCapabilities(process.env, {colour: flags.color});
    const style = createStyle(isTerminal ? colours : 0, isTerminal && attributes, () =>
      isLightByEnvironment(process.env),
    );
    const reportedAt = new Map<string, number>();
    /** Events before this time are skipped, because they would have no log lines to explain. */
    let eventsFrom = since === undefined ? clock.now() + skew.usual : Number.NEGATIVE_INFINITY;
    const read = await printLogs(inputs, {
      follow: flags.follow,
      now: clock.now,
      signal: io.signal,
      offsetMs: ({host}) => skew.differing.get(host ?? '') ?? 0,
      print(given, input) {
        const isLine = !isEvent(given);
        const entry = isLine ? given : namingContainer(given);
        if (isLine) eventsFrom = Number.NEGATIVE_INFINITY;
        if (!passes(entry) || entry.order < eventsFrom) return;
        const {host, name} = input;
        output.add(
          flags.json
            ? entryJson(entry, {host, name}, flags.secrets)
            : entryText(entry, {host, name: nameOf(input)}, {secrets: flags.secrets, width, style}),
        );
      },
      problem(problem, input) {
        // Do not repeat a recent error: it usually affects all logs of a host.
        if (clock.now() - (reportedAt.get(problem.message) ?? 0) < sameProblemMs) return;
        reportedAt.set(problem.message, clock.now());
        output.flush();
        io.stderr(problemText(nameOf(input), problem));
      },
    });
    if (io.signal.aborted) return {status: endedBy()};
    const readable = all.filter(input => read.includes(input)).length;
    return {status: readable === all.length ? 0 : readable === 0 ? unreachableStatus : partlyStatus};
  } finally {
    output.flush();
    await Promise.all([...hosts.values()].map(({connection}) => connection.close()));
  }
}

type WantedFlags = Pick<LogFlags, 'level' | 'grep' | 'since' | 'tail' | 'encoding'>;

export function wantedEntries({level, grep, since, tail, encoding}: WantedFlags) {
  const known = logLevels.find(each => each === level?.toLowerCase());
  if (level !== undefined && known === undefined) {
    return bad('configuration', `there is no level "${level}"`, {remedy: `it is one of ${logLevels.join(', ')}`});
  }
  if (tail !== undefined && !(Number.isInteger(tail) && tail >= 0)) {
    return bad('configuration', '--tail must be a whole number');
  }
  const filter = grep === undefined ? undefined : parseFilter(`/${grep}/`);
  if (filter?.ok === false) return bad('configuration', `--grep: ${filter.problem.message}`);
  const found = encoding === undefined ? undefined : findEncoding(encoding);
  if (found?.ok === false) return found;
  const wanted = {level: known, matches: filter?.value.matches, encoding: found?.value};
  if (since === undefined) return good({...wanted, since: undefined});
  const now = Date.now();
  const moment = timeOption('--since', since, now);
  return moment.ok ? good({...wanted, since: Math.min(now, moment.value)}) : moment;
}

export function isFile(name: string): boolean {
  // A container may have the same name as a local file. The file wins, unless the user adds the container's host.
  return existsSync(name) || /^[./~]/.test(name);
}

type FoundContainer = {host: HostConfiguration; container: string};
type LogSources = {cluster: ClusterConfiguration | undefined; containers: readonly FoundContainer[]};

/** Finds the named containers, or all containers of the cluster when no name is given. Files alone need no configuration. */
async function findContainers(
  names: readonly string[],
  files: readonly string[],
  flags: LogFlags,
): Promise<LogSources | Required<LogsResult>> {
  const others = names.filter(name => !files.includes(name));
  if (files.length > 0 && others.length === 0) return {cluster: undefined, containers: []};
  const cluster = await loadCluster(flags);
  if (!cluster.ok) {
    const {message} = cluster.problem;
    const [name] = others;
    const problem = name === undefined ? {} : {message: `there is no file ${name} here, and ${message}`};
    return {problem: {...cluster.problem, ...problem}, status: configurationStatus};
  }
  const all = containersOf(cluster.value);
  if (others.length === 0) return {cluster: cluster.value, containers: all};
  const found = new Set<FoundContainer>();
  for (const name of others) {
    const routers = routersNamed(name, cluster.value.hosts);
    const ofHost = all.filter(
      ({host, container}) => host.name === name || (routers.includes(host) && container === host.router?.container),
    );
    const one = ofHost.length > 0 ? undefined : await findByName(name, cluster.value, answerMs);
    if (one?.ok === false) {
      const fix = `${one.problem.remedy ?? ''}; for a saved log, type its path: ./${name}`;
      return {problem: {...one.problem, remedy: fix}, status: usageStatus};
    }
    const isOne = ({host, container}: FoundContainer) =>
      one?.value.host === host.name && one.value.container === container;
    for (const each of [...ofHost, ...all.filter(isOne)]) found.add(each);
  }
  return {cluster: cluster.value, containers: [...found]};
}

function containersOf({hosts}: ClusterConfiguration): readonly FoundContainer[] {
  return hosts.flatMap(host => {
    const names = [host.node?.container, host.monitor?.container, host.router?.container].filter(
      name => name !== undefined,
    );
    return [...new Set(names)].map(container => ({host, container}));
  });
}

/** Shortens the names of the logs: a file loses its folder, and a container its host, unless the short name is ambiguous. */
function shownNames(inputs: readonly LogInput[]): ReadonlyMap<LogInput, string> {
  const shown = ({name, host}: LogInput) => {
    if (host !== null) {
      return inputs.some(other => other.name === name && other.host !== host) ? containerAt(name, host) : name;
    }
    const short = basename(name);
    return inputs.filter(other => basename(other.name) === short).length > 1 ? name : short;
  };
  return new Map(inputs.map(input => [input, safeLine(shown(input))]));
}

/** How long to wait for a host that drops packets. It counts from the first host's answer, because all of them are late on a slow line. */
const laterAnswerMs = 3700;

function awayProblem(connection: HostConnection): {host: string; problem: Problem} | undefined {
  const link = connection.link();
  if (current(link) !== undefined) return undefined;
  const {problem} = bad('timeout', `no answer within ${laterAnswerMs / 1000} s`);
  return {host: connection.name, problem: problemOf(link) ?? problem};
}

function problemText(name: string, {message, remedy}: Problem): string {
  return `pgaf: ${safeLine(`${name}: ${message}`)}\n${remedy === undefined ? '' : `  ${safeLine(remedy)}\n`}`;
}

const sameProblemMs = 30_000;

/** How far the clock of a host is ahead of this machine's; NaN when it cannot be measured. */
async function clockOffset(host: HostConnection, now: () => number): Promise<number> {
  if (current(host.link()) === undefined) return Number.NaN;
  const before = now();
  const outcome = await host.run(['date', '+%s%N'], {deadlineMs: 3000});
  const after = now();
  const time = outcome.ok ? Number(/^(\d{13})\d{6}$/.exec(outcome.value.stdout.trim())?.[1]) : Number.NaN;
  return offsetOfAnswer(time, before, after);
}

function skewText(host: string, offsetMs: number): string {
  const seconds = (Math.abs(offsetMs) / 1000).toFixed(1);
  return `the clock of ${host} is ${seconds} s ${offsetMs > 0 ? 'ahead of' : 'behind'} the others; its times are corrected here`;
}

/** Returns a function that gives the exit status for the signal that ended this process: 128 plus the signal number, as in a shell. */
export function noticeEnding(): () => number {
  let status: number | undefined;
  const by = (number: number) => () => {
    status ??= 128 + number;
  };
  onOutputClosed(by(13));
  process.once('SIGINT', by(2));
  process.once('SIGTERM', by(15));
  process.once('SIGHUP', by(1));
  return () => status ?? 0;
}
