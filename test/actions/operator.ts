import type {ActionKind, Request, Situation} from '../../source/actions/action.ts';
import {checkWithFix} from '../../source/actions/checks/check.ts';
import {monitorOf} from '../../source/actions/checks/cluster-facts.ts';
import type {ActionAdapters} from '../../source/actions/run/action-adapters.ts';
import {type ActionRun, openAction} from '../../source/actions/run/action-run.ts';
import {executeAction} from '../../source/actions/run/execute-step.ts';
import {runAction} from '../../source/actions/run/run-action.ts';
import type {ClusterConfiguration} from '../../source/config/configuration.ts';
import {good} from '../../source/outcome/outcome.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {collect} from '../../source/watch/collect.ts';
import {currentSituation} from '../../source/watch/situation.ts';

/** A console without its screens: it reads the same data, and runs actions over the same SSH connections. */
export type TestOperator = {
  situation(): Situation;
  /** Opens and confirms an action, and resolves when it has ended. After a timeout, it returns the run in its current state. */
  act(kind: ActionKind, request: Request, options?: {force?: boolean; leaveAfterMs?: number}): Promise<ActionRun>;
  /** Resolves when the condition is true; fails after the deadline. */
  sees(what: string, isSo: (situation: Situation) => boolean, deadlineMs?: number): Promise<void>;
  /** Resolves when the files of the servers have been read again. */
  readSetup(): Promise<unknown>;
  close(): Promise<void>;
};

/** How often a condition is checked again without a new reading, because readings age. */
const lookMs = 250;

/**
 * Connects, and resolves when every source has been read once. `readMs` is the interval of extra readings during a wait: the pollers' interval of one
 * second is too long for a sped-up cluster.
 */
export async function openOperator(
  configuration: ClusterConfiguration,
  {readMs}: {readMs?: number} = {},
): Promise<TestOperator> {
  const collector = collect(configuration, {now: Date.now, random: Math.random, ask: askNobody, readOnly: false});
  const situation = currentSituation(configuration, collector);
  const subscribe = (listener: () => void) => {
    const timer = setInterval(listener, lookMs);
    const reading = readMs === undefined ? undefined : setInterval(collector.refresh, readMs);
    const unsubscribe = collector.subscribe(listener);
    return () => {
      clearInterval(timer);
      clearInterval(reading);
      unsubscribe();
    };
  };
  const readSetup = async () => collector.readSetup?.();
  const adapters: ActionAdapters = {
    execute: (step, onLine, proof) => executeAction(collector, step, onLine, proof),
    lock: () => collector.lock('the tests'),
    record: () => good(undefined),
    situation,
    refresh: collector.refresh,
    readSetup,
    subscribe,
    now: Date.now,
    onChange: () => undefined,
  };
  const sees: TestOperator['sees'] = (what, isSo, deadlineMs = 120_000) =>
    new Promise((resolve, reject) => {
      const end = Date.now() + deadlineMs;
      const look = () => {
        const seen = situation();
        if (isSo(seen)) resolve();
        else if (seen.now > end) reject(new Error(`not seen within ${deadlineMs} ms: ${what}; ${statesOf(seen)}`));
        else return;
        unsubscribe();
      };
      const unsubscribe = subscribe(look);
    });
  await collector.settled(120_000);
  return {
    situation,
    sees,
    readSetup,
    async act(kind, request, {force = false, leaveAfterMs = 100_000} = {}) {
      // On a busy machine, the last reading may be older than an action accepts.
      await sees('a new reading of the monitor', isCurrent);
      if (kind.readsSessions === true) {
        collector.sessions?.want('nodes');
        await collector.sessions?.read();
      }
      const action = kind.of(request);
      const available = action.available(situation());
      if (!available.available) throw new Error(`${action.title} is not possible: ${available.reason}`);
      const leave = AbortSignal.timeout(leaveAfterMs);
      return runAction(openAction(action, situation(), force), action.identity(situation()), adapters, {leave});
    },
    close: () => collector.close(),
  };
}

/** Whether the monitor was read a moment ago, or cannot be read. */
function isCurrent({snapshot, now}: Situation): boolean {
  const sample = snapshot.monitor;
  return sample === undefined || 'error' in sample || now - sample.at < 3000;
}

/** Whether a primary and two standbys are healthy and in their assigned states. */
export function isHealthy(situation: Situation): boolean {
  const nodes = monitorOf(situation)?.nodes ?? [];
  return (
    nodes.length === 3 &&
    nodes.every(node => node.reportedState === node.assignedState && node.health === 'good') &&
    nodes.filter(node => node.reportedState === 'secondary').length === 2
  );
}

/** The node states according to the monitor, for a failure message. */
export function statesOf({snapshot}: Situation): string {
  const sample = snapshot.monitor;
  if (sample === undefined || 'error' in sample) return `the monitor does not answer: ${sample?.error.message}`;
  return sample.value.nodes
    .map(node => `${node.name} ${node.reportedState}/${node.assignedState} health ${node.health}`)
    .join(', ');
}

/** The outcome of a run and the output of its steps, for a failure message. */
export function outcomeOf({outcome, checks, steps}: ActionRun): {kind: string; said: string} {
  const failed = checks.filter(check => check.result === 'fail').map(checkWithFix);
  const printed = steps.flatMap(step => [`${step.argv.join(' ')} (${step.state} ${step.exitCode})`, ...step.output]);
  return {kind: outcome?.kind ?? 'none', said: [outcome?.message ?? '', ...failed, ...printed].join('\n')};
}
