import type {Assessment, Verdict} from '../cluster/assessment.ts';
import type {TriageFact} from '../cluster/facts/fact.ts';
import {clusterFacts} from '../cluster/facts/facts.ts';
import {isAllUsual, workFigures} from '../cluster/facts/figures.ts';
import {formatFactor} from '../cluster/load/load-text.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import {findingLines} from '../cluster/verdict/finding-text.ts';
import {formatDowntime} from '../cluster/writes/outage.ts';
import {codeNamed} from '../explanations/explained-codes.ts';
import {duration, exactDuration} from '../text/duration.ts';
import {aligned, counted} from '../text/words.ts';
import {connectivityLines} from './connectivity.ts';
import type {NodeReports} from './node-reports.ts';
import type {PossibleAction} from './possible-actions.ts';
import type {IncidentHistory} from './sources/read-history.ts';
import {clockTime, dayTime} from './time-text.ts';
import {formatDataLoss} from './timeline/data-loss.ts';
import type {ExplainedFailover} from './timeline/failover-reason.ts';
import {secondsWithoutWrites} from './timeline/failovers.ts';
import type {TimelineEvent} from './timeline/timeline-event.ts';

/** Whether the application can write. */
function writableAnswer({writable, level}: Pick<Verdict, 'writable' | 'level'>): string {
  if (writable === null && level === 'degraded') return `Some writes of the application may FAIL: ${level}`;
  if (writable === null) return `No node is known to accept writes: ${level}`;
  return `The application ${writable ? 'can' : 'CANNOT'} write: ${level}`;
}

/** The opening lines of a triage: whether the application can write, what happens next automatically, and the findings with their fixes. */
export function verdictLines(snapshot: Snapshot, assessment: Assessment, now: number): readonly string[] {
  const {verdict, findings} = assessment;
  const {cluster} = snapshot;
  const facts = clusterFacts(snapshot, now);
  const measured = workFigures(snapshot, now);
  const figures = measured.map(
    each =>
      `${formatFactor(each.now)} ${each.name}${each.usual === null ? '' : ` (usually ${formatFactor(each.usual)})`}`,
  );
  const leading = leadingFindings(assessment);
  const {summary, countdown} = verdict;
  const next =
    countdown === undefined || summary.includes(countdown.text) ? [] : [`Next, automatically: ${countdown.text}`];
  const [first] = findings;
  const why = first?.severity === 'critical' ? codeNamed(first.code)?.meaning : undefined;
  return [
    `${cluster.name}/${cluster.formation}, ${dayTime(now)}`,
    '',
    writableAnswer(verdict),
    summary,
    ...next,
    ...(isNothingWrong(assessment) && isAllUsual(facts, measured) ? [checkedText] : []),
    ...findingLines(findings.slice(0, leading)),
    ...(facts.length === 0 ? [] : ['', ...facts.map(factLine)]),
    ...(figures.length === 0 ? [] : [`${'work'.padEnd(factLabelWidth)}${figures.join(', ')}`]),
    ...findingLines(findings.slice(leading)),
    ...(why === undefined ? [] : ['', `Why ${first?.code}: ${why}`]),
  ];
}

export const checkedText = 'No problem with replication, hosts, logins, locks, errors or load.';

/** How many findings come before the facts: the worst one, unless it is only a note. */
function leadingFindings({findings: [first]}: Assessment): number {
  return first === undefined || first.severity === 'info' ? 0 : 1;
}

export const factLabelWidth = 'transaction '.length;

function factLine({kind, text}: TriageFact): string {
  return `${kind.padEnd(factLabelWidth)}${text}`;
}

/** One line in place of the table of nodes, while all of them work and no source disagrees. */
export function agreementLine({nodes}: Assessment, witnesses: readonly NodeReports[]): string | undefined {
  const isFine =
    nodes.every(({condition}) => condition.level === 'good') &&
    witnesses.every(({disagreements}) => disagreements.length === 0);
  return isFine && nodes.length > 0
    ? `the monitor, Docker and PostgreSQL agree on ${counted(nodes.length, 'node')}`
    : undefined;
}

export function isNothingWrong({verdict, findings}: Assessment): boolean {
  return verdict.level === 'healthy' && findings.every(({severity}) => severity === 'info');
}

const headings: ReadonlyArray<readonly [PossibleAction['state'], string]> = [
  ['refused', 'Do not do this now'],
  ['safe', 'Safe now'],
];

/**
 * Lists which actions are safe and which are not, according to pgaf's checks. One with a warning says that itself, before it asks. Commands with the same reason are grouped. `typed` is the prefix of each
 * command: `pgaf ` in a shell, or a colon in the console.
 */
