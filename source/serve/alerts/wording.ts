import type {AssessedSnapshot} from '../../cluster/assess.ts';
import {type Finding, verdictLevels} from '../../cluster/assessment.ts';
import {current} from '../../cluster/sample.ts';
import {boundOf, formatDowntime, type Outage, secondsOfOutages, type TimeBound} from '../../cluster/writes/outage.ts';
import {codeNamed} from '../../explanations/explained-codes.ts';
import {duration} from '../../text/duration.ts';
import {fewNames, sentence} from '../../text/words.ts';
import {lockScreenTitle} from './alert.ts';
import {alertableFindings} from './alerted-findings.ts';
import {primariesOf} from './conditions.ts';

/** A message names this many findings besides the first. */
const mostOthers = 3;

/** What an isolated watcher says in place of its findings, which hold only if the other VMs are lost. */
export const partitionLines: readonly string[] = [
  'UNKNOWN: the application may be unable to write.',
  'Cause: a network partition, or the loss of all VMs but one.',
  'What to do: run `pgaf triage` on your laptop or on another VM.',
];

/** Introduces the findings that remain after an improvement. They end the text of an alert. */
export const remainingLabel = 'Still wrong';

/** The verdict in one line, as the header of the console shows it. */
export function verdictLine({assessment: {verdict}}: AssessedSnapshot): string {
  return `${verdict.level.toUpperCase()}: ${verdict.summary}`;
}

/** What the state of the cluster means for the application. It leaves out the cause if a finding names it. */
export function effectLine(assessed: AssessedSnapshot): string {
  const effect = alertableFindings(assessed.assessment).length === 0 ? undefined : formatEffect(assessed);
  return effect === undefined
    ? verdictLine(assessed)
    : `${assessed.assessment.verdict.level.toUpperCase()}: ${effect}.`;
}

/** The text of an earlier alert, without a verdict that is no longer true and the findings that remained with it. */
export function withoutOldVerdict(text: string, {assessment: {verdict}}: AssessedSnapshot): string {
  const lines = text.split('\n');
  const old = lines.find(line => verdictLevels.some(level => line.startsWith(`${level.toUpperCase()}: `)));
  if (old === undefined || old.startsWith(verdict.level.toUpperCase())) return text;
  const remaining = lines.findIndex(line => line.startsWith(remainingLabel));
  return lines.filter((line, index) => line !== old && (remaining === -1 || index < remaining)).join('\n');
}

function formatEffect({snapshot, assessment: {verdict, findings}}: AssessedSnapshot): string | undefined {
  const {level, writable, toleratesFailures, resumesInSeconds} = verdict;
  const has = (wanted: Finding['code']) => findings.some(({code}) => code === wanted);
  if (has('R29')) return 'the commits on one of two primaries will be lost';
  if (writable === true) {
    if (has('next-failover-blocks') || has('R18')) return 'writes work, but no failover is possible now';
    return toleratesFailures === 0 ? 'writes work, but one more failure can stop them' : 'writes work';
  }
  if (level === 'degraded') return 'some clients cannot write';
  if (resumesInSeconds !== undefined)
    return `writes should resume automatically in about ${duration(Math.max(1, resumesInSeconds))}`;
  if (level === 'changing') return 'the cluster is trying to recover automatically';
  if (writable === false) return 'the application cannot write until the cause is fixed';
  return current(snapshot.monitor) === undefined ? 'the application may be unable to write' : undefined;
}

/** The title of a finding if it fits a lock screen, and otherwise the name of its code. */
export function findingTitle({title, code}: Finding, prefix = ''): string {
  const fitting = [title, codeNamed(code)?.name ?? title].find(each => (prefix + each).length <= lockScreenTitle);
  return prefix + (fitting ?? title);
}

/** The first finding with its fix, and the titles of the next ones. The alert's `title` is not repeated. */
export function causeLines(findings: readonly Finding[], label = 'Cause', title = ''): readonly string[] {
  // `effectLine` says that no failover is possible.
  const named = findings.filter(({code}, index) => index === 0 || code !== 'next-failover-blocks');
  const [[first, ...alike] = [], ...others] = Map.groupBy(named, likeness).values();
  if (first === undefined) return [];
  const more = others.length - mostOthers;
  const isInTitle = title.endsWith(first.title);
  return [
    ...(isInTitle ? [] : [`${label}: ${first.title} (${first.code})`]),
    `What to do: ${first.remedy}`,
    ...alikeLines(alike),
    ...others
      .slice(0, mostOthers)
      .flatMap(([each, ...rest]) => [`Also: ${each?.title} (${each?.code})`, ...alikeLines(rest)]),
    ...(more > 0 ? [`And ${more} more.`] : []),
    ...(isInTitle ? [`Details: pgaf explain ${first.code}`] : []),
  ];
}

/** A slow network makes every host late. The findings of other codes differ in what they say. */
function likeness({code, node, title}: Finding): string {
  return code === 'answers-late' && node !== null ? code : title;
}

function alikeLines(findings: readonly Finding[]): readonly string[] {
  const nodes = findings.flatMap(({node}) => node ?? []);
  return nodes.length === 0 ? [] : [`This also affects ${fewNames(nodes)}.`];
}

export function formatGap(seconds: number, bound: TimeBound): string {
  const whole = Math.max(1, bound === 'most' ? seconds : Math.round(seconds));
  return `${bound === 'about' ? 'about ' : ''}${formatDowntime(whole, bound)} without writes`;
}

/** What an alert says of some outages. `words` has their length if there are any, and `moved` a change of the primary. */
export function formatOutage(
  outages: readonly Outage[],
  {assessed, at}: {assessed: AssessedSnapshot; at: number},
  knownPrimary: string | null,
): {seconds: number; words: readonly string[]; moved: readonly string[]} {
  const [seconds, bound] = [secondsOfOutages(outages, at), boundOf(outages)];
  const recorded = assessed.assessment.verdict.groups === undefined ? outages[0]?.oldPrimary : undefined;
  return {
    seconds: bound === 'most' ? Math.ceil(seconds) : seconds,
    words: seconds > 0 ? [formatGap(seconds, bound)] : [],
    moved: primaryLines(recorded ?? knownPrimary, assessed),
  };
}

export function primaryLines(before: string | null, assessed: AssessedSnapshot): readonly string[] {
  const now = primariesOf(assessed);
  return before === null || now === null || before === now ? [] : [`The primary has moved from ${before} to ${now}.`];
}

/** Names the routers whose applications still cannot write, although the cluster accepts writes. */
export function goneRouterLines({assessment: {routers = []}}: AssessedSnapshot): readonly string[] {
  const gone = routers.filter(({state}) => state === 'down').map(({host, port}) => `${host}:${port}`);
  return gone.length === 0 ? [] : [`An application cannot write through a router that is gone: ${gone.join(', ')}.`];
}

export function asLine(words: string): string {
  return `${sentence(words)}.`;
}
