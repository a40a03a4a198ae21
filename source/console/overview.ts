import {createStore, type StoreApi} from 'zustand/vanilla';
import {bad, good, type Outcome, problemLine} from '../cluster/problem.ts';
import {closestWord} from '../config/parsing/closest-word.ts';
import type {KeyEvent} from '../terminal/key-decoder.ts';
import type {ListedCluster} from '../watch/cluster-summary.ts';
import {fittingLines, type TypedFilter} from './filters/line-filter.ts';
import type {ChosenKeys} from './keys/key-map.ts';
import {quitAgainMs} from './keys/quitting.ts';
import {keyOf, typeInto} from './keys/typing.ts';
import {type OverviewBinding, type OverviewCommand, overviewBindingsWith} from './overview-bindings.ts';
import type {PromptAnswer, PromptCommand, PromptState} from './prompt/prompt.ts';
import {promptLine} from './prompt/prompt-line.ts';
import {answerByKey, type Question} from './sessions/question.ts';
import type {Notice} from './store.ts';

/** Everything that the list of all clusters draws. */
export type OverviewState = {
  /** The worst first. */
  clusters: readonly ListedCluster[];
  /** undefined: the first one, whichever that is. */
  selected: string | undefined;
  now: number;
  filter: TypedFilter | undefined;
  /** Shown in place of the list. */
  help: OverviewHelp | undefined;
  /** The keys that work here; never changes. */
  bindings: readonly OverviewBinding[];
  prompt: PromptState | undefined;
  question: Question | undefined;
  notice: Notice | undefined;
  /** Set when ctrl-c was pressed once. */
  quitAskedAt: number | undefined;
};

export type OverviewHelp = {scroll: number; filter: TypedFilter | undefined};

type OverviewSurroundings = {
  now(): number;
  /** Keys that the person has chosen; they were checked. */
  keys: ChosenKeys;
  /** Opens the console of a cluster. */
  enter(name: string): void;
  previous(): void;
  quit(): void;
  /** What still runs in a cluster whose console was left; quitting ends it. */
  running(): string | undefined;
  retryNow(): void;
  redraw(): void;
  suspend(): void;
  /** Rows that the list has on the screen. */
  pageRows(): number;
  /** How far the help can be scrolled. */
  helpLimit(): number;
  /** A row of the window was clicked. */
  clicked(row: number): void;
  /** Commands of the prompt beside those of the list. */
  commands: readonly PromptCommand[];
};

/** The list of all clusters while it shows. */
export type Overview = {
  store: StoreApi<OverviewState>;
  press(event: KeyEvent): void;
  /** Takes what is known now. */
  see(clusters: readonly ListedCluster[]): void;
  /** The list is no longer on the screen: its help and its notice end. */
  leave(): void;
  select(name: string): void;
  notify(text: string, tone: Notice['tone']): void;
};

const noticeMs = 6000;

