import type {Situation} from '../../actions/action.ts';
import {checkSentence, confirmingLosses, failsOnlyForLosses, withoutLosses} from '../../actions/checks/check.ts';
import {blockingCheck, openAction, refusedRun} from '../../actions/run/action-run.ts';
import {inspectHosts} from '../../bootstrap/apply/inspect-hosts.ts';
import {plannedSettingChecks} from '../../bootstrap/apply/setting-checks.ts';
import {endLeftWork, resuming} from '../../bootstrap/changes/noted-work.ts';
import type {LateStepApproval} from '../../bootstrap/changes/plan-action.ts';
import {switchoverSentence} from '../../bootstrap/changes/primary-off-monitor-host.ts';
import {
  type BootstrapProposal,
  changesNothing,
  movedNodes,
  proposeBootstrap,
  wholeBootstrap,
} from '../../bootstrap/changes/whole-bootstrap.ts';
import {hostsOf} from '../../bootstrap/files/desired-cluster.ts';
import {nothingToDo, refusedLine, shortPlanLines, wrongLines} from '../../bootstrap/plan/plan-text.ts';
import {withoutSecrets} from '../../bootstrap/plan/step.ts';
import {survivingMembers} from '../../bootstrap/recovery/surviving-members.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {noLock} from '../../monitor/hold-lock.ts';
import {bad, good} from '../../outcome/outcome.ts';
import {jsonText} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import {fewNames} from '../../text/words.ts';
import {collect} from '../../watch/collect.ts';
import type {Collector} from '../../watch/collector.ts';
import {answerMs} from '../../watch/settled.ts';
import {currentSituation} from '../../watch/situation.ts';
import {actionStatus, confirmAndFollow} from '../act/act.ts';
import {actionDocument} from '../act/action-document.ts';
import {outcomeLine, type ProgressEntry} from '../act/action-text.ts';
import {type ActRecord, followAction} from '../act/follow-action.ts';
import {waitForChecks, waitForLateHosts} from '../act/wait-for-checks.ts';
import {configurationStatus, unreachableStatus} from '../command-line/exit-status.ts';
import {isDemoFile, unsimulatedBootstrap, unsimulatedChange} from '../demo/demo-access.ts';
import type {CommandIo} from '../io/command-io.ts';
import {confirmOnTerminal} from '../io/confirm-on-terminal.ts';
import {reportProblem} from '../io/report-problem.ts';
import {adaptersOn, type BootstrapRequest, bootstrapContextFor, withConfiguredNode} from './bootstrap-context.ts';
import {bootstrapLines} from './bootstrap-text.ts';
import {offerNewerFile} from './newer-file.ts';
import {recoveryAction} from './recovery-request.ts';
import {askToKeepPassword} from './restored-password.ts';
import {teardownCommand} from './teardown.ts';

const {done, refused} = actionStatus;

export type BootstrapOptions = BootstrapRequest & {
  plan: boolean;
  /** Print every check, file and command instead of the short plan. */
  details?: boolean;
  yes: boolean;
  /** Confirm what a change of the primary loses, and continue even if the audit log cannot be written, or while another console acts. */
  force: boolean;
  readOnly: boolean;
  json: boolean;
  /** The configuration file that the user has named. */
  config?: string | undefined;
};

type BootstrapSession = {collector: Collector; situation(): Situation; record: ActRecord; io: CommandIo};

/**
 * `pgaf bootstrap` and the verbs of its changes: checks the hosts, shows the plan, asks, and carries it out. Exit statuses: 0 done or nothing to do, 1
 * failed on the way (the same command resumes), 4 refused (by a check, by another console, or not confirmed) with nothing changed.
 */
