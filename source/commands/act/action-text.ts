import {isDeepStrictEqual} from 'node:util';
import type {ActionOutcome, Check, Situation, Transfer} from '../../actions/action.ts';
import {checkSentence, confirmingLosses, failsOnlyForLosses} from '../../actions/checks/check.ts';
import {
  type ActionRun,
  formatWithoutWrites,
  joinedSteps,
  type StepRun,
  withCommands,
} from '../../actions/run/action-run.ts';
import {waitOpenings} from '../../actions/run/early-end.ts';
import {isHarmless} from '../../actions/run/harmless-output.ts';
import {commandsLine, passedLine} from '../../actions/run/summary-lines.ts';
import {statesOf} from '../../cluster/replication-state.ts';
import {shownCommand} from '../../ssh/quote.ts';
import {exactDuration} from '../../text/duration.ts';

const resultLabels = {pass: 'ok  ', warn: 'warn', fail: 'FAIL'};
/** The longest command that is printed without `--details`. With its indentation it fits in 80 columns. */
const commandColumns = 72;

/** The plan and the checks of an action as text: what will happen, what is in doubt, and a line each for the passed checks and the commands. */
export function planLines(run: ActionRun, situation: Situation): readonly string[] {
  const [passed, commands] = [passedLine(run.checks), commandsLine(run.plan.steps, commandColumns)];
  return [
    ...effectLines(run, situation),
    ...doubtLines(run),
    ...(passed === undefined ? [] : [`  ok    ${passed}`]),
    ...(commands === undefined ? [] : [`  run   ${commands}`]),
  ];
}

/** The same with every command and every check. Failed checks come last, next to the question. */
export function detailedPlanLines(run: ActionRun, situation: Situation): readonly string[] {
  return [
    ...effectLines(run, situation),
    ...run.plan.steps.flatMap(step => [
      ...(step.title === undefined ? [] : [`  # ${step.title}`]),
      ...withCommands([step]).map(({host, argv}) => `  on ${host}: ${shownCommand(argv)}`),
    ]),
    ...checkLines(run.checks, 'pass'),
    ...doubtLines(run),
  ];
}

/** The plan of one action, as `--details` asks for it. */
export function shownPlanLines(run: ActionRun, situation: Situation, hasDetails: boolean): readonly string[] {
  return hasDetails
    ? detailedPlanLines(run, situation)
    : [...planLines(run, situation), '  --details shows every check and command'];
}

function effectLines(
  {action, plan: {change, meaning, later = []}}: ActionRun,
  {snapshot}: Situation,
): readonly string[] {
  const {name, formation, environment} = snapshot.cluster;
  return [
    `${action.title} in ${name}/${formation}${environment === undefined ? '' : `, ${environment}`}`,
    ...(change === undefined ? [] : [`  ${change.what}: ${change.from} -> ${change.to}`]),
    ...[...meaning, ...later].map(line => `  ${line}`),
  ];
}

function doubtLines({checks, forced}: ActionRun): readonly string[] {
  const passable = forced && checks.some(check => check.result === 'fail');
  return [
    ...checkLines(checks, 'warn'),
    ...checkLines(checks, 'fail'),
    ...(passable ? ['  --force overrides failed checks where that is allowed; this is recorded in the audit log'] : []),
  ];
}

function checkLines(checks: readonly Check[], result: Check['result']): readonly string[] {
  return checks
    .filter(check => check.result === result)
    .flatMap(check => [
      `  ${resultLabels[result]}  ${checkSentence(check)}`,
      ...(check.remedy?.split('\n') ?? []).map(line => `        ${line}`),
    ]);
}

/** If an action waits for longer than this, a progress line says what it waits for. */
const patienceMs = 3000;

/** One line of progress. `transfer` is the copy that it is about. */
export type ProgressEntry = {seconds: number; text: string; transfer?: Transfer | undefined};

export function progressLine({seconds, text}: ProgressEntry): string {
  return `${`${seconds.toFixed(1)} s`.padStart(8)}  ${text}`;
}

