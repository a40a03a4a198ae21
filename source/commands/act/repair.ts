import type {Situation} from '../../actions/action.ts';
import {actionKinds} from '../../actions/registry.ts';
import type {Finding} from '../../cluster/assessment.ts';
import {awaitsObjectInspection} from '../../cluster/causes/named-object.ts';
import type {ActionFixStep} from '../../cluster/fixes/fix.ts';
import {current} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {needsDiagnosis} from '../../postgres/server-errors.ts';
import {withinMs} from '../../scheduling/timer.ts';
import {continuationOf, fixOffer} from '../../triage/fix-action.ts';
import {verifiedRepair} from '../../triage/verified-repair.ts';
import type {Collector} from '../../watch/collector.ts';
import {takeSingleSnapshot} from '../../watch/single-snapshot.ts';
import type {ChangeEnvironment} from '../bootstrap/propose-change.ts';
import {requestOfFixStep} from '../bootstrap/verb-request.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import {explain} from '../explain.ts';
import type {CommandIo} from '../io/command-io.ts';
import {reportProblem} from '../io/report-problem.ts';
import {type ActionChoice, type ActOptions, act, actionStatus} from './act.ts';
import type {ActRecord} from './follow-action.ts';

/** A slowdown shows only in the samples of some seconds, as in `pgaf triage`. */
const lookMs = 30_000;
/** How long to wait for the log of a server that is in trouble. pgaf reads it after 5 s, and the fix may depend on it. */
const logMs = 9000;
/** How long to wait for the files of an election's candidates. A stuck election keeps their hosts busy. */
const timelineMs = 45_000;

/** `pgaf repair [CODE]`: runs the action that the key `!` of the console would start. */
export async function repair(
  cluster: ClusterConfiguration,
  code: string | undefined,
  options: ActOptions & ChangeEnvironment,
  io: CommandIo,
  record: ActRecord,
): Promise<number> {
  const explained = explain(code === undefined ? [] : [code], undefined);
  if (!explained.ok) return reportProblem(explained.problem, usageStatus, io);
  let continuation: ActionFixStep | undefined;
  const choose = async (situation: () => Situation, collector: Collector) => {
    await Promise.all([
      takeSingleSnapshot(collector, lookMs, Date.now),
      waitFor(collector, hasLogs, logMs),
      waitFor(collector, hasTimelines, timelineMs),
    ]);
    // The log may have named an object just now.
    if (awaitsObjectInspection(collector.snapshot()))
      await withinMs(collector.lookAgain?.(0) ?? Promise.resolve(), logMs);
    const chosen = chooseRepair(situation(), code, options.yes && !options.dryRun);
    continuation = chosen.continuation;
    return chosen;
  };
  const status = await act(cluster, {choose}, options, io, record);
  if (continuation === undefined) return status;
  const request = requestOfFixStep(continuation);
  if (!request.ok) return reportProblem(request.problem, usageStatus, io);
  return (await import('../bootstrap/change-command.ts')).changeCommand(cluster, request.value, options, io, record);
}

/** `continuation` is a command that has its own checks, plan and confirmation. */
type ChosenRepair = ActionChoice & {continuation?: ActionFixStep};

/** Chooses the fix of the findings with this code. Without a code, it takes only the worst findings: to repair a lesser one would look like success. */
export function chooseRepair(situation: Situation, code: string | undefined, asksNobody: boolean): ChosenRepair {
  const {findings, verdict} = situation.assessment;
  const meant = findings.filter(each =>
    code === undefined ? each.severity !== 'info' : each.code.toLowerCase() === code.toLowerCase(),
  );
  const [first] = meant;
  if (first === undefined) {
    const isSeen = code !== undefined || verdict.level === 'healthy';
    const why = code === undefined ? verdict.summary : `there is no finding ${code}`;
    return {lines: [`pgaf has nothing to repair: ${why}`], status: isSeen ? 0 : actionStatus.refused};
  }
  const offer = fixOffer(
    situation,
    actionKinds,
    meant.filter(({severity}) => severity === first.severity),
  );
  const continuation = continuationOf(offer);
  if (offer.finding !== undefined && continuation !== undefined)
    return {lines: findingLines(offer.finding), status: 0, continuation};
  if (offer.action === undefined) return refusal(first, offer.reason);
  const needsDecision = offer.action.preflight(situation).some(({id}) => id === 'decision');
  return needsDecision && asksNobody && code === undefined
    ? refusal(first, `this needs your decision. If the condition holds, type: pgaf repair ${first.code}`)
    : {action: offer.move.kind === 'command' ? offer.action : verifiedRepair(offer.action, offer.finding)};
}

function findingLines({code, title, remedy}: Finding): readonly string[] {
  return [`${code}  ${title}`, `  do: ${remedy}`];
}

function refusal(finding: Finding, why: string): ActionChoice {
  return {lines: [...findingLines(finding), `nothing was changed: ${why}`], status: actionStatus.refused};
}

async function waitFor(
  collector: Collector,
  holds: (snapshot: Snapshot) => boolean,
  deadlineMs: number,
): Promise<void> {
  const {promise, resolve} = Promise.withResolvers<void>();
  const look = () => (holds(collector.snapshot()) ? resolve() : undefined);
  const leave = collector.subscribe(look);
  look();
  await withinMs(promise, deadlineMs).finally(leave);
}

function hasLogs({hosts}: Snapshot): boolean {
  return hosts.every(
    ({postgres, serverErrors}) => postgres === undefined || !needsDiagnosis(postgres) || serverErrors !== undefined,
  );
}

/** Only the files of the nodes show which one may end a stuck election. */
function hasTimelines({monitor, hosts}: Snapshot): boolean {
  if (!current(monitor)?.nodes.some(({assignedState}) => assignedState === 'fast_forward')) return true;
  return hosts.every(
    ({node, link, nodeSetup}) => node === undefined || current(link) === undefined || nodeSetup !== undefined,
  );
}
