import type {Action, ActionKind, ActionOutcome, Request, Situation} from '../../actions/action.ts';
import {type ActionRun, confirmationOf, openAction, refusalReason, refusedRun} from '../../actions/run/action-run.ts';
import {wouldBegin} from '../../actions/run/wait-for-checks.ts';
import {dependsOnSetup} from '../../actions/setup/setup-guards.ts';
import {withTarget} from '../../actions/target.ts';
import {operatorName} from '../../audit/operator.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {untilAborted} from '../../scheduling/timer.ts';
import {jsonText} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import {collect} from '../../watch/collect.ts';
import type {Collector} from '../../watch/collector.ts';
import {answerMs} from '../../watch/settled.ts';
import {currentSituation} from '../../watch/situation.ts';
import {unreachableStatus, usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {confirmOnTerminal} from '../io/confirm-on-terminal.ts';
import {printingTools} from '../io/printing-tools.ts';
import {problemLines} from '../io/problem-lines.ts';
import {asTypedInShell} from '../io/shell-words.ts';
import {actionDocument} from './action-document.ts';
import {outcomeLine, shownPlanLines} from './action-text.ts';
import {type ActRecord, followAction} from './follow-action.ts';
import {waitForChecks, waitForLateHosts} from './wait-for-checks.ts';

export type ActOptions = {
  dryRun: boolean;
  details?: boolean;
  yes: boolean;
  force: boolean;
  json: boolean;
  readOnly: boolean;
  /** The action took long to prepare, so enter alone does not cancel it. */
  isPrepared?: boolean;
};

/**
 * The action that the user has typed, or a function that chooses one once the cluster has been read. `end` cleans up after it. With `onlyLooks` it
 * chooses none, so one reading of the cluster is enough.
 */
type ActRequest =
  | {kind: ActionKind; request: Request}
  | {
      choose(situation: () => Situation, collector: Collector): Promise<ActionChoice>;
      end?(): Promise<void>;
      onlyLooks?: boolean;
    };

/** An action, or what to say and how to end where there is none. */
export type ActionChoice = {action: Action} | {lines: readonly string[]; status: number};

/** Exit statuses of an action; 64, 69 and 78 are sysexits. */
export const actionStatus: Readonly<Record<ActionOutcome['kind'], number>> = {
  done: 0,
  failed: 1,
  unknown: 3,
  refused: 4,
};

/**
 * An action as a command: reads the cluster, shows checks and plan, asks on the terminal, runs it and follows it on the monitor. Text
 * goes to standard error; `json` prints one document on standard output. The exit status is 0 when it is done and verified.
 */
export async function act(
  cluster: ClusterConfiguration,
  asked: ActRequest,
  options: ActOptions,
  io: CommandIo,
  recording: ActRecord,
): Promise<number> {
  const questions = countQuestions(io.ask);
  const {readOnly} = options;
  const once = 'choose' in asked && asked.onlyLooks === true;
  const collector = collect(cluster, {now: Date.now, random: Math.random, ask: questions.ask, readOnly, once});
  const situation = currentSituation(cluster, collector, operatorName(recording.operator));
  const say = sayingTo(io);
  try {
    // The time that the user takes to answer SSH prompts does not count toward the timeout.
    do {
      questions.forget();
      await untilAborted(once ? collector.settled(answerMs) : collector.identified(answerMs), io.signal);
    } while (questions.wereAsked() && !io.signal.aborted);
    if (!collector.snapshot().hosts.some(host => current(host.link) !== undefined)) {
      say(nothingReachable(situation()));
      return unreachableStatus;
    }
    if (!once) await waitForLateHosts(collector, io);
    const chosen = 'choose' in asked ? await asked.choose(situation, collector) : typedAction(asked, situation());
    if (!('action' in chosen)) {
      say(chosen.lines);
      return chosen.status;
    }
    const {action} = chosen;
    if (action.kind.readsSessions === true) {
      collector.sessions?.want('nodes');
      await collector.sessions?.read();
    }
    // On a busy host, the first reading of a server's files may be late or may have failed.
    if (dependsOnSetup(openAction(action, situation()).checks.filter(({result}) => result === 'fail')))
      await untilAborted(Promise.resolve(collector.readSetup?.()), io.signal);
    return await confirmAndFollow(action, options, {collector, situation}, io, recording).finally(action.release);
  } finally {
    if ('choose' in asked) await asked.end?.();
    await collector.close();
  }
}

/** The request for an action that has to look at the hosts first, as a prepared command of the console does. */
export function preparedBy(
  prepare: (preparing: PreparationContext) => Promise<Outcome<Action>>,
  cluster: ClusterConfiguration,
  io: CommandIo,
): ActRequest {
  return {
    async choose(situation, collector) {
      await untilAborted(collector.settled(answerMs), io.signal);
      const tools = printingTools(io);
      const action = await prepare({...tools, cluster, collector, situation, ask: io.ask, warn: tools.note});
      return action.ok ? {action: action.value} : {lines: problemLines(action.problem), status: actionStatus.refused};
    },
  };
}

/** Shows the checks and the plan of an action, asks, runs it, and returns the exit status. */
export async function confirmAndFollow(
  action: Action,
  options: ActOptions,
  {collector, situation}: {collector: Collector; situation(): Situation},
  io: CommandIo,
  {operator, record, share}: ActRecord,
): Promise<number> {
  const say = sayingTo(io);
  const end = (run: ActionRun, isPossible = true) => {
    say(outcomeLine(run, isPossible));
    if (options.json) io.stdout(`${jsonText(actionDocument(run), 2)}\n`);
    return actionStatus[run.outcome?.kind ?? 'unknown'];
  };
  const first = await waitForChecks(wouldBegin(action, options.force), {collector, situation}, io);
  const identity = action.identity(first);
  const opened = openAction(action, first, options.force);
  say(shownPlanLines(opened, first, options.details === true || options.dryRun || options.json));
  const available = action.available(first);
  const refusal = available.available ? refusalReason(opened) : `${action.title} is not possible: ${available.reason}`;
  if (options.dryRun) {
    const planned: ActionRun = refusal === undefined ? opened : refusedRun(opened, refusal);
    if (options.json) io.stdout(`${jsonText(actionDocument(planned), 2)}\n`);
    say([refusal === undefined ? 'it would run; --dry-run changes nothing' : `it would be refused: ${refusal}`]);
    return refusal === undefined ? 0 : actionStatus.refused;
  }
  const refuse = (reason: string) => {
    const run = refusedRun(opened, `${reason}; nothing was changed`);
    record(run);
    return end(run, available.available);
  };
  if (refusal !== undefined) return refuse(refusal);
  if (action.tier !== 'read' && !options.yes) {
    const answer = await confirmOnTerminal(
      confirmationOf(opened, first.snapshot.cluster),
      undefined,
      options.isPrepared,
    );
    if (answer === 'nobody') {
      say([
        'pgaf: there is no terminal to confirm on; nothing was changed',
        '  to run it without confirmation, add --yes',
      ]);
      return usageStatus;
    }
    if (answer === 'no') return refuse('it was not confirmed');
  }
  if (io.signal.aborted) return refuse('it was interrupted');
  return end(await followAction(opened, identity, situation, collector, {operator, record, share}, io));
}

function sayingTo(io: CommandIo): (lines: readonly string[]) => void {
  return lines => io.stderr(lines.map(line => `${asTypedInShell(safeLine(line))}\n`).join(''));
}

function typedAction({kind, request}: {kind: ActionKind; request: Request}, situation: Situation): ActionChoice {
  const target = withTarget(situation, kind, request);
  return target.ok ? {action: kind.of(target.value)} : {lines: problemLines(target.problem), status: usageStatus};
}

/** Wraps `ask`, and records whether anything was asked since `forget`. */
function countQuestions(ask: CommandIo['ask']): {ask: CommandIo['ask']; forget(): void; wereAsked(): boolean} {
  let open = 0;
  let asked = false;
  const counted = async <T>(answer: Promise<T>): Promise<T> => {
    open += 1;
    asked = true;
    try {
      return await answer;
    } finally {
      open -= 1;
    }
  };
  return {
    ask: {
      passphrase: (...words) => counted(ask.passphrase(...words)),
      password: (...words) => counted(ask.password(...words)),
      keyboardInteractive: (...words) => counted(ask.keyboardInteractive(...words)),
      trustHostKey: (...words) => counted(ask.trustHostKey(...words)),
    },
    forget() {
      asked = open > 0;
    },
    wereAsked: () => asked,
  };
}

function nothingReachable({snapshot}: Situation): readonly string[] {
  const reasons = snapshot.hosts.map(host => `  ${host.name}: ${problemOf(host.link)?.message ?? 'no answer yet'}`);
  return ['pgaf: no host can be reached; nothing was changed', ...reasons];
}
