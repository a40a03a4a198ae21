import {clusterClock} from '../../cluster/cluster-clock.ts';
import {current} from '../../cluster/sample.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {remark} from '../../logs/log-input.ts';
import {exactDuration} from '../../text/duration.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {PromptCommand} from '../prompt/prompt.ts';
import {FindingTimes} from '../state/finding-times.ts';
import type {ConsoleState} from '../store.ts';
import {ClosedLogs} from './closed-logs.ts';
import {feedLogs, type LogContainer, type LogFeed, type LogStart, type OtherLog, usualBegin} from './log-feed.ts';
import {oldestLine, readHistory} from './log-history.ts';
import {LogPane} from './log-pane.ts';
import {logCommands} from './log-prompt.ts';
import {followInTab} from './log-tab.ts';
import {allTargets, differingClocks, type LogTarget, renamedContainers, targetOfRow} from './log-targets.ts';
import {monitorLog} from './monitor-log.ts';
import {openSavedLogs, type SavedLogs} from './saved-logs.ts';

/** Opens and closes the log that the log screen or the pane shows. */
export type LogOpener = {
  pane(): LogPane | undefined;
  /** Follows the logs of the selected node. */
  open(): void;
  /** Follows the logs of every container. `around` is a time to jump to, by the cluster's clock. */
  openAll(around?: number): void;
  /** Shows saved logs: files, or a pipe. */
  openSaved(saved: SavedLogs): void;
  commands(): readonly PromptCommand[];
  retryNow(): void;
  /** Closes the log. Returns the changes that remove it from the state. */
  close(): Partial<ConsoleState>;
  /** Closes the log for good. */
  stop(): void;
};

type LogContext = Pick<
  ConsoleContext,
  'notify' | 'cluster' | 'store' | 'set' | 'selectedServer' | 'host' | 'docker' | 'clock'
>;

/** When the user jumps to a time, the log is read from this many milliseconds before that time. */
const beforeMs = 600_000;
/** The tab of the pane does not scroll, so it needs only the last lines. */
const tabBegin = {lines: 200};

