import type {Situation} from '../../actions/action.ts';
import type {ActionRun} from '../../actions/run/action-run.ts';
import {executeAction} from '../../actions/run/execute-step.ts';
import {runAction} from '../../actions/run/run-action.ts';
import type {AuditReplicator} from '../../audit/cluster-audit.ts';
import {type Operator, operatorName} from '../../audit/operator.ts';
import {syncDisks} from '../../docker/data/sync-disks.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {Collector} from '../../watch/collector.ts';
import type {CommandIo} from '../io/command-io.ts';
import {asTypedInShell} from '../io/shell-words.ts';
import {type ProgressEntry, progressEntries, progressLine} from './action-text.ts';

/** Who runs an action, and the function that records the run in the audit log. */
export type ActRecord = {
  operator: Operator;
  record(run: ActionRun): Outcome<void>;
  share?: AuditReplicator | undefined;
};

const tickMs = 1000;

/** The warning that another console took the lock while this one had lost its connection to the monitor. */
function alsoActs(by: string): string {
  return `warning: another console is acting on this formation too: ${by}`;
}

/** Runs a confirmed action from a command line: prints what happens, and stops watching when it is interrupted or overdue. */
export async function followAction(
  opened: ActionRun,
  identity: string,
  situation: () => Situation,
  collector: Collector,
  {operator, record, share}: ActRecord,
  io: Pick<CommandIo, 'stderr' | 'signal'> & {onProgress?(entry: ProgressEntry): void},
): Promise<ActionRun> {
  const say = (lines: readonly string[]) =>
    io.stderr(lines.map(line => `${asTypedInShell(safeLine(line))}\n`).join(''));
  const leave = new AbortController();
  const stop = new AbortController();
  const giveUp = () => {
    stop.abort();
    leave.abort();
  };
  const interrupt = () => {
    if (last.plan.isStepwise !== true)
      say(['interrupted: the step that has started will continue; `pgaf status` shows the result']);
    giveUp();
  };
  io.signal.addEventListener('abort', interrupt, {once: true});
  const entriesOf = progressEntries(Date.now);
  let last = opened;
  const change = (run: ActionRun) => {
    const entries = entriesOf(last, run);
    say(entries.map(progressLine));
    for (const entry of entries) io.onProgress?.(entry);
    last = run;
  };
  const tick = setInterval(() => {
    change(last);
    // A script must not wait forever: stop watching when the action is overdue and its outcome is still unknown.
    const overdue = last.startedAt !== undefined && Date.now() - last.startedAt > last.plan.budgetSeconds * 1000;
    if (overdue && last.outcome?.kind === 'unknown' && last.nodeWork === undefined) giveUp();
  }, tickMs);
  try {
    return await runAction(
      opened,
      identity,
      {
        execute: (step, onLine, proof) => executeAction(collector, step, onLine, proof),
        sync: host => syncDisks(collector.host(host)),
        lock: () =>
          collector.lock(operatorName(operator), opened.action.lockName ?? opened.action.title, by =>
            say([alsoActs(by)]),
          ),
        record(run) {
          const written = record(run);
          // The end is copied below. The VMs get the beginning at once, because this machine may not live to the end.
          if (run.phase !== 'ended') void share?.(collector.host, 'newest');
          return written;
        },
        situation,
        refresh: collector.refresh,
        readSetup: async () => collector.readSetup?.(),
        subscribe: listener => watchWithClock(collector, listener),
        now: Date.now,
        onChange: change,
      },
      {leave: leave.signal, stop: stop.signal},
    );
  } finally {
    clearInterval(tick);
    io.signal.removeEventListener('abort', interrupt);
    await share?.(collector.host);
  }
}

/** Calls the listener at every new snapshot, and once a second because ages and countdowns change. */
export function watchWithClock(collector: Collector, listener: () => void): () => void {
  const unsubscribe = collector.subscribe(listener);
  const clock = setInterval(listener, tickMs);
  return () => {
    unsubscribe();
    clearInterval(clock);
  };
}
