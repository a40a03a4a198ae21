import type {Action} from '../../actions/action.ts';
import {placeOf} from '../../actions/checks/cluster-facts.ts';
import {actionKind} from '../../actions/registry.ts';
import type {ActionAdapters} from '../../actions/run/action-adapters.ts';
import {
  type ActionRun,
  confirmationOf,
  mayRun,
  openAction,
  type StepRun,
  withCommands,
} from '../../actions/run/action-run.ts';
import {executeAction} from '../../actions/run/execute-step.ts';
import {runAction} from '../../actions/run/run-action.ts';
import {restsOnSetup} from '../../actions/setup/setup-guards.ts';
import {operatorName} from '../../audit/operator.ts';
import {pastedCommand} from '../../ssh/quote.ts';
import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import {keyOf, typeInto} from '../keys/typing.ts';
import {isSameScreen} from '../screen.ts';
import {isTyping} from '../store.ts';

/** The key handlers with which the user starts an action, confirms it and leaves its screen. */
export type ActionKeys = {
  /** Opens the confirmation dialog of an action, or shows the running action instead. `forced` overrides failed checks. */
  start(action: Action, forced?: boolean): void;
  /** Handles a key on the action's screen. */
  press(event: KeyEvent): void;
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

/** Handles the keys of an action's dialog. An action runs only if its effects and its doubts were in view, and the confirmation was typed, not pasted. */
export function actionKeys(context: ConsoleContext, showConnection: () => void): ActionKeys {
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

  function start(action: Action, forced = false): void {
    const running = store.getState().action;
    if (running?.phase === 'running') {
      showRun();
      return;
    }
    const available = action.available(situation());
    if (!available.available) {
      notify(`${action.title} is not possible: ${available.reason}`, 'warning');
      return;
    }
    if (action.kind.readsSessions === true) void openWithSessions(action, forced);
    else open(action, forced);
  }

  /** Reads the database sessions again, then opens the dialog. The dialog does not open if the user has left the screen or is typing. */
  async function openWithSessions(action: Action, forced: boolean): Promise<void> {
    const from = context.screen();
    await context.readSessions(placeOf(situation(), action.request.node)?.host.name, () => {
      if (isSameScreen(from, context.screen()) && !isTyping(store.getState())) open(action, forced);
    });
  }

  function open(action: Action, forced: boolean): void {
    context.observe(false);
    identity = action.identity(situation());
    isHasty = false;
    const run = openAction(action, situation(), forced);
    set({action: run}, true);
    showRun();
    if (collector.readSetup !== undefined && restsOnSetup(run.checks)) void readSetup();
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
      lock: () => collector.lock(operatorName(environment.operator), run.action.title),
      record: recorded => environment.record(recorded),
      situation,
      ...(collector.readSetup && {readSetup}),
      subscribe: listener =>
        store.subscribe((state, before) =>
          state.snapshot === before.snapshot && state.now === before.now ? undefined : listener(),
        ),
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

  function press(event: KeyEvent): void {
    const key = keyOf(event);
    const run = store.getState().action;
    const asking = run?.phase === 'confirm' && mayRun(run);
    // Keys that are typed ahead must not close the screen on which a command still looks at the hosts.
    if (run === undefined && key !== 'escape' && key !== 'q') return;
    if (run === undefined || key === 'escape' || (key === 'q' && !asking) || (key === 'n' && asking && isNo(run))) {
      context.back();
      return;
    }
    if (key === 'tab') showDetails(run);
    else if (asking) typeConfirmation(run, event);
    else if (key === 'c' && canStop(run)) stop.abort();
    else if (key === 'c' && leadsToConnection(run)) showConnection();
    // `w` stops watching a stuck action. The user may need another action to fix it, and only one is watched at a time.
    else if (key === 'w' && run.phase === 'running') leave.abort();
    else if (key === 'u') takeBack(run);
    else if (key === 'y') copyCommands(run);
  }

  function showDetails({action: {title}, phase, plan, steps}: ActionRun): void {
    const top = context.screen();
    if (phase !== 'confirm') {
      if (plan.isStepwise === true)
        context.showPage({title: `${title}: what it has done so far`, lines: steps.flatMap(doneLines)});
    } else if (plan.details !== undefined)
      context.showPage({title: `${title}: checks, files and commands`, lines: plan.details});
    else if (top.name === 'action') context.replace({...top, hasDetails: top.hasDetails !== true});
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

  function copyCommands(run: ActionRun): void {
    context.copy(withCommands(run.steps).map(commandOf).join('\n'));
    notify('the commands were sent to the clipboard of your terminal', 'info');
  }

  function takeBack(run: ActionRun): void {
    const undo = run.phase === 'ended' ? undoOf(run) : undefined;
    if (undo === undefined) return;
    context.back();
    start(undo);
  }

  return {
    start,
    press,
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

/** Formats a step as an ssh command that the user can paste into a local shell. */
function commandOf({host, argv}: {host: string; argv: readonly string[]}): string {
  return pastedCommand(['ssh', host, pastedCommand(argv)]);
}

function doneLines({state, title, host, output}: StepRun): readonly string[] {
  return state === 'waiting' ? [] : [title ?? host, ...output.map(line => `  │ ${line}`)];
}

/** Whether the user wants to know next how an application connects. */
export function leadsToConnection({action, outcome}: ActionRun): boolean {
  return action.kind.id === 'bootstrap' && outcome?.kind === 'done';
}

/** Whether a running action can be stopped, because some of its steps have not started yet. */
export function canStop(run: ActionRun): boolean {
  return run.phase === 'running' && !run.stopping && run.steps.some(step => step.state === 'waiting');
}

/** The action that undoes a completed run, if there is one. */
export function undoOf({outcome, undo}: ActionRun): Action | undefined {
  if (outcome?.kind !== 'done') return undefined;
  return undo === undefined ? undefined : actionKind(undo.kind)?.of(undo.request);
}
