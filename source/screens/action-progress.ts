import type {ActionOutcome, ActionRun, StepRun, Transition} from '../actions/run/action-run.ts';
import {isHarmless} from '../actions/run/harmless-output.ts';
import type {Assessment} from '../cluster/assessment.ts';
import {clusterClock} from '../cluster/cluster-clock.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {ProbeState} from '../console/state/probe-state.ts';
import type {Tone} from '../terminal/style.ts';
import {truncate} from '../terminal/width.ts';
import {safeLine} from '../text/safe-line.ts';
import {shellLine} from './command-line.ts';
import {durationText, stopwatchText} from './measures.ts';
import {probeRows} from './probe-words.ts';
import {blankRow, cell, painted, paragraph, type Row, rowWidth, spread} from './row.ts';

const outcomeWords: Readonly<Record<ActionOutcome['kind'], {word: string; tones: readonly Tone[]}>> = {
  done: {word: '✔ done', tones: ['bold']},
  failed: {word: '✖ failed', tones: ['bold', 'danger']},
  refused: {word: '✖ refused', tones: ['bold', 'danger']},
  unknown: {word: '! outcome not known yet', tones: ['bold', 'warning']},
};

export type ProgressView = {
  action: ActionRun;
  snapshot: Snapshot;
  assessment: Assessment;
  now: number;
  probe?: ProbeState | undefined;
};

/** A run under way or ended: its stopwatch, what it waits for, each node's states over time, the command, and as much of its newest output as fits. */
export function progressRows(
  {action, snapshot, assessment, now, probe}: ProgressView,
  columns: number,
  height: number,
): readonly Row[] {
  const paths = pathRows(action, columns, Math.max(3, height - 9));
  const commands = action.steps.flatMap(step => stepRows(step, columns));
  const countdown = assessment.verdict.countdown?.text;
  const fixed = [
    titleRow(action, clusterClock(snapshot, now), columns),
    ...situationRows(action, countdown, snapshot.time?.pace ?? 1, columns),
    ...(probe === undefined || action.phase !== 'running' ? [] : probeRows(probe, now, columns)),
  ];
  const gaps = height >= fixed.length + paths.length + commands.length + 5 ? [blankRow] : [];
  const above = [...fixed, ...gaps, ...paths, ...gaps, ...commands];
  // Errors that pg_autoctl always prints would look like the cause of a problem.
  const output = action.steps
    .flatMap(step => step.output.filter(line => line.trim() !== '' && !isHarmless(line)))
    .slice(-Math.max(0, height - above.length));
  return [...above, ...(height > above.length ? output : []).map(line => outputRow(line, columns))].slice(0, height);
}

function titleRow(run: ActionRun, now: number, columns: number): Row {
  const elapsed = stopwatchText((run.endedAt ?? now) - (run.startedAt ?? now));
  const state: Row =
    run.outcome === undefined
      ? [painted('running', 'bold', 'warning'), {text: ` ${elapsed}`}]
      : [
          painted(outcomeWords[run.outcome.kind].word, ...outcomeWords[run.outcome.kind].tones),
          {text: ` ${run.outcome.kind === 'refused' ? '' : `after ${elapsed}`}`},
        ];
  const {usualSeconds, budgetSeconds} = run.plan;
  const budget =
    run.phase === 'running'
      ? [painted(`usually ${durationText(usualSeconds)}, expected within ${durationText(budgetSeconds)} `, 'dim')]
      : [];
  const title: Row = [{text: ' '}, painted(run.action.title, 'bold'), {text: '  '}, ...state];
  return rowWidth(title) + rowWidth(budget) + 2 <= columns ? spread(title, budget, columns) : title;
}

function situationRows(run: ActionRun, countdown: string | undefined, pace: number, columns: number): readonly Row[] {
  const waiting = run.waitingFor === undefined ? undefined : `waiting for ${run.waitingFor}`;
  // The countdown of the monitor explains the wait.
  const now =
    countdown === undefined || run.phase === 'ended' ? waiting : [waiting, countdown].filter(Boolean).join('; ');
  const words = run.outcome?.message ?? now;
  const writes = writesRow(run, pace);
  const tones: readonly Tone[] =
    run.outcome === undefined || run.outcome.kind === 'done' ? [] : outcomeWords[run.outcome.kind].tones;
  return [
    ...(words === undefined
      ? []
      : paragraph(words, columns - 1, ' ', tones.length > 0 ? 6 : 3).map((text): Row => [painted(text, ...tones)])),
    ...(run.outcome?.kind === 'refused' ? [] : [writes]),
  ];
}

