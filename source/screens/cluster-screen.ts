import {clusterClock} from '../cluster/cluster-clock.ts';
import {chosenIndex} from '../console/incident/chosen-finding.ts';
import type {ConsoleState} from '../console/store.ts';
import {memoizeLast} from '../scheduling/memoize.ts';
import type {Appearance} from './appearance.ts';
import {eventRows} from './event-lines.ts';
import {chosenFindingRows, findingRows, leastFindingHeight} from './finding-lines.ts';
import {lagRows} from './lag-lines.ts';
import {nodeTableHeight, nodeTableRows} from './node-table.ts';
import {blankRow, painted, type Row} from './row.ts';

type ClusterView = Pick<
  ConsoleState,
  'snapshot' | 'assessment' | 'now' | 'lagHistory' | 'changes' | 'selectedNode' | 'chosenFinding' | 'nodeFilter'
>;

/** From this many rows on, parts of the screen have a heading; below it a blank row has to do. */
const roomyHeight = 24;
const leastFindings = 3;
const leastEvents = 3;
const comparedFindings = 20;

/**
 * Nodes, findings, lag history, events: at most `height` rows. The nodes and the findings hang from the top, the others stand on the bottom, so that
 * none moves when another one grows. When it gets tight between them, the charts go first, then old events. The nodes, and what to do about the
 * worst finding, stay longest.
 */
export function clusterRows(
  view: ClusterView,
  columns: number,
  height: number,
  appearance: Appearance,
): readonly Row[] {
  const headings = height >= roomyHeight;
  const heading = headings ? 1 : 0;
  const table = nodeTableRows(view, columns, Math.min(nodeTableHeight(view), Math.max(2, height - leastFindings - 1)));
  const rest = height - table.length;
  const blank = rest < 5 ? [] : [blankRow];
  const room = rest - blank.length;
  const top = [...table, ...blank, ...lowerPart('FINDINGS', headings, findings(view, columns, room, heading))];
  const free = height - top.length;
  const usual = usualEvents(height);
  const charts = lagRows(view, columns, lagHeight(height));
  const hasCharts = charts.length > 0 && free >= charts.length + usual + heading + 2;
  const eventHeight = hasCharts ? usual : free - 1 - heading;
  const clock = clusterClock(view.snapshot, view.now);
  const events =
    eventHeight < 1 ? [] : eventRows(view.snapshot.events.slice(-eventHeight), {now: clock}, columns, appearance);
  const bottom = [
    ...(hasCharts ? [...charts, blankRow] : []),
    ...(events.length === 0 ? [] : lowerPart('EVENTS', headings, events)),
    // Few events begin where many would.
    ...Array.from({length: Math.max(0, Math.min(usual, eventHeight) - events.length)}, () => blankRow),
  ];
  const between = Array.from({length: Math.max(0, free - bottom.length)}, () => blankRow);
  return [...top, ...between, ...bottom].slice(0, height);
}

/** As much of the findings as leaves some events. */
const findings = memoizeLast((view, ...room) => {
  const {findings: all, verdict} = view.assessment;
  // Each assessment has new findings, mostly with the same words. Comparing hundreds would take longer than drawing the first few.
  return [all.length > comparedFindings ? all : JSON.stringify(all), verdict.level, chosenIndex(view), ...room];
}, layOutFindings);

function layOutFindings(view: ClusterView, columns: number, room: number, heading: number): readonly Row[] {
  const chosen = chosenIndex(view);
  if (chosen !== undefined)
    return chosenFindingRows(view.assessment.findings, chosen, columns, Math.max(1, room - heading));
  const needed = leastFindingHeight(view.assessment, columns) + heading;
  return findingRows(view.assessment, columns, findingHeight(room, needed, heading));
}

function lagHeight(height: number): number {
  return height >= 40 ? 6 : height >= 28 ? 3 : 2;
}

/** Events below the charts. */
function usualEvents(height: number): number {
  return height >= 40 ? height - 21 : Math.max(leastEvents, Math.floor((height - 8) / 2));
}

/** Some events stay as long as there is room for them beside what the findings need. */
function findingHeight(room: number, needed: number, heading: number): number {
  const events = Math.min(leastEvents, Math.floor(room / 4)) + 1 + heading;
  return Math.max(1, (room - events >= needed ? room - events : room) - heading);
}

function lowerPart(heading: string, headings: boolean, rows: readonly Row[]): readonly Row[] {
  return headings ? [[painted(` ${heading}`, 'dim')], ...rows] : rows;
}
