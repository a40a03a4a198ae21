import {operatorName} from '../../audit/operator.ts';
import {isProduction} from '../../cluster/environment.ts';
import {bad, errorText, type Outcome} from '../../cluster/problem.ts';
import type {ClusterIdentity} from '../../cluster/snapshot.ts';
import {isNothingCreated} from '../../cluster/verdict/nothing-created.ts';
import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import {keyOf, typeInto} from '../keys/typing.ts';
import {
  type BootstrapPage,
  type BootstrapProgress,
  type BootstrapQuestion,
  type BootstrapState,
  type BootstrapSurroundings,
  type OpenedBootstrap,
  refusalOf,
} from './bootstrap-state.ts';

/** The bootstrap screen: the user reads the plan, confirms it, and then watches the progress or leaves the bootstrap running. */
export type BootstrapKeys = {
  /** Shows the plan, or the running bootstrap. */
  open(): Promise<void>;
  /** Handles a key on the bootstrap screen. */
  press(event: KeyEvent): void;
  setVisibilityCheck(isShownWhole: (page: BootstrapPage) => boolean): void;
  /** Stops the bootstrap before its next step. Resolves when the audit log has recorded the stop. */
  close(): Promise<void>;
};

/** The confirmation ignores keys for this long after it appears, because they were meant for the previous screen. */
const armMs = 250;
const maximumLines = 1000;

/** The text that the user must type to confirm a bootstrap: the cluster's name in production, otherwise `y`. */
export function bootstrapConfirmation({
  name,
  environment,
}: Pick<ClusterIdentity, 'name'> & {environment?: string | undefined}): string {
  return isProduction(environment) ? name : 'y';
}

/** Handles the keys of the bootstrap screen. `connect` opens the page that shows how an application connects. */
export function bootstrapKeys(context: ConsoleContext, connect: () => void): BootstrapKeys {
  const {store, set, cluster, collector, environment, now} = context;
  const adapters: BootstrapSurroundings = {
    ...collector,
    now,
    lock: onTaken => collector.lock(operatorName(environment.operator), 'Bootstrap', onTaken),
  };
  const stop = new AbortController();
  let stopInspection = new AbortController();
  let isShownWhole: (page: BootstrapPage) => boolean = () => false;
  let opened: OpenedBootstrap | undefined;
  /** Set when the confirmation has ignored early keys. A following `n` may then be a letter of the name, not a "no". */
  let isHasty = false;
  let running: Promise<void> = Promise.resolve();
  const change = (bootstrap: BootstrapState | undefined) => set({bootstrap}, true);

  async function open(): Promise<void> {
    const inspect = environment.bootstrap;
    if (inspect === undefined) return;
    context.show({name: 'bootstrap'});
    // Show a bootstrap that is running, or that ended while its screen was closed, instead of a new plan.
    if (store.getState().bootstrap !== undefined) return;
    const inspecting: BootstrapState = {phase: 'looking', hosts: cluster.hosts.map(({name}) => name)};
    change(inspecting);
    stopInspection = new AbortController();
    const outcome = await inspect(cluster, adapters, stopInspection.signal).catch(mistakeOfPgaf);
    // The user has left the bootstrap screen while the hosts were inspected.
    if (store.getState().bootstrap !== inspecting) return;
    if (!outcome.ok) {
      leave();
      context.answered(outcome);
      return;
    }
    opened = outcome.value;
    isHasty = false;
    const question: BootstrapQuestion = {...opened.page, phase: 'plan', typed: '', armed: false};
    change(question);
    setTimeout(() => {
      if (store.getState().bootstrap === question) change({...question, armed: true});
    }, armMs).unref();
  }

  function leave(): void {
    stopInspection.abort();
    if (store.getState().bootstrap?.phase !== 'running') change(undefined);
    context.back();
  }

  function press(event: KeyEvent): void {
    const key = keyOf(event);
    const {bootstrap, snapshot} = store.getState();
    const asking = bootstrap?.phase === 'plan' && refusalOf(bootstrap, snapshot) === undefined;
    if (bootstrap === undefined || key === 'escape' || (key === 'q' && !asking)) leave();
    else if (key === 'n' && asking && isNo(bootstrap)) leave();
    else if (key === 'tab') showAll(bootstrap);
    else if (key === 'c' && isDone(bootstrap)) connect();
    else if (asking) type(bootstrap, event);
  }

  function showAll(bootstrap: BootstrapState): void {
    if (bootstrap.phase === 'plan')
      context.showPage({title: 'Bootstrap: checks, files and commands', lines: bootstrap.details});
    else if (bootstrap.phase !== 'looking')
      context.showPage({title: 'Bootstrap: what it has done so far', lines: bootstrap.lines});
  }

  /** Whether the key `n` means "no", rather than a letter of the name that confirms the bootstrap. */
  function isNo({typed}: BootstrapQuestion): boolean {
    const expected = bootstrapConfirmation(cluster);
    return typed === '' && !expected.startsWith('n') && !(isHasty && expected.includes('n'));
  }

  /** Handles a key of the confirmation. The user must have scrolled to the end of the plan, and pasted text is ignored. */
  function type(question: BootstrapQuestion, event: KeyEvent): void {
    if (!question.armed || event.kind === 'paste' || !isShownWhole(question)) {
      isHasty = true;
      return;
    }
    if (keyOf(event) !== 'enter') change({...question, typed: typeInto(question.typed, event)});
    else if (question.typed === bootstrapConfirmation(cluster) && opened !== undefined) running = run(opened);
    else {
      leave();
      context.notify('the bootstrap was not confirmed; nothing was started', 'warning');
    }
  }

  async function run(confirmed: OpenedBootstrap): Promise<void> {
    const startedAt = now();
    let progress: BootstrapProgress = {
      phase: 'running',
      isFirst: isNothingCreated(store.getState().snapshot),
      startedAt,
      endedAt: undefined,
      lines: [],
      outcome: undefined,
    };
    let last: string | undefined;
    const update = (more: Partial<BootstrapProgress>) => {
      // Ignore output that arrives after the bootstrap has ended, because the screen may already show another one.
      if (progress.phase === 'ended') return;
      progress = {...progress, ...more};
      change(progress);
    };
    update({});
    const say = (line: string, what?: string) => {
      const seconds = ((now() - startedAt) / 1000).toFixed(1).padStart(6);
      const before = what !== undefined && what === last ? progress.lines.slice(0, -1) : progress.lines;
      last = what;
      update({lines: [...before, `${seconds} s  ${line}`].slice(-maximumLines)});
    };
    const outcome = await confirmed.run({say, signal: stop.signal}).catch(mistakeOfPgaf);
    update({phase: 'ended', outcome, endedAt: now()});
    if (store.getState().screens.every(({name}) => name !== 'bootstrap'))
      context.notify(`the bootstrap ${outcome.ok ? 'is done' : 'has failed'}: press B to see it`, 'info');
  }

  return {
    open,
    press,
    setVisibilityCheck(predicate) {
      isShownWhole = predicate;
    },
    close() {
      stopInspection.abort();
      stop.abort();
      return running;
    },
  };
}

/** Whether the bootstrap has succeeded, so that an application can connect to the cluster. */
export function isDone(bootstrap: BootstrapState): boolean {
  return bootstrap.phase === 'ended' && bootstrap.outcome?.ok === true;
}

/** Turns an unexpected exception into a problem. Otherwise the bootstrap screen would wait forever. */
function mistakeOfPgaf(error: unknown): Outcome<never> {
  return bad('internal', `an error in pgaf: ${errorText(error)}`, {
    remedy: 'leave the console and run `pgaf bootstrap`',
  });
}
