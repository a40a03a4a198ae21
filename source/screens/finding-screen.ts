import {situationOf} from '../actions/context.ts';
import type {Finding} from '../cluster/assessment.ts';
import {clusterClock} from '../cluster/cluster-clock.ts';
import {codeNamed} from '../cluster/codes/codes.ts';
import {explanationLines} from '../cluster/codes/explanation.ts';
import {shownFinding} from '../console/incident/chosen-finding.ts';
import type {ConsoleState, Screen} from '../console/store.ts';
import {duration} from '../text/duration.ts';
import {remedyOffer} from '../triage/remedy-action.ts';
import type {Appearance} from './appearance.ts';
import {severityMarks} from './finding-lines.ts';
import {blankRow, painted, paragraph, type Row, visibleRows} from './row.ts';

type FindingView = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now' | 'kinds'>;

const indent = '    ';

/** One finding: what speaks for it, what to do, the action that does it, and what its code means. At most `height` rows. */
export function findingScreenRows(
  view: FindingView,
  screen: Screen & {name: 'finding'},
  columns: number,
  height: number,
  appearance: Appearance,
): {rows: readonly Row[]; limit: number} {
  const {finding, isOver} = shownFinding(view.assessment, screen);
  const {mark, tone} = severityMarks[finding.severity];
  const title = paragraph(finding.title, columns - 1, indent).map(
    (line, index): Row => [
      index === 0 ? painted(` ${mark} `, 'bold', tone) : {text: indent},
      painted(line.slice(indent.length), 'bold', tone),
    ],
  );
  const text = (lines: readonly string[]) =>
    lines.flatMap(line => paragraph(line, columns - 1, indent)).map((each): Row => [{text: each}]);
  const code = codeNamed(finding.code);
  const content = [
    ...title,
    timeRow(view, screen, finding.code, isOver, appearance),
    ...part('EVIDENCE', text(finding.evidence)),
    ...part('TO DO', [...text(finding.remedy === '' ? [] : [finding.remedy]), ...actionRows(view, finding, isOver)]),
    ...part(
      code === undefined ? '' : `${code.code}: ${code.name}`,
      code === undefined ? [] : text(explanationLines(code)),
    ),
  ];
  const {rows, limit} = visibleRows(content, height, screen.scroll);
  return {rows, limit};
}

function timeRow(
  {snapshot, now}: FindingView,
  {beganAt}: Screen & {name: 'finding'},
  code: string,
  isOver: boolean,
  {timeOfDay}: Appearance,
): Row {
  const seconds = Math.max(0, (clusterClock(snapshot, now) - beganAt) / 1000);
  const since = `since ${timeOfDay(beganAt)}`;
  return [
    painted(`${indent}${code}, ${since}`, 'dim'),
    isOver ? painted(', and no longer so', 'bold') : painted(`, for ${duration(seconds)}`, 'dim'),
  ];
}

function actionRows(view: FindingView, finding: Finding, isOver: boolean): readonly Row[] {
  const {action} = isOver ? {} : remedyOffer(situationOf(view), view.kinds, [finding]);
  if (action === undefined) return [];
  return [[{text: indent}, painted('!', 'bold'), {text: `  ${action.title}: shows the checks first`}]];
}

function part(heading: string, rows: readonly Row[]): readonly Row[] {
  return rows.length === 0 ? [] : [blankRow, [painted(` ${heading}`, 'dim')], ...rows];
}
