import type {Action, Situation, Step} from '../../../source/actions/action.ts';
import {available} from '../../../source/actions/checks/availability.ts';
import {situationOf} from '../../../source/actions/context.ts';
import type {ActionAdapters} from '../../../source/actions/run/action-adapters.ts';
import {type ActionRun, openAction, refusalReason} from '../../../source/actions/run/action-run.ts';
import {byExitStatus} from '../../../source/actions/run/by-exit-status.ts';
import {runAction} from '../../../source/actions/run/run-action.ts';
import {bootstrapAction} from '../../../source/bootstrap/changes/bootstrap-action.ts';
import {bootstrapKind, stepwisePlan} from '../../../source/bootstrap/changes/plan-action.ts';
import {assess} from '../../../source/cluster/assess.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';

export function situationAt(now = at, seen: Snapshot = snapshot()): Situation {
  return situationOf({snapshot: seen, assessment: assess(seen, at), now});
}

/** Why a command refuses an action even with --force. */
export function forcedRefusal(action: Action, seen: Snapshot): string | undefined {
  return refusalReason(openAction(action, situationAt(at, seen), true));
}

/** A long plan with these steps, which is done when they are. */
export function stepwise(steps: readonly Step[], more: Partial<Action> = {}): Action {
  const action = bootstrapAction(bootstrapKind, {
    available: () => available,
    preflight: () => [],
    plan: situation => stepwisePlan(situation, 'orders', steps),
    verify: (_before, _now, results) => byExitStatus(results),
    identity: () => '',
  });
  return {...action, ...more};
}

/** Runs an action in time that the test moves. A command succeeds, unless it is `false`. */
export function steered(action: Action, first: Snapshot = snapshot(), more: Partial<ActionAdapters> = {}) {
  let [now, seen] = [at, first];
  const listeners = new Set<() => void>();
  const [shown, recorded, executed, locks]: [ActionRun[], ActionRun[], Step[], string[]] = [[], [], [], []];
  const [stop, leave] = [new AbortController(), new AbortController()];
  const situation = () => situationAt(now, seen);
  const adapters: ActionAdapters = {
    async execute(step, onLine) {
      executed.push(step);
      if (step.argv[0] === 'false') onLine('no space left on device');
      return good({exitCode: step.argv[0] === 'false' ? 1 : 0});
    },
    async lock() {
      locks.push('taken');
      return {kind: 'unknown', release: () => void locks.push('released')};
    },
    record: run => good(void recorded.push(run)),
    situation,
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    now: () => now,
    onChange: run => shown.push(run),
    ...more,
  };
  const ended = runAction(openAction(action, situation()), '', adapters, {stop: stop.signal, leave: leave.signal});
  return {
    ended,
    shown,
    recorded,
    executed,
    locks,
    leave: () => leave.abort(),
    note: () => shown.at(-1)?.steps.findLast(({note}) => note !== undefined)?.note?.text,
    /** Lets what is ready run, moves the time, and shows the next snapshot. */
    async after(seconds: number, next = seen) {
      await new Promise(resolve => setImmediate(resolve));
      [now, seen] = [now + seconds * 1000, next];
      for (const listener of [...listeners]) listener();
      await new Promise(resolve => setImmediate(resolve));
    },
  };
}