export function actionLines(actions: readonly PossibleAction[], typed: 'pgaf ' | ':'): readonly string[] {
  return headings.flatMap(([state, heading]) => {
    const alike = Map.groupBy(
      actions.filter(action => action.state === state),
      ({reasons}) => reasons.join('\n'),
    );
    const lines = [...alike.values()].flatMap(group => [
      ...group.map(({command}) => `  ${typed}${command}`),
      ...(group[0]?.reasons ?? []).map(reason => `      ${reason}`),
    ]);
    return lines.length === 0 ? [] : ['', heading, ...lines];
  });
}

/** The lines with each source's view of each node, and with the timeline. The table becomes a list if it does not fit into `columns`. */
export function pastLines(
  witnesses: readonly NodeReports[],
  {story: {lines, failovers}, missing, reach}: Pick<IncidentHistory, 'story' | 'missing' | 'reach'>,
  {now, seconds, most, columns}: {now: number; seconds: number; most: number; columns: number | undefined},
  agreement?: string,
): readonly string[] {
  const shown = lines.slice(-most);
  const left = lines.length - shown.length;
  const isToday = dayTime(shown[0]?.at ?? now).slice(0, 10) === dayTime(now).slice(0, 10);
  return [
    '',
    ...(agreement === undefined ? witnessTable(witnesses, columns ?? Number.POSITIVE_INFINITY) : [`  ${agreement}`]),
    ...witnesses.flatMap(({disagreements}) => disagreements.map(line => `!! ${line}`)),
    ...connectivityLines(reach),
    '',
    `What has happened in the last ${duration(seconds)} (UTC)`,
    ...(left > 0 ? [`  ... ${left} more before: pgaf report has them`] : []),
    ...(shown.length === 0
      ? [missing.length === 0 ? '  nothing' : '  nothing is known']
      : shown.map(line => `  ${timelineEventText(line, !isToday)}`)),
    ...failovers.flatMap(failover => ['', ...failoverLines(failover)]),
    ...(missing.length === 0 ? [] : ['', 'Not read']),
    ...missing.map(({what, problem}) => `  ${what}: ${problem.message}`),
  ];
}

/** Formats a line of the timeline: `03:12:47Z  the monitor cannot connect to pg_node1`. */
export function timelineEventText({at, until, times, text}: TimelineEvent, isDated: boolean): string {
  const time = isDated ? dayTime : clockTime;
  return `${time(at)}  ${text}${times === 1 ? '' : ` (${times} times until ${time(until)})`}`;
}

/** Formats the summary of a switchover or failover as lines. */
export function failoverLines(failover: ExplainedFailover): readonly string[] {
  const {title, reason, phases, loss} = failoverSummary(failover);
  return [
    title,
    ...(reason === null ? [] : [`  ${reason}`]),
    ...(phases.length === 0 ? [] : [`  ${phases.join(', ')}`]),
    `  ${loss}`,
  ];
}

/** The summary of a switchover or failover, in its parts. */
export function failoverSummary(failover: ExplainedFailover): {
  title: string;
  reason: string | null;
  phases: readonly string[];
  loss: string;
} {
  const {cause, oldPrimary, newPrimary, bound, phases, dataLoss, reason} = failover;
  const how = cause === 'drop' ? `removal of ${oldPrimary}` : `${cause} from ${oldPrimary}`;
  const seconds = secondsWithoutWrites(failover);
  const writes = seconds === null ? 'no node accepts writes yet' : `no writes for ${formatDowntime(seconds, bound)}`;
  return {
    title: `${how}${newPrimary === null ? '' : ` to ${newPrimary}`}: ${writes}`,
    reason: reason === null ? null : `Reason: ${reason}`,
    phases: phases.map(({name, seconds}) => `${name} ${exactDuration(seconds)}`),
    loss: `${formatDataLoss(dataLoss, 'is')}: ${dataLoss.because}`,
  };
}

const headers = ['NODE', 'MONITOR', 'DOCKER', 'POSTGRESQL', 'PG_AUTOCTL'] as const;

function witnessTable(witnesses: readonly NodeReports[], width: number): readonly string[] {
  const rows = [headers, ...witnesses.map(each => [each.node, each.monitor, each.docker, each.postgres, each.keeper])];
  const table = aligned(rows.map(row => ['', ...row]));
  if (table.every(line => line.length <= width)) return table;
  return rows
    .slice(1)
    .flatMap(([node = '', ...words]) => [
      `  ${node}`,
      ...aligned(words.map((word, index) => ['', '', headers[index + 1] ?? '', word])),
    ]);
}
