import {situationOf} from '../actions/context.ts';
import type {Assessment} from '../cluster/assessment.ts';
import {clusterClock} from '../cluster/cluster-clock.ts';
import {findingKeys} from '../console/incident/chosen-finding.ts';
import {isReading, type PastState} from '../console/incident/past-state.ts';
import {storyItems} from '../console/incident/story-items.ts';
import type {Anchor} from '../console/state/reading-position.ts';
import type {ConsoleState, Screen} from '../console/store.ts';
import {type PossibleAction, possibleActions} from '../triage/possible-actions.ts';
import {monitorName, mostReached, reachLines} from '../triage/reach.ts';
import {remedyOffer} from '../triage/remedy-action.ts';
import {answerOf} from '../triage/triage-text.ts';
import {type Witness, witnessesOf} from '../triage/witnesses.ts';
import type {Appearance} from './appearance.ts';
import {oneFinding} from './finding-lines.ts';
import {reachTable} from './reach-table.ts';
import {blankRow, packed, painted, paragraph, type Row, spread} from './row.ts';
import {storyRows} from './story-rows.ts';
import {type TextCell, textTable} from './text-table.ts';

type TriageView = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now' | 'past' | 'kinds'>;
type Drawn = {rows: readonly Row[]; limit: number; place: {scroll: number; anchor: Anchor | undefined}};

/** Rows that belong together, under a key that stays while their words change. */
type Part = {key: string; rows: readonly Row[]};

/** In a lower window, the tables matter more than what to do about every finding. */
const roomyHeight = 24;

/** Of the story. Milliseconds. */
const tellsMs = 3_600_000;

/**
 * An incident from the answer to its past: whether the application can write, what is wrong and what to do, what not to do, who says what, who
 * reaches whom, what has happened. What the hosts still have to say is filled in when it comes, and does not move what is being read.
 */
export function triageRows(
  view: TriageView,
  {scroll, anchor}: Screen & {name: 'triage'},
  columns: number,
  height: number,
  appearance: Appearance,
): Drawn {
  const parts = partsOf(view, columns, height, appearance);
  const all = parts.flatMap(({key, rows}) => rows.map((row, offset) => ({row, key, offset})));
  const room = Math.max(0, height - 2);
  const limit = Math.max(0, all.length - room);
  const anchored = anchor?.scroll === scroll ? placeOf(all, anchor) : scroll;
  const at = Math.max(0, Math.min(anchored, limit));
  const first = all[at];
  const below = Math.max(0, all.length - at - room);
  const title = spread(
    [{text: ' '}, painted('Triage', 'bold')],
    [painted(`${[...progressWords(view.past), ...(below > 0 ? [`${below} more below`] : [])].join(', ')} `, 'dim')],
    columns,
  );
  return {
    rows: [title, blankRow, ...all.slice(at, at + room).map(({row}) => row)].slice(0, height),
    limit,
    place: {
      scroll: at,
      anchor: at === 0 || first === undefined ? undefined : {key: first.key, offset: first.offset, scroll: at},
    },
  };
}

/** Where the row that was at the top of the window is now. */
function placeOf(rows: readonly {key: string; offset: number}[], {key, offset, scroll}: Anchor): number {
  const start = rows.findIndex(row => row.key === key);
  const length = rows.filter(row => row.key === key).length;
  return start < 0 ? scroll : start + Math.min(offset, length - 1);
}

function progressWords({asked}: PastState): readonly string[] {
  if (asked === undefined || asked.answered >= asked.of) return [];
  return [`asking the hosts: ${asked.of - asked.answered} of ${asked.of} answers to come`];
}

function partsOf(view: TriageView, columns: number, height: number, appearance: Appearance): readonly Part[] {
  const {snapshot, assessment, past} = view;
  const reading = isReading(past) || past.asked === undefined;
  const witnesses = witnessesOf(snapshot, assessment, past.keepers);
  return [
    {key: 'answer', rows: answerRows(assessment, columns)},
    ...findingParts(view, columns, height < roomyHeight ? 'title' : 'brief'),
    ...actionParts(view, columns, ['safe']),
    {key: 'witnesses', rows: witnessRows(witnesses, reading, columns)},
    {key: 'reach', rows: reachRows(view, reading, columns)},
    ...actionParts(view, columns, ['refused', 'warned']),
    {key: 'wrong', rows: wrongRows(witnesses, past, columns)},
    ...storyParts(view, reading, columns, appearance),
    ...(past.missing.length === 0
      ? []
      : [
          {
            key: 'missing',
            rows: headed(
              'NOT READ',
              past.missing.flatMap(({what, problem}) => sentence(`${what}: ${problem.message}`, columns)),
            ),
          },
        ]),
  ];
}

function answerRows({verdict}: Assessment, columns: number): readonly Row[] {
  const {writable, countdown, summary} = verdict;
  const tone = writable === null ? 'warning' : writable ? 'plain' : 'danger';
  const next =
    countdown === undefined || summary.includes(countdown.text) ? [] : [`Next, automatically: ${countdown.text}`];
  return [[painted(` ${answerOf(verdict)}`, 'bold', tone)], ...next.flatMap(line => sentence(line, columns))];
}