/**
 * Returns a function that describes what changed between two states of a run: states of nodes, steps, the output of commands, and what a long wait
 * is for. Called with the same state twice, it describes only the wait.
 */
export function progressEntries(now: () => number): (before: ActionRun, after: ActionRun) => readonly ProgressEntry[] {
  let waiting: {for: string; since: number; isPrinted: boolean} | undefined;
  const [noteEntries, workEntries] = [followNotes(now), followNotes(now)];
  const isNews = fewWaits(now);
  return (previous, after) => {
    if (after.startedAt === undefined || after.phase !== 'running') return [];
    const seconds = Math.max(0, Math.round((now() - after.startedAt) / 100) / 10);
    const before: ActionRun = previous.action === after.action ? previous : {...after, phase: 'confirm', steps: []};
    const {isStepwise = false} = after.plan;
    const moved = before.phase === 'running' && !isStepwise ? after.transitions.slice(before.transitions.length) : [];
    if (after.waitingFor !== waiting?.for) {
      waiting = after.waitingFor === undefined ? undefined : {for: after.waitingFor, since: now(), isPrinted: false};
    }
    const isInStep = isStepwise && after.steps.some(({state}) => state === 'running' || state === 'watching');
    if (waiting !== undefined && isInStep) waiting.since = now();
    const late = waiting !== undefined && !waiting.isPrinted && !isInStep && now() - waiting.since >= patienceMs;
    if (waiting !== undefined && late) waiting.isPrinted = true;
    const unknown = after.outcome?.kind === 'unknown' && before.outcome === undefined ? [after.outcome.message] : [];
    const earlier = joinedSteps(before.steps);
    const ofSteps = joinedSteps(after.steps).flatMap((step, index) =>
      isStepwise ? titleLines(earlier[index], step) : stepLines(earlier[index], step, after),
    );
    const texts = [
      ...ofSteps,
      ...moved.map(move => `${move.node}  ${statesOf(move)}`),
      ...unknown,
      ...(late ? [`${isStepwise ? '  ' : ''}${waitOpenings.state} ${waiting?.for ?? ''}`] : []),
    ];
    const notes = after.steps.flatMap((step, index) =>
      step.state === 'running' || step.state === 'watching' ? noteEntries(before.steps[index]?.note, step.note) : [],
    );
    const work = workEntries(before.nodeWork, after.nodeWork);
    return [...texts.map(text => ({text})), ...notes, ...work].filter(isNews).map(entry => ({...entry, seconds}));
  };
}

/** A long wait gets a line this often, however often its reason changes. */
const waitLineMs = 15_000;

function fewWaits(now: () => number): (entry: {text: string}) => boolean {
  let printedAt = Number.NEGATIVE_INFINITY;
  return ({text}) => {
    const isWait = Object.values(waitOpenings).some(opening => text.startsWith(`  ${opening} `));
    if (isWait && now() - printedAt < waitLineMs) return false;
    if (isWait) printedAt = now();
    return true;
  };
}

/** The lines of a step in a long plan: its title when it begins, and its output only if it fails. */
function titleLines(before: StepRun | undefined, step: StepRun): readonly string[] {
  if (before?.state === step.state) return [];
  if (step.state === 'failed') return step.output.slice(-15).map(line => `  | ${line}`);
  return step.state === 'running' ? [`${step.argv.length === 0 && step.host !== '' ? '  ' : ''}${step.title}`] : [];
}