export async function bootstrap(
  configuration: ClusterConfiguration,
  typed: BootstrapOptions,
  {stderr, ...others}: CommandIo,
  record: ActRecord,
): Promise<number> {
  const io: CommandIo = {...others, stderr: plain(stderr)};
  const given = withConfiguredNode(typed, configuration);
  const unsimulated = isDemoFile(given.config ?? '')
    ? (unsimulatedChange(given, 'pgaf ') ?? unsimulatedBootstrap(configuration, given))
    : undefined;
  if (unsimulated !== undefined) return reportProblem(unsimulated, configurationStatus, io);
  const unconnected = await bootstrapContextFor(configuration, given, line => io.stderr(`${line}\n`), io);
  if (!unconnected.ok) return reportProblem(unconnected.problem, unconnected.status, io);
  const {cluster} = unconnected.value;
  const asksForPassword = given.restore !== undefined && !(given.keepPassword || given.yes || given.plan || given.json);
  const keepPassword = asksForPassword ? await askToKeepPassword(cluster.settings) : given.keepPassword === true;
  if (keepPassword === undefined) return refused;
  const options = {...given, keepPassword};
  const collector = collect(configuration, {
    now: Date.now,
    random: Math.random,
    ask: io.ask,
    readOnly: options.readOnly,
  });
  const whole = {...unconnected.value, adapters: adaptersOn(configuration, collector)};
  const situation = currentSituation(configuration, collector);
  try {
    io.stderr(`Connecting to ${fewNames(hostsOf(cluster))}\n`);
    await collector.settled(answerMs);
    if (options.teardown !== undefined)
      return await teardownCommand({cluster, configuration, collector, record}, options, io);
    await waitForLateHosts(collector, io);
    const recovery = await recoveryAction(whole, options, options.config, io.signal);
    if (recovery !== undefined)
      return await confirmAndFollow(recovery, {...options, dryRun: options.plan}, {collector, situation}, io, record);
    const work = resuming(survivingMembers(whole));
    io.stderr('Checking Docker, ports, disks, memory, clocks and the network between the hosts\n');
    const found = await inspectHosts(work, options);
    if (found.misfit !== undefined) return reportProblem(found.misfit, configurationStatus, io);
    await offerNewerFile(configuration, found, line => io.stderr(`${line}\n`));
    const proposed = proposeBootstrap(work, options, found, situation());
    return await confirmAndRun(proposed, options, {collector, situation, record, io});
  } finally {
    await collector.close();
  }
}

/** Every line may contain text from the hosts or the monitor. */
function plain(write: (text: string) => void): (text: string) => void {
  return text => write(text.split('\n').map(safeLine).join('\n'));
}

