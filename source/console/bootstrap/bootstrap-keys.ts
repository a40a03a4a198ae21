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

/** How a person creates the cluster: looks at the plan, confirms it, and follows it or leaves it running. */
export type BootstrapKeys = {
  /** Shows the plan, or the bootstrap that runs. */
  open(): Promise<void>;
  /** A key on its screen. */
  press(event: KeyEvent): void;
  setVisibilityCheck(isShownWhole: (page: BootstrapPage) => boolean): void;
  /** Begins no further step; resolves when that is in the audit log. */
  close(): Promise<void>;
};

/** A key that arrives sooner than this after the question was shown was meant for what was there before. */
const armMs = 250;
const maximumLines = 1000;

/** What has to be typed before a cluster is created. */
export function bootstrapConfirmation({
  name,
  environment,
}: Pick<ClusterIdentity, 'name'> & {environment?: string | undefined}): string {
  return isProduction(environment) ? name : 'y';
}

/** `connect` shows how an application connects. */
export function bootstrapKeys(context: ConsoleContext, connect: () => void): BootstrapKeys {
  const {store, set, cluster, collector, environment, now} = context;
  const adapters: BootstrapSurroundings = {
    ...collector,
    now,
    lock: tell => collector.lock(operatorName(environment.operator), tell),
  };
  const stop = new AbortController();
  let stopLooking = new AbortController();
  let isShownWhole: (page: BootstrapPage) => boolean = () => false;
  let opened: OpenedBootstrap | undefined;
  /** Keys were pressed before they counted, so an `n` after them may belong to the name. */
  let isHasty = false;
  let running: Promise<void> = Promise.resolve();
  const change = (bootstrap: BootstrapState | undefined) => set({bootstrap}, true);

  async function open(): Promise<void> {
    const look = environment.bootstrap;
    if (look === undefined) return;
    context.show({name: 'bootstrap'});
    // One that runs, or has ended since it was left, is shown first.
    if (store.getState().bootstrap !== undefined) return;
    const looking: BootstrapState = {phase: 'looking', hosts: cluster.hosts.map(({name}) => name)};
    change(looking);
    stopLooking = new AbortController();
    const outcome = await look(cluster, adapters, stopLooking.signal).catch(mistakeOfPgaf);
    // The person has left the screen.
    if (store.getState().bootstrap !== looking) return;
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
    stopLooking.abort();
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

  /** Whether `n` says no, and is not a letter of the name that has to be typed. */
  function isNo({typed}: BootstrapQuestion): boolean {
    const expected = bootstrapConfirmation(cluster);
    return typed === '' && !expected.startsWith('n') && !(isHasty && expected.includes('n'));
  }

  /** Only what was shown whole is confirmed, and by keys, not by a paste. */
  function type(question: BootstrapQuestion, event: KeyEvent): void {
    if (!question.armed || event.kind === 'paste' || !isShownWhole(question)) {
      isHasty = true;
      return;
    }
    if (keyOf(event) !== 'enter') change({...question, typed: typeInto(question.typed, event)});
    else if (question.typed === bootstrapConfirmation(cluster) && opened !== undefined) running = run(opened);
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
      // A late line must not bring this bootstrap back to the screen: another one may be there.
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
      stopLooking.abort();
      stop.abort();
      return running;
    },
  };
}

/** Whether there is a cluster now that an application can connect to. */
export function isDone(bootstrap: BootstrapState): boolean {
  return bootstrap.phase === 'ended' && bootstrap.outcome?.ok === true;
}

/** Otherwise the screen would wait for ever for what has failed. */
function mistakeOfPgaf(error: unknown): Outcome<never> {
  return bad('internal', `an error in pgaf: ${errorText(error)}`, {
    remedy: 'leave the console and run `pgaf bootstrap`',
  });
}
