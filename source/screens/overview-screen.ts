import {environmentWord} from '../cluster/environment.ts';
import {type OverviewState, selectedCluster, shownClusters} from '../console/overview.ts';
import type {Tone} from '../terminal/style.ts';
import {displayWidth} from '../terminal/width.ts';
import {duration} from '../text/duration.ts';
import {safeLine} from '../text/safe-line.ts';
import {type ClusterSummary, type ListedCluster, summaryOf, troublesOf} from '../watch/cluster-summary.ts';
import {fitWords} from './fit-words.ts';
import {levelTones} from './header.ts';
import {counted} from './measures.ts';
import {also, blankRow, cell, painted, paragraph, type Row, rowWidth, spread} from './row.ts';
import {shortName} from './short-name.ts';

/** What the list reads of its state. */
type OverviewView = Pick<OverviewState, 'clusters' | 'selected' | 'now' | 'filter'>;

/** Names wider than these are cut: the trouble needs the room. */
const widest = {environment: 10, primary: 20};
/** In a narrow window long names are shortened down to these widths, until the trouble has its own. */
const narrowest = {name: 18, primary: 10, trouble: 24};
const mostDetails = 8;

/** How many clusters there are, and how many of them are not well. */
export function overviewHeader({clusters, now}: OverviewView, columns: number, clock: string): Row {
  const levels = clusters.map(({sight}) => summaryOf(sight, now).level);
  const counts = [...Map.groupBy(levels, level => level)].flatMap(([level, members]): Row => {
    const word = level ?? 'connecting';
    return [
      {text: '   '},
      painted(`${members.length} ${word}`, ...(level === null ? ['dim' as const] : tonesOf(level))),
    ];
  });
  return spread(
    [{text: ' '}, painted(counted(clusters.length, 'cluster'), 'bold'), ...counts],
    [{text: `${clock} `}],
    columns,
  );
}

/** One line a cluster, the worst on top, and below it all that is wrong in the selected one. At most `height` rows. */
export function overviewRows(view: OverviewView, columns: number, height: number): readonly Row[] {
  return laidOut(view, columns, height).rows;
}

/** The cluster that a row of `overviewRows` is the line of. */
export function clusterInRow(view: OverviewView, columns: number, height: number, row: number): string | undefined {
  return laidOut(view, columns, height).listed[row - 1]?.configuration.name;
}

/** `listed`: the clusters that have a line, from the row below the head on. */
function laidOut(
  view: OverviewView,
  columns: number,
  height: number,
): {rows: readonly Row[]; listed: readonly ListedCluster[]} {
  const shown = shownClusters(view);
  const selected = selectedCluster(view);
  const details = selected === undefined ? [] : detailRows(selected, view.now, columns);
  const filter = filterRows(view, shown.length);
  const room = Math.max(1, height - 1 - filter.length);
  // The list comes first: what is wrong in one cluster has the rows that are left, and two at least.
  const below = Math.min(details.length, mostDetails, Math.max(room - shown.length - 1, Math.min(2, room - 4)));
  const tableHeight = Math.max(1, below > 0 ? room - below - 1 : room);
  const {listed, counts} = scrolled(shown, tableHeight, selected === undefined ? 0 : shown.indexOf(selected));
  const rows = [
    ...clusterTable(view, columns, listed, selected),
    ...counts,
    ...filter,
    ...(below > 0 ? [blankRow, ...details.slice(0, below)] : []),
  ];
  return {rows: rows.slice(0, height), listed};
}

/** The clusters around the selected one, and a row that counts what is above and below. */
function scrolled(
  clusters: readonly ListedCluster[],
  height: number,
  selected: number,
): {listed: readonly ListedCluster[]; counts: readonly Row[]} {
  if (clusters.length <= height) return {listed: clusters, counts: []};
  const room = Math.max(1, height - 1);
  const first = Math.max(0, Math.min(selected - Math.floor(room / 2), clusters.length - room));
  const below = clusters.length - first - room;
  const counts = [...(first > 0 ? [`${first} more above`] : []), ...(below > 0 ? [`${below} more below`] : [])];
  return {listed: clusters.slice(first, first + room), counts: [[painted(`   ${counts.join(', ')}`, 'dim')]]};
}

/** One row a cluster below a head. */
export function clusterTable(
  view: Pick<OverviewView, 'clusters' | 'now'>,
  columns = Number.POSITIVE_INFINITY,
  shown = view.clusters,
  selected?: ListedCluster,
): readonly Row[] {
  const widths = widthsOf(view, columns);
  return [headRow(widths), ...shown.map(cluster => clusterRow(cluster, view.now, widths, cluster === selected))];
}

type Widths = {environment: number; name: number; primary: number};

