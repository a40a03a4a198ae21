import type {Action, Situation} from '../../actions/action.ts';
import {checkSentence, confirmingLosses, failsOnlyForLosses, withoutLosses} from '../../actions/checks/check.ts';
import {blockingCheck, openAction, refusedRun} from '../../actions/run/action-run.ts';
import {operatorName} from '../../audit/operator.ts';
import {plannedSettingChecks} from '../../bootstrap/apply/setting-checks.ts';
import {endLeftWork} from '../../bootstrap/changes/noted-work.ts';
import {
  type BootstrapProposal,
  changesNothing,
  closingSentences,
  readOnlyCheckId,
  shownPlan,
} from '../../bootstrap/changes/whole-bootstrap.ts';
import type {ChangeRequest} from '../../bootstrap/files/change-request.ts';
import {hostsOf} from '../../bootstrap/files/desired-cluster.ts';
import type {BootstrapPlan} from '../../bootstrap/plan/plan.ts';
import {planSentences} from '../../bootstrap/plan/plan-sentences.ts';
import {nothingToDo, refusedLine, wrongLines} from '../../bootstrap/plan/plan-text.ts';
import {withoutSecrets} from '../../bootstrap/plan/step.ts';
import {current} from '../../cluster/sample.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {jsonText} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import {fewNames} from '../../text/words.ts';
import {collect} from '../../watch/collect.ts';
import type {Collector} from '../../watch/collector.ts';
import {answerMs} from '../../watch/settled.ts';
import {currentSituation} from '../../watch/situation.ts';
import {type ActOptions, actionStatus, confirmAndFollow} from '../act/act.ts';
import {actionDocument} from '../act/action-document.ts';
import {outcomeLine, type ProgressEntry} from '../act/action-text.ts';
import {type ActRecord, followAction} from '../act/follow-action.ts';
import {waitForChecks, waitForLateHosts} from '../act/wait-for-checks.ts';
import {problemStatus, unreachableStatus, usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {confirmOnTerminal} from '../io/confirm-on-terminal.ts';
import {printingTools} from '../io/printing-tools.ts';
import {reportProblem} from '../io/report-problem.ts';
import {bootstrapContextFor} from './bootstrap-context.ts';
import {bootstrapLines} from './bootstrap-text.ts';
import {type ChangeEnvironment, proposeChange} from './propose-change.ts';
import {askToKeepPassword} from './restored-password.ts';

const {done, failed, refused} = actionStatus;

type ChangeSession = {collector: Collector; situation(): Situation; record: ActRecord; io: CommandIo};

/** A change as a command: checks the hosts, shows the plan, asks, and carries it out. */
export async function changeCommand(
  configuration: ClusterConfiguration,
  request: ChangeRequest,
  options: ActOptions & ChangeEnvironment,
  {stderr, ...others}: CommandIo,
  record: ActRecord,
): Promise<number> {
  const io: CommandIo = {...others, stderr: plain(stderr)};
  const {yes, dryRun, json, readOnly, force} = options;
  const tools = printingTools(io);
  const read = await bootstrapContextFor(configuration, request, tools.note, io);
  if (!read.ok) return reportProblem(read.problem, read.status, io);
  const {cluster} = read.value;
  let {choices} = read.value;
  if (choices.verb === 'restore' && !(choices.keepPassword || yes || dryRun || json)) {
    const keepPassword = await askToKeepPassword(cluster.settings);
    if (keepPassword === undefined) return refused;
    choices = {...choices, keepPassword};
  }
  async function confirmMore(more: Pick<BootstrapPlan, 'steps'>): Promise<boolean> {
    io.stderr(`The nodes are up. More changes are needed:\n  ${planSentences(more).join('\n  ')}\n`);
    return yes || (await confirmOnTerminal(cluster.name)) === 'yes';
  }
  const collector = collect(configuration, {now: Date.now, random: Math.random, ask: io.ask, readOnly});
  const situation = currentSituation(configuration, collector, operatorName(record.operator));
  const session = {collector, situation, record, io};
  try {
    io.stderr(`Connecting to ${fewNames(hostsOf(cluster))}\n`);
    await collector.settled(answerMs);
    await waitForLateHosts(collector, io);
    if (request.verb !== 'teardown' && request.verb !== 'recover')
      io.stderr('Checking Docker, ports, disks, memory, clocks and the network between the hosts\n');
    const preparing = {...tools, cluster: configuration, collector, situation, ask: io.ask, warn: tools.note};
    const confirmation = {forced: force, wasRead: !yes, confirmMore};
    const proposed = await proposeChange({...read.value, choices}, preparing, options, confirmation);
    if (!proposed.ok)
      return reportProblem(proposed.problem, io.signal.aborted ? refused : problemStatus(proposed.problem), io);
    const {action, bootstrap} = proposed.value;
    if (bootstrap !== undefined) return await confirmAndRun(action, bootstrap, options, session);
    const idle = request.verb === 'teardown' ? endIdleTeardown(action, options, session) : undefined;
    const status = idle ?? (await confirmAndFollow(action, options, session, io, record));
    // Without a terminal to confirm on, a change counts as refused.
    return status === usageStatus ? refused : status;
  } finally {
    await collector.close();
  }
}

/** Every line may contain text from the hosts or the monitor. */
function plain(write: (text: string) => void): (text: string) => void {
  return text => write(text.split('\n').map(safeLine).join('\n'));
}

/** The exit status of a teardown that finds nothing to delete; undefined for any other. */
function endIdleTeardown(action: Action, {json, dryRun}: ActOptions, {situation, io}: ChangeSession) {
  const opened = openAction(action, situation());
  const {hosts, cluster} = situation().snapshot;
  if (hosts.every(({link}) => current(link) === undefined)) {
    io.stderr(`${opened.plan.later?.join('\n')}\n`);
    return unreachableStatus;
  }
  if (opened.plan.steps.length > 0) return undefined;
  if (json && dryRun) io.stdout(`${jsonText(actionDocument(opened), 2)}\n`);
  io.stderr(
    `${[...(opened.plan.later ?? []), `Nothing to do: nothing else is left of ${cluster.name}.`].join('\n')}\n`,
  );
  return action.verify(situation(), situation(), []).state === 'done' ? done : failed;
}

async function confirmAndRun(
  action: Action,
  proposed: BootstrapProposal,
  options: ActOptions,
  session: ChangeSession,
): Promise<number> {
  const {collector, situation, record, io} = session;
  const {found, coming} = proposed;
  const {dryRun, force} = options;
  // A dry run prints the plan to standard output, so that it can be piped.
  const print = dryRun && !options.json ? plain(io.stdout) : io.stderr;
  const isIdle = changesNothing(proposed);
  const parts = [proposed.forgetting ?? [], proposed.changes].flat();
  // The checks of the hosts are not read again, so no wait makes them pass.
  const passes = (at: Situation) =>
    blockingCheck(
      withoutLosses([...plannedSettingChecks(found, at), ...parts.flatMap(part => openAction(part, at).checks)]),
      false,
    ) === undefined;
  const now = await waitForChecks(passes, session, io);
  const opened = openAction(action, now, force);
  const refuse = (reason: string) => {
    if (!dryRun) record.record(refusedRun(opened, `${reason}; nothing was changed`));
    return refused;
  };

  printPlan(proposed, options, now, io, print);
  const refusals = (force ? withoutLosses(opened.checks) : opened.checks).filter(
    ({id, result}) => result === 'fail' && !(dryRun && id === readOnlyCheckId),
  );
  const [first] = refusals;
  if (first !== undefined) print(`\n${[...wrongLines(refusals), refusedLine(refusals)].join('\n')}\n`);
  if (failsOnlyForLosses(refusals)) print(`${confirmingLosses}\n`);
  if (found.surveys.every(survey => survey.unreachable !== undefined)) return unreachableStatus;
  if (first !== undefined) return refuse(checkSentence(first));
  if (isIdle && coming.length === 0) {
    if (!dryRun && !now.snapshot.cluster.readOnly) await endLeftWork(proposed.work, found);
    print(`${nothingToDo(found.plan)}\n`);
    return done;
  }
  if (isIdle)
    print(`Nothing to create. ${coming.join(' and ')} ${coming.length === 1 ? 'is' : 'are'} not ready yet.\n`);
  if (dryRun) return done;
  const answer = options.yes || isIdle ? 'yes' : await confirmOnTerminal(found.cluster.name);
  if (answer === 'nobody') {
    io.stderr('pgaf: cannot ask for confirmation without a terminal: use --yes. Nothing was changed.\n');
    return refused;
  }
  if (answer === 'no') {
    io.stderr('Not confirmed. Nothing was changed.\n');
    return refuse('it was not confirmed');
  }
  // With --json, each progress message after the plan is one JSON document on its own line.
  const onProgress = ({seconds, text, transfer: progress}: ProgressEntry) => {
    if (options.json) io.stdout(`${jsonText({seconds, text: text.trim(), ...(progress && {progress})})}\n`);
  };
  if (io.signal.aborted) return refuse('it was interrupted');
  const run = await followAction(opened, '', situation, collector, record, {...io, onProgress});
  const {kind = 'unknown', message = ''} = run.outcome ?? {};
  const seconds = Math.round(((run.endedAt ?? 0) - (run.startedAt ?? 0)) / 100) / 10;
  onProgress({seconds, text: `${kind}: ${message}`});
  io.stderr(`${outcomeLine(run).join('\n')}\n`);
  if (
    kind === 'done' &&
    proposed.forgetting === undefined &&
    found.plan.steps.some(step => step.kind === 'application' || step.kind === 'container')
  )
    io.stderr('Next, get the setting for your application: pgaf connect\n');
  return actionStatus[kind];
}

function printPlan(
  proposed: BootstrapProposal,
  options: ActOptions & ChangeEnvironment,
  now: Situation,
  io: CommandIo,
  print: (text: string) => void,
): void {
  const {cluster, plan, storing} = proposed.found;
  const checks = [...proposed.found.checks, ...plannedSettingChecks(proposed.found, now)];
  const forgetting = proposed.forgetting && openAction(proposed.forgetting, now);
  const changes = proposed.changes.map(change => openAction(change, now));
  if (options.json) {
    const document = {checks, plan: {...plan, steps: plan.steps.map(withoutSecrets)}};
    const forgotten = forgetting === undefined ? {} : {forgetting: actionDocument(forgetting)};
    io.stdout(`${jsonText({...document, ...forgotten, changes: changes.map(actionDocument)}, 2)}\n`);
  } else if (storing?.kind !== 'stale') {
    // The plan of a stale file would revert newer changes.
    const closing = closingSentences(proposed, !options.skipsFirstBackup);
    const summary = {cluster, checks, plan: shownPlan(proposed), forgetting, changes, closing};
    print(`${bootstrapLines(summary, now, options.details === true, io.columns).join('\n')}\n`);
  }
}