/** What to do about each; the first that has an action for `!` names it. `enter` on a finding of the first screen shows what speaks for it. */
function findingParts(view: TriageView, columns: number, others: 'title' | 'brief'): readonly Part[] {
  const {findings} = view.assessment;
  const keys = findingKeys(findings);
  const offer = remedyOffer(situationOf(view), view.kinds);
  const hint: readonly Row[] =
    offer.action === undefined
      ? []
      : [[{text: '    '}, painted('!', 'bold'), {text: ` ${offer.action.title}: shows the checks first`}]];
  return findings.map((finding, index) => ({
    key: `finding ${keys[index]}`,
    rows: [
      ...(index === 0 ? [blankRow] : []),
      ...oneFinding(finding, columns, index === 0 ? 'act' : others),
      ...(finding === offer.finding ? hint : []),
    ],
  }));
}

const judged = new WeakMap<Assessment, readonly PossibleAction[]>();

/** The checks of all these actions take longer than a key may: each judgement of the cluster is checked once. */
function actionsOf(view: TriageView): readonly PossibleAction[] {
  const known = judged.get(view.assessment) ?? possibleActions(situationOf(view));
  judged.set(view.assessment, known);
  return known;
}

const headings: Readonly<Record<PossibleAction['state'], string>> = {
  safe: 'SAFE NOW',
  refused: 'DO NOT DO THIS NOW',
  warned: 'POSSIBLE NOW, BUT READ THIS FIRST',
};

/** Commands with the same reasons stand together. */
function actionParts(view: TriageView, columns: number, states: readonly PossibleAction['state'][]): readonly Part[] {
  const actions = actionsOf(view);
  return states.flatMap(state => {
    const alike = Map.groupBy(
      actions.filter(action => action.state === state),
      ({reasons}) => reasons.join('\n'),
    );
    const rows = [...alike.values()].flatMap(group => [
      ...packed(
        group.map(({command}) => `:${command}`),
        '   ',
        columns - 4,
      ).map((text): Row => [{text: '   '}, painted(text, state === 'refused' ? 'danger' : 'plain')]),
      ...(group[0]?.reasons ?? []).flatMap(reason => paragraph(reason, columns - 1, '       ').map(dimmed)),
    ]);
    return rows.length === 0 ? [] : [{key: state, rows: headed(headings[state], rows)}];
  });
}

/** Below this width, words make room. */
const wide = 100;

/** Each node in the words of all who know it. What arrives later fills its place. */
function witnessRows(witnesses: readonly Witness[], reading: boolean, columns: number): readonly Row[] {
  const header = ['NODE', 'MONITOR', 'DOCKER', 'POSTGRESQL', 'PG_AUTOCTL'].map(text => ({text}));
  const rows = witnesses.map(({node, monitor, docker, postgres, keeper, disagreements}): readonly TextCell[] => {
    const told = keeper === '?' && reading ? '…' : keeper;
    const cells =
      columns < wide
        ? [node, monitor.replace('silent for', 'silent'), docker, postgres.replace('timeline', 'TLI'), told]
        : [node, monitor, docker, postgres, told];
    return cells.map(text => (disagreements.length > 0 ? {text, tone: 'danger'} : {text}));
  });
  return [blankRow, ...textTable([header, ...rows], columns)];
}

function reachRows({assessment, snapshot, past}: TriageView, reading: boolean, columns: number): readonly Row[] {
  const nodes = assessment.nodes.map(({name}) => name);
  if (nodes.length > mostReached) return [];
  const hasMonitor = snapshot.hosts.some(({monitor}) => monitor !== undefined);
  const names = hasMonitor ? [...nodes, monitorName] : nodes;
  return [blankRow, ...reachTable(names, past.reach, reading, columns)];
}

/** What is marked in the two tables, in sentences. */
function wrongRows(witnesses: readonly Witness[], {reach}: PastState, columns: number): readonly Row[] {
  const lines = [
    ...witnesses.flatMap(({disagreements}) => disagreements.map(line => `!! ${line}`)),
    ...reachLines(reach.filter(({layer}) => layer !== null)),
  ];
  return lines.length === 0
    ? []
    : headed(
        'WHAT DOES NOT FIT',
        lines.flatMap(line => sentence(line, columns, 'danger')),
      );
}

function storyParts(
  {past, snapshot, now}: TriageView,
  reading: boolean,
  columns: number,
  appearance: Appearance,
): readonly Part[] {
  const today = clusterClock(snapshot, now);
  const items = storyItems(past.story).filter(({at}) => at >= today - tellsMs);
  const isDated = items.some(({at}) => Number.isFinite(at) && appearance.day(at) !== appearance.day(today));
  const none = reading
    ? 'nothing yet: the logs are being read'
    : past.missing.length === 0
      ? 'nothing'
      : 'nothing is known';
  return [
    {key: 'story', rows: headed('WHAT HAS HAPPENED IN THE LAST HOUR', items.length === 0 ? [dimmed(` ${none}`)] : [])},
    ...items.map(item => ({key: item.key, rows: storyRows(item, {columns, isDated}, appearance)})),
  ];
}

function headed(heading: string, rows: readonly Row[]): readonly Row[] {
  return [blankRow, [painted(` ${heading}`, 'dim')], ...rows];
}

function sentence(text: string, columns: number, tone: 'danger' | 'plain' = 'plain'): readonly Row[] {
  return paragraph(text, columns - 1, ' ').map((line): Row => [painted(line, tone)]);
}

function dimmed(text: string): Row {
  return [painted(text, 'dim')];
}
