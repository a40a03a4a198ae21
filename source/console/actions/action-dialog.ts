import type {Action, Situation} from '../../actions/action.ts';
import {locateServer, monitorOf, primaryOf} from '../../actions/checks/cluster-facts.ts';
import type {ActionAdapters} from '../../actions/run/action-adapters.ts';
import {type ActionRun, confirmationOf, openAction} from '../../actions/run/action-run.ts';
import {executeAction} from '../../actions/run/execute-step.ts';
import {runAction} from '../../actions/run/run-action.ts';
import {reasonToWait, waitUntilChecksPass} from '../../actions/run/wait-for-checks.ts';
import {dependsOnSetup} from '../../actions/setup/setup-guards.ts';
import {operatorName} from '../../audit/operator.ts';
import {syncDisks} from '../../docker/data/sync-disks.ts';
import type {KeyEvent} from '../../terminal/key-decoder.ts';
import {answerMs, unreadHosts} from '../../watch/settled.ts';
import type {ConsoleContext} from '../console-context.ts';
import {textOfChecks} from '../copy-text.ts';
import {keyOf, typeInto} from '../keys/typing.ts';
import {isSameScreen, type Screen} from '../screen.ts';
import {awaitSnapshot} from '../state/await-snapshot.ts';

declare module '../store.ts' {
  interface PartStates {
    /** The action that is being confirmed, runs, or has ended. */
    action?: ActionRun | undefined;
  }
}

/** How the user starts an action, confirms it and stops it. */
export type ActionDialog = {
  /** Opens the confirmation dialog of an action, or shows the running action instead. `forced` overrides failed checks. */
  start(action: Action, forced?: boolean): void;
  /** Takes a key as part of the confirmation. */
  type(event: KeyEvent, run: ActionRun): void;
  stopBeforeNextStep(): void;
  /** The user may need another action to repair a stuck one, and only one is watched at a time. */
  stopWatching(): void;
  setVisibilityCheck(isShownWhole: (run: ActionRun) => boolean): void;
  /** Shows a run that still goes on, or a long one that has ended while its screen was closed. Returns false if there is none. */
  showsUnseen(): boolean;
  /** Stops a long plan, and resolves when the audit log has recorded that. */
  close(): Promise<unknown>;
};

/** A dialog ignores keys for this long after it opens, because they were meant for the previous screen. */
const armMs = 250;
/** A destructive action cannot be confirmed until its dialog has been open for this long. */
const destructiveArmMs = 3000;