/** Prints each new note of a step. A copy gets a line every 5 s at first, and later every 30 s. */
function followNotes(
  now: () => number,
): (before: StepRun['note'], note: StepRun['note']) => readonly Omit<ProgressEntry, 'seconds'>[] {
  let copy: {what: string; since: number; printedAt: number} | undefined;
  return (before, note) => {
    if (note === undefined) return [];
    const isNew = note.text !== before?.text;
    const {text, transfer} = note;
    if (transfer === undefined) return isNew ? [{text: `  ${text}`}] : [];
    if (copy?.what !== transfer.what) copy = {what: transfer.what, since: now(), printedAt: now() - 4000};
    const isDue = now() - copy.printedAt >= (now() - copy.since < 60_000 ? 5000 : 30_000);
    if (transfer.bytes === transfer.totalBytes ? !isNew : !isDue) return [];
    copy.printedAt = now();
    return [{text: `  ${text}`, transfer}];
  };
}

function stepLines(before: StepRun | undefined, step: StepRun, run: ActionRun): readonly string[] {
  const known = before?.output ?? [];
  // When the output buffer of a step is full, each new line pushes out the oldest one.
  const fresh = isDeepStrictEqual(step.output, known)
    ? []
    : step.output.slice(step.output.length > known.length ? known.length : -1);
  const words = before?.state === step.state ? undefined : formatState(step, run);
  return [
    ...fresh.filter(line => !saysNothing(line) && !isHarmless(line) && !isStateTable(line)).map(line => `| ${line}`),
    ...(words === undefined ? [] : [words]),
  ];
}

/** psql prints `t` for a function that has succeeded. */
function saysNothing(line: string): boolean {
  return ['', 't'].includes(line.trim());
}

/** Recognizes the table of state changes that pg_autoctl prints on exit when it has no terminal. pgaf has already printed these states. */
function isStateTable(line: string): boolean {
  return /^\s*(\d\d:\d\d:\d\d|Time) \||^-+\+-|INFO {2}Following table displays/.test(line);
}

/** Commands would bury the progress, so titles stand for them while all goes well. `--details` prints them with the plan. */
function formatState(step: StepRun, {action, steps}: ActionRun): string | undefined {
  const command = `${step.host}: ${shownCommand(step.argv)}`;
  const isOnly = steps.filter(({prepares}) => prepares !== true).length === 1;
  const title = step.title ?? (isOnly ? action.title : shownCommand(step.argv, commandColumns));
  switch (step.state) {
    case 'running':
      return `${step.host}: ${title}`;
    case 'skipped':
      return `already done: ${step.title ?? command}`;
    case 'failed':
      return `failed${step.exitCode ? ` with exit status ${step.exitCode}` : ''}: ${step.title ?? command}`;
    case 'unknown':
      return `outcome not known: ${step.title ?? command}`;
    case 'succeeded':
      return isOnly || step.prepares === true ? undefined : `done: ${title}`;
    default:
      return undefined;
  }
}

/** Describes how an action ended, and what the user can do about a refusal. `isPossible` is false when even --force does not help. */
export function outcomeLine(run: ActionRun, isPossible = true): readonly string[] {
  const {outcome, checks, forced, startedAt, endedAt, withoutWritesSeconds, lacksWrites} = run;
  if (outcome === undefined) return [];
  const words: Record<ActionOutcome['kind'], string> = {
    done: 'done',
    failed: 'failed',
    refused: 'refused',
    unknown: 'outcome not known',
  };
  const took =
    startedAt === undefined || endedAt === undefined || outcome.kind === 'refused'
      ? ''
      : ` after ${exactDuration((endedAt - startedAt) / 1000)}`;
  const writes =
    withoutWritesSeconds === null || outcome.kind === 'refused'
      ? ''
      : `, no writes for ${formatWithoutWrites(run)}${lacksWrites ? ' so far' : ''}`;
  const failed = checks.filter(check => check.result === 'fail');
  const passable =
    isPossible &&
    outcome.kind === 'refused' &&
    !forced &&
    failed.length > 0 &&
    failed.every(check => check.absolute !== true);
  const override = failsOnlyForLosses(checks)
    ? confirmingLosses
    : '--force overrides this check; that is recorded in the audit log';
  return [
    ...`${words[outcome.kind]}${took}${writes}: ${outcome.message}`.split('\n'),
    ...(passable ? [`  ${override}`] : []),
  ];
}
