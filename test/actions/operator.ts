import type {ActionKind, Request, Situation} from '../../source/actions/action.ts';
import {checkWithRemedy} from '../../source/actions/checks/check.ts';
import {monitorOf} from '../../source/actions/checks/cluster-facts.ts';
import {type ActionRun, openAction} from '../../source/actions/run/action-run.ts';
import {type ActionAdapters, runAction} from '../../source/actions/run/run-action.ts';
import {good} from '../../source/cluster/problem.ts';
import type {ClusterConfiguration} from '../../source/config/configuration.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {collect} from '../../source/watch/collect.ts';
import {executeAction} from '../../source/watch/execute-step.ts';
import {currentSituation} from '../../source/watch/situation.ts';

/** Someone at a console of a cluster, without its screens: sees what it sees, and acts through the same SSH. */
export type Operator = {
  situation(): Situation;
  /** Opens an action, confirms it and resolves when it has ended; after so long it is left as it is then. */
  act(kind: ActionKind, request: Request, options?: {force?: boolean; leaveAfterMs?: number}): Promise<ActionRun>;
  /** Resolves when the console sees it; fails after the deadline. */
  sees(what: string, isSo: (situation: Situation) => boolean, deadlineMs?: number): Promise<void>;
  /** Resolves when the files of the servers have been read again. */
  readSetup(): Promise<unknown>;
  close(): Promise<void>;
};

/** The time at which what is only older is looked at again. */
const lookMs = 250;

/**
 * Connects and resolves when every source has been read once. `readMs`: while something is waited for, the operator asks for new readings so
 * often. The watchers' own second is long where a cluster's time is quick.
 */
export async function openOperator(
  configuration: ClusterConfiguration,
  {readMs}: {readMs?: number} = {},
): Promise<Operator> {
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
    readSetup,
    subscribe,
    now: Date.now,
    onChange: () => undefined,
  };
  const sees: Operator['sees'] = (what, isSo, deadlineMs = 30_000) =>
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
  await collector.settled(10_000);
  return {
    situation,
    sees,
    readSetup,
    async act(kind, request, {force = false, leaveAfterMs = 100_000} = {}) {
      // A busy machine may have read nothing for longer than an action accepts.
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

/** Three nodes are where the monitor wants them, and healthy: a primary and two standbys. */
export function isHealthy(situation: Situation): boolean {
  const nodes = monitorOf(situation)?.nodes ?? [];
  return (
    nodes.length === 3 &&
    nodes.every(node => node.reportedState === node.assignedState && node.health === 'good') &&
    nodes.filter(node => node.reportedState === 'secondary').length === 2
  );
}

/** The nodes as the monitor has them, for a message. */
export function statesOf({snapshot}: Situation): string {
  const sample = snapshot.monitor;
  if (sample === undefined || 'error' in sample) return `the monitor does not answer: ${sample?.error.message}`;
  return sample.value.nodes
    .map(node => `${node.name} ${node.reportedState}/${node.assignedState} health ${node.health}`)
    .join(', ');
}

/** How a run ended, with what its steps printed: for a message when it is not as wanted. */
export function outcomeOf({outcome, checks, steps}: ActionRun): {kind: string; said: string} {
  const failed = checks.filter(check => check.result === 'fail').map(checkWithRemedy);
  const printed = steps.flatMap(step => [`${step.argv.join(' ')} (${step.state} ${step.exitCode})`, ...step.output]);
  return {kind: outcome?.kind ?? 'none', said: [outcome?.message ?? '', ...failed, ...printed].join('\n')};
}