async function confirmAndRun(
  proposed: BootstrapProposal,
  options: BootstrapOptions,
  connected: BootstrapSession,
): Promise<number> {
  const {collector, situation, record, io} = connected;
  const {found, coming} = proposed;
  const {readOnly, yes, title} = options;
  const {name} = found.cluster;
  // With --plan, the plan goes to standard output, so that it can be piped.
  const print = options.plan && !options.json ? plain(io.stdout) : io.stderr;
  const isIdle = changesNothing(proposed);
  const agrees: LateStepApproval = async rest => {
    if (!isIdle) return good(undefined);
    io.stderr(`The nodes are up. More changes are needed:\n${shortPlanLines(rest).join('\n')}\n`);
    const isAgreed = !readOnly && (yes || (await confirmed(name, io)) === 'yes');
    return isAgreed ? good(undefined) : bad('cancelled', 'the additional changes were not confirmed');
  };
  const warn = (line: string) => io.stderr(`${line}\n`);
  const ask = isDemoFile(options.config ?? '') ? undefined : io.ask;
  const action = wholeBootstrap(proposed, {title, warn, ask, agrees, forced: options.force, wasRead: !yes && !isIdle});
  const parts = [proposed.forgetting ?? [], proposed.changes].flat();
  const passes = (at: Situation) =>
    blockingCheck(
      withoutLosses([...plannedSettingChecks(found, at), ...parts.flatMap(part => openAction(part, at).checks)]),
      false,
    ) === undefined;
  const now = await waitForChecks(passes, connected, io);
  const opened = openAction(action, now, options.force);
  const refuse = (reason: string) => {
    if (!options.plan) record.record(refusedRun(opened, `${reason}; nothing was changed`));
    return refused;
  };

  const checks = printPlan(proposed, options, now, io, print);
  const refusals = (options.force ? withoutLosses(checks) : checks).filter(check => check.result === 'fail');
  const [first] = refusals;
  if (first !== undefined) print(`\n${[...wrongLines(refusals), refusedLine(refusals)].join('\n')}\n`);
  if (failsOnlyForLosses(refusals)) print(`${confirmingLosses}\n`);
  if (found.surveys.every(survey => survey.unreachable !== undefined)) return unreachableStatus;
  if (first !== undefined) return refuse(`${'host' in first ? `${first.host}: ` : ''}${checkSentence(first)}`);
  if (isIdle && coming.length === 0) {
    if (!options.plan && !now.snapshot.cluster.readOnly) await endLeftWork(proposed.work, found);
    print(`${nothingToDo(found.plan)}\n`);
    return done;
  }
  if (isIdle)
    print(`Nothing to create. ${coming.join(' and ')} ${coming.length === 1 ? 'is' : 'are'} not ready yet.\n`);
  if (options.plan) return done;
  const moved = movedNodes(proposed);
  if (moved.length > 0) {
    io.stderr('Waiting does not help before the new address is registered: `pgaf apply --change-addresses`.\n');
    return refuse(`${moved.join(' and ')} has another address`);
  }
  if (readOnly && !isIdle) {
    io.stderr('pgaf: read-only: nothing was changed\n');
    return refuse('read-only');
  }
  if (!yes && !isIdle) {
    const answer = await confirmed(name, io);
    if (answer === 'nobody') return refused;
    if (answer === 'no') return refuse('it was not confirmed');
  }
  // A read-only bootstrap only waits for the nodes, so it needs no lock.
  const through = readOnly ? {...collector, lock: () => Promise.resolve(noLock)} : collector;
  // With --json, each progress message after the plan is one JSON document on its own line.
  const onProgress = ({seconds, text, transfer: progress}: ProgressEntry) => {
    if (options.json) io.stdout(`${jsonText({seconds, text: text.trim(), ...(progress && {progress})})}\n`);
  };
  if (io.signal.aborted) return refuse('it was interrupted');
  const run = await followAction(opened, '', situation, through, record, {...io, onProgress});
  const {kind = 'unknown', message = ''} = run.outcome ?? {};
  const seconds = Math.round(((run.endedAt ?? 0) - (run.startedAt ?? 0)) / 100) / 10;
  onProgress({seconds, text: `${kind}: ${message}`});
  io.stderr(`${outcomeLine(run).join('\n')}\n`);
  if (kind === 'done' && found.plan.steps.some(step => step.kind === 'application' || step.kind === 'container'))
    io.stderr('Next, get the setting for your application: pgaf connect\n');
  return actionStatus[kind];
}

/** Prints the plan, and returns the checks of the hosts and of the actions that run before and after it. */
function printPlan(
  proposed: BootstrapProposal,
  options: BootstrapOptions,
  now: Situation,
  io: CommandIo,
  print: (text: string) => void,
) {
  const {cluster, plan, storing} = proposed.found;
  const checks = [...proposed.found.checks, ...plannedSettingChecks(proposed.found, now)];
  // The plan of a stale file would revert newer changes, and so would the advice of its other checks.
  if (storing?.kind === 'stale' && !options.json) return storing.checks;
  const forgetting = proposed.forgetting && openAction(proposed.forgetting, now);
  const changes = proposed.changes.map(change => openAction(change, now));
  if (options.json) {
    const document = {checks, plan: {...plan, steps: plan.steps.map(withoutSecrets)}};
    const forgotten = forgetting === undefined ? {} : {forgetting: actionDocument(forgetting)};
    io.stdout(`${jsonText({...document, ...forgotten, changes: changes.map(actionDocument)}, 2)}\n`);
  } else {
    print(
      `${bootstrapLines({cluster, checks, plan, forgetting, changes}, now, options.details === true, io.columns).join('\n')}\n`,
    );
    if (proposed.successor !== undefined) print(`${switchoverSentence(proposed.successor)}\n`);
  }
  return [...checks, ...(forgetting?.checks ?? []), ...changes.flatMap(each => each.checks)];
}

async function confirmed(name: string, io: CommandIo): ReturnType<typeof confirmOnTerminal> {
  const answer = await confirmOnTerminal(name);
  if (answer === 'nobody')
    io.stderr('pgaf: cannot ask for confirmation without a terminal: use --yes. Nothing was changed.\n');
  if (answer === 'no') io.stderr('Not confirmed. Nothing was changed.\n');
  return answer;
}
