import type {ActionRun} from '../actions/run/action-run.ts';
import type {Assessment, Finding, Level, NodeAssessment, Verdict} from '../cluster/assessment.ts';
import {clusterClock} from '../cluster/cluster-clock.ts';
import {environmentWord} from '../cluster/environment.ts';
import {moveText} from '../cluster/remedies/remedy.ts';
import {latest} from '../cluster/sample.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import {returnWords, writesWords} from '../cluster/writes/words.ts';
import type {BootstrapState} from '../console/bootstrap/bootstrap-state.ts';
import type {ProbeState} from '../console/state/probe-state.ts';
import type {Span} from '../terminal/span.ts';
import type {Tone} from '../terminal/style.ts';
import {displayWidth} from '../terminal/width.ts';
import {safeLine} from '../text/safe-line.ts';
import type {Appearance} from './appearance.ts';
import {connectionSpan} from './connection-age.ts';
import {counted, stopwatchText} from './measures.ts';
import {probeSpan} from './probe-words.ts';
import {cell, cutRow, painted, paragraph, type Row, rowWidth, spread} from './row.ts';
import {shortName} from './short-name.ts';

/** What the header reads of the console's state. */
type HeaderView = {
  snapshot: Snapshot;
  assessment: Assessment;
  now: number;
  action: ActionRun | undefined;
  bootstrap?: BootstrapState | undefined;
  probe?: ProbeState | undefined;
};

/** How a level looks beside its word. */
export const levelTones: Readonly<Record<Level, Tone>> = {
  healthy: 'ok',
  degraded: 'warning',
  changing: 'warning',
  blocked: 'danger',
  down: 'danger',
  unknown: 'warning',
};

/**
 * The rows that answer first, each in its place in every window: whose cluster and the level with the facts behind it, then what is happening,
 * in two rows. `isAiry`: both are there even if one is enough, so that nothing below moves when more words come.
 */
export function headerRows(view: HeaderView, columns: number, appearance: Appearance, isAiry = false): readonly Row[] {
  const {verdict} = view.assessment;
  const clock: Row = [{text: appearance.timeOfDay(clusterClock(view.snapshot, view.now))}, {text: ' '}];
  const identity = identityRow(view.snapshot, verdict, columns);
  const title = view.action?.action.title.toLowerCase() ?? '';
  // The level is worth more than the name of an action, which its own screen shows too.
  const ends = [`${title} running`, 'action running', 'running'].map(
    (words): Row => [...stateSpans(view, words), {text: ' '}, ...clock],
  );
  const room = columns - rowWidth(identity) - 1;
  const age: Row = [connectionSpan(view.snapshot, view.now), {text: ' '}];
  const end = [...ends, stateSpans(view, 'running')].find(each => rowWidth(each) <= room) ?? cutRow(age, room);
  const facts = fittingFacts(factsOf(view, view.snapshot), columns - rowWidth(identity) - rowWidth(end) - 1);
  const first = spread([...identity, ...facts], end, columns);
  const words = alarmRows(view.assessment, columns) ?? summaryRows(verdict, columns);
  return [first, ...words, ...(isAiry && words.length < 2 ? [[]] : [])];
}

function summaryRows(verdict: Verdict, columns: number): readonly Row[] {
  const tones = verdict.level === 'healthy' ? [] : [toneOf(verdict)];
  return paragraph(verdict.summary, columns - 1, ' ', 2).map((text): Row => [painted(text, ...tones)]);
}

type Alarm = {text: string; remedy: string};

/** Nothing is worse than two nodes that accept writes. */
function alarmOf({findings, verdict}: Assessment): Alarm | undefined {
  const split = findings.find(({code}) => code === 'R29');
  const stray = findings.find(({code, severity}) => code === 'not-fenced' && severity === 'critical');
  if (split !== undefined)
    return {text: split.title.replace('two nodes accept writes', 'TWO NODES ACCEPT WRITES'), remedy: stopWords(split)};
  if (stray === undefined || verdict.writable !== true || verdict.primary === null) return undefined;
  return {text: `TWO NODES ACCEPT WRITES: ${stray.node} and ${verdict.primary}`, remedy: stopWords(stray)};
}

/** The commands alone have room beside the clock; the rest of what to do is among the findings. */
function stopWords({remedy, moves = []}: Finding): string {
  const commands = moves.filter(({kind}) => kind === 'command').map(moveText);
  return commands.length === 0 ? remedy : `Stop the one that is not the primary, ${commands.join('; ')}`;
}