export function openLogs(context: LogContext): LogOpener {
  const {cluster, store, set, selectedServer, host, docker, clock, notify} = context;
  let pane: LogPane | undefined;
  let feed: LogFeed | undefined;
  let shown: readonly LogTarget[] = [];
  let containers: readonly LogContainer[] = [];
  /** How many lines of each log were last requested. */
  let lines = 0;
  let isCorrected = true;
  let reading: AbortController | undefined;
  const left = new ClosedLogs();
  const findings = new FindingTimes();
  store.subscribe((state, before) => {
    findings.see(state);
    if (feed !== undefined && state.snapshot !== before.snapshot)
      for (const {host: of, container, name} of renamedContainers(before.snapshot, state.snapshot))
        rename(of, container, name);
  });
  const nodes = () => store.getState().assessment.nodes;

  function selectedTarget(): LogTarget | undefined {
    const target = targetOfRow(selectedServer(), store.getState().assessment);
    return target !== undefined && host(target.host) !== undefined ? target : undefined;
  }

  function open(): void {
    const target = selectedTarget();
    if (target !== undefined) show([target]);
    else
      notify(
        `no container of ${selectedServer() ?? 'this node'} is in the configuration, so its log cannot be read`,
        'warning',
      );
  }

  function show(targets: readonly LogTarget[], around?: number): void {
    if (!follow(targets, usualBegin(targets.length), around)) return;
    const below = store.getState().screens.filter(({name}) => name !== 'log');
    set({logPane: pane?.state(), screens: [...below, {name: 'log'}]}, true);
  }

  const stopTab = followInTab(store, selectedTarget, target => {
    // The log screen takes over the log of the tab, and closes it too.
    if (store.getState().screens.some(({name}) => name === 'log')) return;
    if (target === undefined || !follow([target], tabBegin)) leave();
    pane?.follow();
    set({logPane: pane?.state()}, true);
  });

  const isRouter = ({container}: LogTarget) => cluster.hosts.some(({router}) => router?.container === container);

  /** Starts to read the logs of containers, in place of the open log. Returns false if a host is not in the configuration. */
  function follow(targets: readonly LogTarget[], last: {lines: number}, around?: number): boolean {
    const monitorHost = cluster.hosts.find(({monitor}) => monitor !== undefined);
    const clocks = targets.length > 1 ? differingClocks(store.getState().snapshot) : new Map<string, number>();
    const offsetOf = (name: string) => (isCorrected ? (clocks.get(name) ?? 0) : 0);
    const found = targets.flatMap((target): readonly LogContainer[] => {
      const connection = host(target.host);
      if (connection === undefined) return [];
      const {container} = target;
      return [
        {
          host: connection,
          docker: dockerOn(docker, target.host),
          container,
          offsetMs: offsetOf(target.host),
          ...(isRouter(target) && {isRouter: true}),
        },
      ];
    });
    const [only, ...more] = targets;
    if (only === undefined || found.length !== targets.length) return false;
    const ofMonitor = targets.findIndex(
      ({host: name, container}) => name === monitorHost?.name && container === monitorHost.monitor?.container,
    );
    const monitor = ofMonitor === -1 || more.length === 0 ? undefined : {events: targets.length, log: ofMonitor};
    const others: readonly OtherLog[] =
      monitor === undefined
        ? []
        : [{input: monitorLog(store), source: monitor.events, offsetMs: offsetOf(monitorHost?.name ?? '')}];
    const names = [...targets.map(({name}) => name), ...others.map(({input}) => input.name)];
    const subject =
      more.length === 0
        ? {
            node: only.name,
            host: only.host,
            container: only.container,
            sources: isRouter(only) ? ownSources.with(0, 'HAProxy') : ownSources,
          }
        : {node: 'Logs', host: '', container: `${targets.length} containers`, sources: names, monitor};
    const isAway = found.some(each => current(each.host.link()) === undefined);
    // Close the open log before searching the closed logs, because it may be the one to reopen.
    leave();
    const before = isAway ? left.take(targets) : undefined;
    const opened: LogPane =
      before ??
      new LogPane({...subject, showsNames: more.length > 0}, urgent => {
        if (pane === opened) set({logPane: opened.state()}, urgent);
      });
    before?.shift(Number.NEGATIVE_INFINITY);
    pane = opened;
    shown = targets;
    containers = found;
    lines = last.lines;
    opened.onBegin = () => void readFurther({lines: lines * 4});
    for (const [source, target] of targets.entries()) {
      const offsetMs = clocks.get(target.host);
      if (offsetMs !== undefined)
        opened.add(remark(clock.now(), clockText(target.host, offsetMs, isCorrected)), source, false);
    }
    const begin = around === undefined ? last : {since: ownTime(around) - beforeMs};
    if (around !== undefined) {
      opened.goWhenRead(around);
      if (before !== undefined) void readAround(opened, around);
    }
    feed = feedLogs(found, opened, clock, {begin, others});
    return true;
  }

  /** Continues the open log with a new container, which has replaced one of the containers that it shows. */
  function rename(of: string, before: string, name: string): void {
    const source = shown.findIndex(({host: its, container}) => its === of && container === before);
    const container = containers[source];
    if (container === undefined || pane === undefined) return;
    shown = shown.map((target, index) => (index === source ? {...target, container: name} : target));
    pane.add(remark(clock.now(), `${before} was replaced by ${name}`), source, false);
    if (shown.length === 1) pane.rename(name);
    feed?.follow(container, name);
  }

  /** Converts a time from the cluster's clock to this machine's clock. */
  function ownTime(at: number): number {
    const now = clock.now();
    return now - (clusterClock(store.getState().snapshot, now) - at);
  }

  /** Reads lines that are older than those in the pane. */
  async function readFurther(begin: LogStart): Promise<void> {
    if (pane === undefined || reading !== undefined) return;
    const own = new AbortController();
    reading = own;
    notify('reading older lines', 'info');
    const older = await readHistory(containers, pane, {begin, clock, signal: own.signal});
    if (reading !== own) return;
    reading = undefined;
    if (older === undefined) return;
    if ('lines' in begin) lines = begin.lines;
    notify(older === 0 ? 'there are no older lines' : `${older} older lines were read`, 'info');
  }

  /** Reads older lines if a reopened log begins after the time that the user wants to see. */
  async function readAround(opened: LogPane, around: number): Promise<void> {
    if (oldestLine(opened.content) <= around) return;
    const place = opened.current()?.order;
    await readFurther({since: ownTime(around) - beforeMs});
    if (pane === opened && opened.current()?.order === place) opened.goToTime(around);
  }

  /** Stops reading the logs. Keeps the lines that were read, in case a host becomes unreachable. */
  function leave(): void {
    feed?.close();
    reading?.abort();
    reading = undefined;
    if (pane !== undefined) left.keep(shown, pane);
    feed = undefined;
    pane = undefined;
  }

  const isOnScreen = () => store.getState().screens.at(-1)?.name === 'log';

  return {
    pane: () => pane,
    open,
    openAll: around => show(allTargets(cluster.hosts, nodes()), around),
    openSaved(saved) {
      const opened = openSavedLogs(saved, clock, (of, urgent) => {
        if (pane === of) set({logPane: of.state()}, urgent);
      });
      ({pane, feed} = opened);
      set({logPane: opened.pane.state(), screens: [{name: 'log'}]}, true);
    },
    commands() {
      const now = clusterClock(store.getState().snapshot, clock.now());
      const ofCluster = {
        readSince: (at: number) => void readFurther({since: ownTime(at)}),
        correctClocks(isOn: boolean) {
          isCorrected = isOn;
          show(shown);
        },
      };
      return logCommands({
        hosts: cluster.hosts,
        nodes: nodes(),
        open,
        show,
        pane: isOnScreen() ? pane : undefined,
        now,
        findingOf: code => findings.of(code),
        notify: text => notify(text, 'info'),
        ...(containers.length === 0 ? {} : ofCluster),
      });
    },
    retryNow: () => feed?.retryNow(),
    close() {
      leave();
      return {logPane: undefined};
    },
    stop() {
      stopTab();
      leave();
    },
  };
}

/** The names of the sources in the log of a single container. */
const ownSources = ['pg_autoctl', 'PostgreSQL', 'Docker'];

function clockText(host: string, offsetMs: number, isCorrected: boolean): string {
  const difference = exactDuration(Math.abs(offsetMs) / 1000);
  const what = isCorrected ? 'are corrected here; :clocks off shows them as written' : 'show as they were written';
  return `the clock of ${host} is ${difference} ${offsetMs > 0 ? 'ahead of' : 'behind'} the others; its times ${what}`;
}