/** Any node can become the primary, so the names of all of them count: a failover moves no column. */
function widthsOf({clusters}: Pick<OverviewView, 'clusters'>, columns: number): Widths {
  const widthOf = (texts: readonly string[], most: number) =>
    Math.min(most, Math.max(...texts.map(text => displayWidth(safeLine(text)))));
  const environments = clusters.map(({configuration}) => environmentOf(configuration));
  const environment = widthOf(['', ...environments], widest.environment);
  const fixed = rowWidth(headRow({environment, name: 0, primary: 0})) - troubleTitle.length;
  const room = columns - fixed - narrowest.trouble;
  const names = ['CLUSTER', ...clusters.map(({configuration}) => configuration.name)];
  const nodes = ['PRIMARY', ...clusters.flatMap(({sight}) => sight?.assessment.nodes.map(({name}) => name) ?? [])];
  const beforeVerdict = columns - environment - levelWidth - '▶     '.length;
  const name = widthOf(names, Math.max(1, Math.min(beforeVerdict, Math.max(narrowest.name, room - narrowest.primary))));
  const primary = widthOf(nodes, Math.min(widest.primary, Math.max(narrowest.primary, room - name)));
  return {environment, name, primary};
}

function environmentOf({environment}: {environment?: string}): string {
  return environmentWord(environment) ?? '';
}

const levelWidth = 10;
const sinceWidth = 7;
const troubleTitle = 'WORST FINDING';

function headRow({environment, name, primary}: Widths): Row {
  const before = environment === 0 ? '' : cell('', environment + 2);
  const cells = [
    cell('CLUSTER', name),
    cell('VERDICT', levelWidth),
    cell('FOR', sinceWidth, 'right'),
    cell('PRIMARY', primary),
  ];
  return [painted(`  ${before}${cells.join('  ')}  ${troubleTitle}`, 'dim')];
}

function clusterRow({configuration, sight}: ListedCluster, now: number, widths: Widths, isSelected: boolean): Row {
  const summary = summaryOf(sight, now);
  const word = summary.level === null ? '' : summary.isCreated ? summary.level.toUpperCase() : 'NEW';
  const since = summary.sinceSeconds === null ? '' : duration(summary.sinceSeconds);
  const tones = tonesOfSummary(summary);
  const spans: Row = [
    ...(widths.environment === 0 ? [] : [{text: `${cell(environmentOf(configuration), widths.environment)}  `}]),
    {text: `${nameCell(configuration.name, widths.name)}  `},
    painted(cell(word, levelWidth), 'bold', ...tones),
    {text: `  ${cell(since, sinceWidth, 'right')}  ${nameCell(summary.primary ?? '', widths.primary)}  `},
    painted(summary.trouble, ...(summary.level === null ? ['dim' as const] : [])),
  ];
  const mark = isSelected ? painted('▶', 'bold') : {text: ' '};
  return [mark, {text: ' '}, ...(isSelected ? spans.map(span => also(span, 'bold')) : spans)];
}

function nameCell(name: string, width: number): string {
  return cell(shortName(name, width), width);
}

function tonesOfSummary({level, isCreated}: ClusterSummary): readonly Tone[] {
  if (level === null) return [];
  return isCreated ? tonesOf(level) : ['warning'];
}

function tonesOf(level: NonNullable<ClusterSummary['level']>): readonly Tone[] {
  return [levelTones[level]];
}

/** The headline of a cluster in full, then its findings with what to do. */
function detailRows({configuration, sight}: ListedCluster, now: number, columns: number): readonly Row[] {
  if (sight === undefined) return [];
  const {verdict} = sight.assessment;
  const {level} = summaryOf(sight, now);
  const age = sight.hidden === undefined ? 0 : (now - sight.hidden.at) / 1000;
  const findings = troublesOf(sight).flatMap((finding): readonly Row[] => {
    const isHidden = sight.hidden?.findings.includes(finding) === true;
    const seen = isHidden ? ` (seen ${duration(age)} ago)` : '';
    return [
      ...paragraph(`${finding.code}  ${finding.title}${seen}`, columns - 1, '   ', 2).map(
        (text): Row => [painted(text, ...(finding.severity === 'critical' ? ['danger' as const] : []))],
      ),
      ...paragraph(finding.remedy, columns - 1, '     ', 2).map((text): Row => [painted(text, 'dim')]),
    ];
  });
  return [
    ...paragraph(`${configuration.name}: ${verdict.summary}`, columns - 1, ' ', 2).map(
      (text): Row => [painted(text, ...(level === 'healthy' || level === null ? [] : tonesOf(level)))],
    ),
    ...findings,
  ];
}

function filterRows({clusters, filter}: OverviewView, shown: number): readonly Row[] {
  if (filter === undefined || filter.text === '') return [];
  return [[painted(`   ${shown} of ${counted(clusters.length, 'cluster')} ${fitWords(filter)}`, 'dim')]];
}