/** An action runs only if its effects and its doubts were in view, and the confirmation was typed, not pasted. */
export function actionDialog(context: ConsoleContext): ActionDialog {
  const {store, set, situation, now, collector, environment, notify} = context;
  const showRun = () => context.show({name: 'action'});
  let isShownWhole: (run: ActionRun) => boolean = () => false;
  let identity = '';
  /** Set when the dialog has ignored early keys. A following `n` may then be a letter of the name, not a "no". */
  let isHasty = false;
  let stop = new AbortController();
  let leave = new AbortController();
  let ending: Promise<unknown> = Promise.resolve();
  let unseen: ActionRun | undefined;
  /** The last action that the user chose, whose dialog may still wait for an answer. A silent host delays only the first dialog. */
  let awaited: Action | undefined;
  let hasWaited = false;

  const subscribe: ActionAdapters['subscribe'] = listener =>
    store.subscribe((state, before) =>
      state.snapshot === before.snapshot && state.now === before.now ? undefined : listener(),
    );

  function start(action: Action, forced = false): void {
    const running = store.getState().action;
    if (running?.phase === 'running') {
      showRun();
      return;
    }
    if (hasWaited || unreadHosts(collector.snapshot()).length === 0) void openWhenPlannable(action, forced);
    else void openWhenHostsAreRead(action, forced);
  }

  /** The table appears before every host has answered. A plan from that time would lack the ids, ports and owners of their containers. */
  async function openWhenHostsAreRead(action: Action, forced: boolean): Promise<void> {
    const from = context.screen();
    awaited = action;
    notify(`${action.title}: waiting for ${unreadHosts(collector.snapshot()).join(', ')} to answer`, 'info');
    await awaitSnapshot(context, snapshot => unreadHosts(snapshot).length === 0, answerMs);
    hasWaited = true;
    if (awaited !== action || !isStillOn(from)) return;
    set({notice: undefined}, false);
    start(action, forced);
  }

  /** An open dialog repeats its checks, but keeps its plan. */
  async function openWhenPlannable(action: Action, forced: boolean): Promise<void> {
    const isPlannable = (at: Situation) => {
      const reading = monitorOf(at);
      return action.available(at).available && (reading === undefined || primaryOf(reading) !== undefined);
    };
    awaited = action;
    if (reasonToWait(isPlannable, situation()) !== undefined) {
      const from = context.screen();
      const isLeft = () => awaited !== action || !isStillOn(from);
      const say = (what: string) => notify(`${action.title}: waiting for ${what}`, 'info');
      await waitUntilChecksPass(isPlannable, {situation, subscribe}, say, isLeft);
      if (isLeft()) return;
      set({notice: undefined}, false);
    }
    openIfAvailable(action, forced);
  }

  /** A dialog does not open late if the user has left the screen or is typing. */
  function isStillOn(screen: Screen): boolean {
    return isSameScreen(screen, context.screen()) && !context.isTyping();
  }

  function openIfAvailable(action: Action, forced: boolean): void {
    const available = action.available(situation());
    if (!available.available) {
      notify(`${action.title} is not possible: ${available.reason}`, 'warning');
      return;
    }
    if (action.kind.readsSessions === true) void openWithSessions(action, forced);
    else open(action, forced);
  }

  /** Reads the database sessions again, then opens the dialog. */
  async function openWithSessions(action: Action, forced: boolean): Promise<void> {
    const from = context.screen();
    await context.readSessions(locateServer(situation(), action.request.node)?.host.name, () => {
      if (isStillOn(from)) open(action, forced);
    });
  }

  function open(action: Action, forced: boolean): void {
    context.observe(false);
    identity = action.identity(situation());
    isHasty = false;
    const run = openAction(action, situation(), forced);
    set({action: run}, true);
    showRun();
    const {copied} = textOfChecks(run.checks);
    if (copied !== undefined) {
      context.copy(copied);
      notify('the command to paste was sent to the clipboard of your terminal', 'info');
    }
    if (collector.readSetup !== undefined && dependsOnSetup(run.checks)) void readSetup();
    // The dialog shows when it starts to accept keys, so that the user does not type too early.
    setTimeout(() => arm(run), leastMs(run)).unref();
  }

  async function readSetup(): Promise<void> {
    await collector.readSetup?.();
    context.observe(false);
  }

  function arm(opened: ActionRun): void {
    const run = store.getState().action;
    if (run?.phase === 'confirm' && run.action === opened.action && run.openedAt === opened.openedAt)
      set({action: {...run, armed: true}}, true);
  }

  function confirm(run: ActionRun): void {
    if (run.typed !== confirmationOf(run, store.getState().snapshot.cluster)) {
      context.back();
      notify(`${run.action.title} was not confirmed; nothing was started`, 'warning');
      return;
    }
    stop = new AbortController();
    leave = new AbortController();
    const adapters: ActionAdapters = {
      execute: (step, onLine, proof) => executeAction(collector, step, onLine, proof),
      sync: host => syncDisks(collector.host(host)),
      lock: () => collector.lock(operatorName(environment.operator), run.action.lockName ?? run.action.title),
      record(recorded) {
        const written = environment.record(recorded);
        void environment.share?.(collector.host, recorded.phase === 'ended' ? 'all' : 'newest');
        return written;
      },
      situation,
      refresh: collector.refresh,
      ...(collector.readSetup && {readSetup}),
      subscribe,
      now,
      onChange: changed => set({action: changed}, true),
    };
    ending = runAction(run, identity, adapters, {stop: stop.signal, leave: leave.signal}).then(ended => {
      if (run.plan.isStepwise !== true || store.getState().screens.some(({name}) => name === 'action')) return;
      unseen = ended;
      const isDone = ended.outcome?.kind === 'done';
      notify(
        `${ended.action.title} ${isDone ? 'is done' : 'has failed'}: press B to see it`,
        isDone ? 'info' : 'warning',
      );
    });
  }

  function showsUnseen(): boolean {
    const run = store.getState().action;
    if (run === undefined || (run.phase !== 'running' && run !== unseen)) return false;
    unseen = undefined;
    showRun();
    return true;
  }

  function type(event: KeyEvent, run: ActionRun): void {
    if (keyOf(event) === 'n' && isNo(run)) context.back();
    else typeConfirmation(run, event);
  }

  /** Whether the key `n` means "no", rather than a letter of the name that confirms the action. */
  function isNo(run: ActionRun): boolean {
    const expected = confirmationOf(run, store.getState().snapshot.cluster);
    return run.typed === '' && !expected.startsWith('n') && !(isHasty && expected.includes('n'));
  }

  function typeConfirmation(run: ActionRun, event: KeyEvent): void {
    const isRead = run.armed || now() - run.openedAt >= leastMs(run);
    if (!isShownWhole(run) || event.kind === 'paste' || !isRead) {
      isHasty = true;
      return;
    }
    if (keyOf(event) === 'enter') confirm(run);
    else set({action: {...run, typed: typeInto(run.typed, event)}}, true);
  }

  return {
    start,
    type,
    stopBeforeNextStep: () => stop.abort(),
    stopWatching: () => leave.abort(),
    showsUnseen,
    close() {
      if (store.getState().action?.plan.isStepwise !== true) return Promise.resolve();
      stop.abort();
      leave.abort();
      return ending;
    },
    setVisibilityCheck(predicate) {
      isShownWhole = predicate;
    },
  };
}

function leastMs(run: ActionRun): number {
  return run.action.tier === 'destructive' ? destructiveArmMs : armMs;
}