export function createOverview(clusters: readonly ListedCluster[], surroundings: OverviewSurroundings): Overview {
  const {now} = surroundings;
  const store = createStore<OverviewState>(() => ({
    ...{clusters, selected: undefined, now: now(), filter: undefined, help: undefined},
    bindings: overviewBindingsWith(surroundings.keys),
    ...{prompt: undefined, question: undefined, notice: undefined, quitAskedAt: undefined},
  }));
  const set = (more: Partial<OverviewState>) => store.setState(more);
  const notify: Overview['notify'] = (text, tone) => set({notice: {text, tone, at: now()}});

  const showsHelp = () => store.getState().help !== undefined;
  /** A notice goes with the screen that it was made for. */
  const showHelp = (isShown: boolean) => {
    if (isShown !== showsHelp()) set({help: isShown ? {scroll: 0, filter: undefined} : undefined, notice: undefined});
  };
  const setFilter = (filter: TypedFilter | undefined) => set(showsHelp() ? {help: {scroll: 0, filter}} : {filter});

  const prompt = promptLine({
    state: () => store.getState().prompt,
    show: state => set({prompt: state}),
    selected: () => selectedCluster(store.getState())?.configuration.name,
    commands,
    answered,
  });

  function commands(): readonly PromptCommand[] {
    const {clusters: all} = store.getState();
    const help: PromptCommand = {
      ...{name: 'help', aliases: ['h'], parameters: '', help: 'show every key'},
      run() {
        showHelp(true);
        return good({});
      },
    };
    const quit: PromptCommand = {
      ...{name: 'quit', aliases: ['q', 'q!', 'qa'], parameters: '', help: 'leave pgaf'},
      run() {
        leave();
        return good({});
      },
    };
    return [
      clusterCommand(() => all.map(({configuration}) => configuration.name), surroundings.enter),
      ...surroundings.commands,
      help,
      quit,
    ];
  }

  function answered(answer: PromptAnswer): void {
    if (!answer.ok) {
      notify(problemLine(answer.problem), 'warning');
    } else if (answer.value.text !== undefined) notify(answer.value.text, 'info');
  }

  /** Asks once more while something runs that would end with this program. */
  function leave(): void {
    const running = surroundings.running();
    const {notice} = store.getState();
    if (running === undefined || notice?.text === running) surroundings.quit();
    else notify(running, 'warning');
  }

  function move(by: number): void {
    const {help} = store.getState();
    if (help === undefined) {
      select(by);
      return;
    }
    const limit = surroundings.helpLimit();
    set({help: {...help, scroll: Math.max(0, Math.min(limit, Math.min(limit, help.scroll) + by))}});
  }

  function select(by: number): void {
    const shown = shownClusters(store.getState());
    const at = shown.findIndex(
      ({configuration}) => configuration.name === selectedCluster(store.getState())?.configuration.name,
    );
    const next = shown[Math.max(0, Math.min(shown.length - 1, at + by))];
    if (next !== undefined) set({selected: next.configuration.name});
  }

  function typeFilter(filter: TypedFilter, event: KeyEvent): void {
    const key = keyOf(event);
    if (key === 'escape') setFilter(undefined);
    else if (key === 'enter') setFilter(filter.text === '' ? undefined : {...filter, editing: false});
    else if (key === 'down' || key === 'ctrl-n') move(1);
    else if (key === 'up' || key === 'ctrl-p') move(-1);
    else setFilter({text: typeInto(filter.text, event), editing: true});
  }

  /** The mouse selects a cluster, or scrolls the help. Nothing that is being typed hears of it. */
  function point(event: Extract<KeyEvent, {kind: 'wheel' | 'click'}>): void {
    const {question, prompt: typed} = store.getState();
    if (question !== undefined || typed !== undefined) return;
    if (event.kind === 'wheel') move(Math.sign(event.by));
    else if (!showsHelp()) surroundings.clicked(event.row);
  }

  function press(event: KeyEvent): void {
    if (event.kind === 'wheel' || event.kind === 'click') {
      point(event);
      return;
    }
    const key = keyOf(event);
    const {question, quitAskedAt} = store.getState();
    const filter = filterInSight(store.getState());
    if (question === undefined && prompt.press(event)) return;
    if (key === 'ctrl-c') {
      if (quitAskedAt !== undefined && now() - quitAskedAt <= quitAgainMs) surroundings.quit();
      else set({quitAskedAt: now()});
      return;
    }
    if (quitAskedAt !== undefined) set({quitAskedAt: undefined});
    if (question !== undefined) answerByKey(question, event, typed => set({question: typed}));
    else if (filter?.editing === true) typeFilter(filter, event);
    else {
      const binding = store.getState().bindings.find(({keys}) => keys.includes(key));
      if (binding !== undefined) handlers[binding.id]();
    }
  }

  const handlers: {[command in OverviewCommand]: () => void} = {
    open() {
      const selected = selectedCluster(store.getState());
      if (selected !== undefined && !showsHelp()) surroundings.enter(selected.configuration.name);
    },
    'previous-cluster': surroundings.previous,
    down: () => move(1),
    up: () => move(-1),
    'page-down': () => move(surroundings.pageRows()),
    'page-up': () => move(-surroundings.pageRows()),
    top: () => move(Number.NEGATIVE_INFINITY),
    bottom: () => move(Number.POSITIVE_INFINITY),
    'filter-nodes': () => setFilter({text: filterInSight(store.getState())?.text ?? '', editing: true}),
    help: () => showHelp(!showsHelp()),
    back: () => (filterInSight(store.getState()) === undefined ? showHelp(false) : setFilter(undefined)),
    quit() {
      if (showsHelp()) showHelp(false);
      else leave();
    },
    prompt: prompt.open,
    retry() {
      surroundings.retryNow();
      notify('connecting and reading again', 'info');
    },
    redraw: surroundings.redraw,
    suspend: surroundings.suspend,
  };

  return {
    store,
    press,
    see(next) {
      const {notice, quitAskedAt} = store.getState();
      const at = now();
      set({
        ...{clusters: next, now: at},
        ...(notice !== undefined && at - notice.at > noticeMs ? {notice: undefined} : {}),
        ...(quitAskedAt !== undefined && at - quitAskedAt > quitAgainMs ? {quitAskedAt: undefined} : {}),
      });
    },
    leave: () => set({help: undefined, notice: undefined}),
    select: name => set({selected: name}),
    notify,
  };
}

/** The filter of the help while that shows, else that of the clusters. */
export function filterInSight({help, filter}: Pick<OverviewState, 'help' | 'filter'>): TypedFilter | undefined {
  return help === undefined ? filter : help.filter;
}

/** The clusters that fit the filter, in their order. */
export function shownClusters({
  clusters,
  filter,
}: Pick<OverviewState, 'clusters' | 'filter'>): readonly ListedCluster[] {
  return fittingLines(clusters, filter, ({configuration: {name, environment = '', formation}, sight}) =>
    [name, environment, formation, sight?.assessment.verdict.level, sight?.assessment.verdict.summary].join(' '),
  );
}

/** The cluster that enter opens. */
export function selectedCluster(
  state: Pick<OverviewState, 'clusters' | 'filter' | 'selected'>,
): ListedCluster | undefined {
  const shown = shownClusters(state);
  return shown.find(({configuration}) => configuration.name === state.selected) ?? shown[0];
}

/** `:cluster NAME`. */
export function clusterCommand(names: () => readonly string[], enter: (name: string) => void): PromptCommand {
  return {
    name: 'cluster',
    parameters: 'CLUSTER...',
    help: 'go to another cluster of the configuration',
    complete: before => (before.length === 0 ? names() : []),
    run(_words, text): Outcome<Record<string, never>> {
      const name = names().find(each => each === text);
      if (name === undefined) {
        const close = closestWord(text, names());
        const remedy = close === undefined ? 'esc lists all clusters' : `did you mean :cluster ${close}?`;
        return bad('configuration', `the configuration has no cluster ${text}`, {remedy});
      }
      enter(name);
      return good({});
    },
  };
}