/** Writes may be back while the action continues, and it may end without them. */
function writesRow({withoutWritesSeconds: lost, lacksWrites, phase}: ActionRun, pace: number): Row {
  const ended = phase === 'ended';
  if (lost === null) return [painted(` writes ${ended ? 'were' : 'are'} possible all the time`, 'dim')];
  const time = `${lost.toFixed(1)} s`;
  const words = lacksWrites
    ? painted(` no writes for ${time} ${ended ? 'when this ended' : 'so far'}`, 'danger')
    : {text: ` since this began, writes were blocked for ${time}`};
  // Each node is asked once a second, so the length of the gap is known to the second.
  return [words, painted(`, give or take ${Math.max(1, Math.round(pace))} s`, 'dim')];
}

function stepRows(step: StepRun, columns: number): readonly Row[] {
  const word = {
    waiting: 'not started',
    running: 'running',
    watching: 'watching',
    skipped: 'already done',
    succeeded: `exit status ${step.exitCode ?? 0}`,
    failed: `exit status ${step.exitCode ?? '?'}`,
    unknown: 'outcome not known',
  }[step.state];
  const tones: readonly Tone[] = step.state === 'failed' || step.state === 'unknown' ? ['warning'] : ['dim'];
  const lines = paragraph(`${step.host}: ${shellLine(step.argv)}`, columns - word.length - 4, ' ');
  return lines.map(
    (text, index): Row =>
      index === 0 ? spread([{text}], [painted(`${word} `, ...tones)], columns) : [{text: `  ${text}`}],
  );
}

/** One row a node: the states it went through, and the one it is on its way to. Nodes that move come first when not all fit. */
function pathRows(run: ActionRun, columns: number, height: number): readonly Row[] {
  const names = [...new Set(run.transitions.map(transition => transition.node))];
  const nameWidth = Math.min(20, Math.max(8, ...names.map(name => name.length)));
  const paths = names.map(name => ({name, transitions: run.transitions.filter(each => each.node === name)}));
  const moved = paths.filter(({transitions}) => transitions.length > 1);
  const shown =
    paths.length <= height ? paths : [...moved, ...paths.filter(path => !moved.includes(path))].slice(0, height - 1);
  const rest = paths.length - shown.length;
  return [
    ...shown.map(
      ({name, transitions}): Row => [
        {text: ` ${cell(name, nameWidth)}  `},
        ...pathSpans(transitions, columns - nameWidth - 3, run.startedAt),
      ],
    ),
    ...(rest > 0 ? [[painted(`   ${rest} more nodes`, 'dim')]] : []),
  ];
}

/** With the seconds since the start beside each state when there is room, else without, else the newest states. */
function pathSpans(transitions: readonly Transition[], columns: number, startedAt: number | undefined): Row {
  const timed = reportedStates(
    transitions,
    transition => ` ${(Math.max(0, transition.at - (startedAt ?? transition.at)) / 1000).toFixed(1)} s`,
  );
  const plain = reportedStates(transitions, () => '');
  const last = transitions.at(-1);
  const goal: Row =
    last === undefined || last.assignedState === last.reportedState
      ? []
      : [{text: ' → '}, painted(`${last.assignedState} …`, 'warning')];
  const room = columns - rowWidth(goal);
  for (const states of [timed, plain, ...plain.map((_, index) => ['…', ...plain.slice(index + 1)])]) {
    const text = states.join(' → ');
    if (text.length <= room) return [{text}, ...goal];
  }
  return goal.slice(1);
}

function reportedStates(
  transitions: readonly Transition[],
  time: (transition: Transition) => string,
): readonly string[] {
  return transitions
    .filter((transition, index) => transition.reportedState !== transitions[index - 1]?.reportedState)
    .map((transition, index) => `${transition.reportedState}${index === 0 ? '' : time(transition)}`);
}

function outputRow(line: string, columns: number): Row {
  const text = truncate(safeLine(line), columns - 3);
  return [painted(' │ ', 'dim'), {text}];
}