/** Takes the place of the summary, on every screen, from edge to edge. */
function alarmRows(assessment: Assessment, columns: number): readonly Row[] | undefined {
  const alarm = alarmOf(assessment);
  if (alarm === undefined) return undefined;
  return [
    [painted(cell(` !! ${alarm.text}`, columns), 'bold', 'danger', 'inverse')],
    ...paragraph(alarm.remedy, columns - 1, ' ', 2).map((text): Row => [painted(text, 'bold', 'danger')]),
  ];
}

/** One line for a window that has no room for a screen: the level, then what is known. */
export function tinyRows(view: HeaderView, columns: number, rows: number): readonly Row[] {
  const {verdict} = view.assessment;
  const alarm = alarmOf(view.assessment);
  if (alarm !== undefined) {
    const lines = paragraph(`${alarm.text}. ${alarm.remedy}`, columns, '', rows);
    return lines.map((text): Row => [painted(text, 'bold', 'danger', 'inverse')]);
  }
  const [first = '', ...more] = paragraph(`${levelWord(verdict)} ${verdict.summary}`, columns, '', rows);
  const word = levelWord(verdict).slice(0, first.length);
  return [
    [painted(word, 'bold', toneOf(verdict)), {text: first.slice(word.length)}],
    ...more.map((text): Row => [{text}]),
  ].slice(0, rows);
}

/** The size of the window decides how much of a long name shows, so the level stays in its place when an action starts. */
function identityRow(snapshot: Snapshot, verdict: Verdict, columns: number): Row {
  const {environment, name, formation} = snapshot.cluster;
  const word = environmentWord(environment);
  const mark: Row = word === undefined ? [{text: ' '}] : [painted(` ${word} `, 'bold', 'inverse'), {text: ' '}];
  const writes: Row = columns < narrowestForWrites ? [] : [{text: ' '}, writesSpan(verdict)];
  const room = columns - rowWidth(mark) - '  '.length - widestLevel - rowWidth(writes) - 1;
  const width = Math.min(room, Math.max(narrowestName, room - usualEnd.length));
  return [
    ...mark,
    {text: shortName(`${name}/${formation}`, width)},
    {text: '  '},
    painted(levelWord(verdict), 'bold', toneOf(verdict)),
    {text: ' '.repeat(Math.max(0, widestLevel - levelWord(verdict).length))},
    ...writes,
  ];
}

/** Whether the application can write. No action and no other fact takes its place. */
function writesSpan(verdict: Verdict): Span {
  if (verdict.isCreated === false) return {text: ' '.repeat(widestWrites)};
  const text = writesWords(verdict).padEnd(widestWrites);
  if (verdict.writable === true) return {text};
  return painted(text, 'bold', verdict.writable === false ? 'danger' : 'warning');
}

/** `DEGRADED`: what stands behind the level stays where it is when that changes. */
const widestLevel = 8;
/** In a narrower window it would take the place of the age of the facts. */
const narrowestForWrites = 52;
const widestWrites = 'NO WRITES'.length;
/** A name leaves room for this at the end of the row, unless too little of the name would show. */
const usualEnd = 'running 9.9 s  live  00:00:00 ';
const narrowestName = 14;

/** Bare hosts are not an outage. */
function levelWord({level, isCreated}: Verdict): string {
  return isCreated === false ? 'NEW' : level.toUpperCase();
}

function toneOf({level, isCreated}: Verdict): Tone {
  return isCreated === false ? 'warning' : levelTones[level];
}

/** Something that is known behind the level, in a field as wide as it can become: the next one stays where it is. */
type Fact = {row: Row; width: number};

/** The most important one first: in a narrow window the last ones are left out. */
function factsOf({assessment}: HeaderView, snapshot: Snapshot): readonly Fact[] {
  const {verdict, nodes} = assessment;
  const {groups} = verdict;
  const known = counted(nodes.length, 'node');
  if (verdict.isCreated === false) return [fact([{text: `${known} in the configuration`}])];
  const names = nodes.map(node => displayWidth(safeLine(node.name)));
  const back = returnWords(verdict);
  return [
    fact(
      back === undefined ? primaryRow(verdict) : [painted(back, 'bold')],
      (groups === undefined ? 0 : 'group 99 '.length) + 'primary '.length + Math.max(2, ...names),
    ),
    fact(synchronousRow(assessment, snapshot), '2 sync standbys, 1 needed'.length),
    fact(toleranceRow(verdict), 'survives no loss'.length),
    ...(groups === undefined ? [] : [fact([{text: `${known} in ${groups.total} groups`}])]),
  ];
}

function fact(row: Row, width = rowWidth(row)): Fact {
  return {row, width};
}

function primaryRow({primary, level, groups}: Pick<Verdict, 'primary' | 'level' | 'groups'>): Row {
  if (groups?.unwell === 0) return [{text: counted(groups.total, 'group')}];
  if (groups !== undefined) return [{text: `group ${groups.worst} `}, ...primaryRow({primary, level})];
  if (primary !== null) return [{text: 'primary '}, painted(primary, 'bold')];
  return level === 'unknown' ? [{text: 'primary ?'}] : [painted('no primary', 'danger')];
}

function synchronousRow({nodes, verdict}: Assessment, snapshot: Snapshot): Row {
  const reading = latest(snapshot.monitor)?.value;
  // The names that the monitor computes are those of group 0; that there are some is the same for all.
  const names = reading?.synchronousStandbyNames;
  const group = verdict.groups?.worst;
  if (names === undefined) return [{text: '? sync standbys'}];
  if (names === '') return [painted('asynchronous', ...(nodes.length > 1 ? ['warning' as const] : []))];
  const needed = Number(/^\s*(?:ANY|FIRST)?\s*(\d+)\s*\(/i.exec(names)?.[1] ?? 1);
  const standbys = nodes.filter(node => node.name !== verdict.primary && (group === undefined || node.group === group));
  const known = standbys.some(node => node.syncState !== null);
  // PostgreSQL lists a standby whose machine is gone for another 30 s.
  const isGone = ({error, reportAgeSeconds}: NodeAssessment) => error !== null && (reportAgeSeconds ?? 0) > 5;
  const synchronous = standbys.filter(
    node => (node.syncState === 'sync' || node.syncState === 'quorum') && !isGone(node),
  ).length;
  const words = `${known ? synchronous : '?'} sync standby${known && synchronous === 1 ? '' : 's'}, ${needed} needed`;
  return [painted(words, ...(known && synchronous < needed ? ['danger' as const] : []))];
}

function toleranceRow({toleratesFailures: tolerates}: Verdict): Row {
  if (tolerates === null) return [{text: 'survives ?'}];
  if (tolerates <= 0) return [painted('survives no loss', 'warning')];
  return [{text: tolerates === 1 ? 'survives 1 loss' : `survives ${tolerates} losses`}];
}

/** What only the level is worth more than: an action that runs, read-only, and how old the facts are. */
function stateSpans({snapshot, action, bootstrap, probe, now}: HeaderView, actionWords: string): Row {
  const running = action?.phase === 'running' && action.startedAt !== undefined ? action.startedAt : undefined;
  return separated([
    ...(running === undefined
      ? []
      : [painted(`${actionWords} ${stopwatchText(clusterClock(snapshot, now) - running)}`, 'warning')]),
    ...(bootstrap?.phase === 'running'
      ? [painted(`bootstrap running ${stopwatchText(now - bootstrap.startedAt)}`, 'warning')]
      : []),
    // The screen of an action says it itself.
    ...(probe === undefined || running !== undefined ? [] : [probeSpan(probe, now)]),
    ...(snapshot.cluster.readOnly ? [painted('READ-ONLY', 'bold')] : []),
    connectionSpan(snapshot, now),
  ]);
}

function separated(spans: readonly Span[]): Row {
  return spans
    .flatMap(span => [span, {text: '  '}])
    .slice(0, -1)
    .concat({text: ' '});
}

/** As many facts as fit, from the first on, each after a gap and in a field of its own width. */
function fittingFacts(facts: readonly Fact[], room: number): Row {
  const row: Span[] = [];
  let used = 0;
  for (const {row: own, width} of facts) {
    if (used + gap + width > room) break;
    row.push({text: ' '.repeat(gap)}, ...own, {text: ' '.repeat(Math.max(0, width - rowWidth(own)))});
    used += gap + Math.max(width, rowWidth(own));
  }
  return row;
}

const gap = 2;
