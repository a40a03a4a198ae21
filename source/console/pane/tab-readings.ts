import {current, latest} from '../../cluster/sample.ts';
import type {ApplicationDatabase} from '../../config/configuration.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import type {ParametersOfNode} from '../../postgres/setup/node-parameters.ts';
import {DelayedCall} from '../../scheduling/timer.ts';
import type {ConsoleContext} from '../console-context.ts';
import {dataDiskOf, sizedHost} from '../disk/disk-usage.ts';
import {type SizeRecord, withRecord} from '../disk/size-history.ts';
import {readParameters} from '../parameters/read-parameters.ts';
import {topScreen} from '../screen.ts';
import type {ConsoleState} from '../store.ts';
import {visibleTab} from './pane-state.ts';

declare module '../store.ts' {
  interface PartStates {
    /** The oldest sizes of the last week. */
    earlierSizes?: SizeRecord | undefined;
    /** The parameters of each node that has answered. `count` of them are configured. */
    drift?: Outcome<{at: number; count: number; nodes: readonly ParametersOfNode[]}> | undefined;
    /** The databases of the configuration file, when Databases was last opened. */
    configuredDatabases?: {at: number; list: readonly ApplicationDatabase[]} | undefined;
  }
}

const readingTabs = ['disk', 'safety', 'databases', 'parameters'] as const;

/** The first look at the tables has nothing to compare with, so it is repeated once after this time. */
const secondLookMs = 10_000;
/** A tab that opens again within this time reads nothing. */
const freshMs = 5000;
/** The setups of the nodes arrive one after the other, and one comparison follows them all. */
const settleMs = 2000;

/** Reads what Disk, Databases, Safety and Parameters need, each time that one opens, and the parameters also after a reading of a setup. Returns a function that stops this. */
export function readForTabs({store, set, collector, cluster, environment, now}: ConsoleContext): () => void {
  const secondLook = new DelayedCall();
  const driftAgain = new DelayedCall();
  let records: readonly SizeRecord[] | undefined;
  let last = {key: '', at: 0};
  let shownKey = '';

  function readSizes(): void {
    const host = sizedHost(store.getState());
    if (host !== undefined) collector.readSizes?.(host.name);
  }

  function noteSizes(state: ConsoleState): void {
    const sizes = latest(sizedHost(state)?.tableSizes);
    if (sizes === undefined) return;
    const before = records ?? environment.sizeHistory?.read() ?? [];
    records = withRecord(before, {
      at: sizes.at,
      tables: sizes.value.tables.map(({name, bytes}) => [name, bytes]),
      disks: state.snapshot.hosts.flatMap(host => {
        const disk = dataDiskOf(host);
        return disk === undefined ? [] : [[host.name, disk.usedBytes]];
      }),
    });
    if (records.at(-1) !== before.at(-1)) environment.sizeHistory?.keep(records);
    set({earlierSizes: records[0]}, true);
    if (before.length === 0)
      secondLook.set(secondLookMs, () => (tabOf(store.getState()) === 'disk' ? readSizes() : undefined));
  }

  async function readDrift(): Promise<void> {
    const configured = (await environment.readAgain?.()) ?? good(cluster);
    if (!configured.ok) return set({drift: configured}, true);
    const {parameters} = configured.value.bootstrap;
    const nodes = await readParameters(collector, store.getState().assessment, parameters);
    set({drift: good({at: now(), count: Object.keys(parameters).length, nodes})}, true);
  }

  async function readDatabases(): Promise<void> {
    const [at, configured] = [now(), await environment.readAgain?.()];
    const {database = [], databases = []} = (configured?.ok ? configured.value : cluster).bootstrap;
    set({configuredDatabases: {at, list: [database, databases].flat()}}, true);
  }

  const unsubscribe = store.subscribe((state, before) => {
    const tab = tabOf(state);
    if (tab === undefined) {
      shownKey = '';
      // An action may have ended a difference, which the first screen would still name.
      if (state.drift !== undefined && state.action?.endedAt !== before.action?.endedAt) set({drift: undefined}, true);
      return;
    }
    // A tab that is open at the start waits for the nodes. An action may have changed what it shows.
    const answering = state.snapshot.hosts.filter(({postgres}) => current(postgres) !== undefined).length;
    const isSized = tab === 'disk' || tab === 'databases';
    const key =
      answering === 0 ? '' : `${tab} ${isSized ? sizedHost(state)?.name : answering} ${state.action?.endedAt}`;
    const isDue = key !== '' && key !== shownKey && (key !== last.key || now() - last.at > freshMs);
    shownKey = key;
    if (isDue) last = {key, at: now()};
    if (isDue && tab !== 'disk') collector.refresh();
    if (isDue && isSized) readSizes();
    if (isDue && tab !== 'disk') void (isSized ? readDatabases() : readDrift());
    if (!isSized && setupTimes(state) !== setupTimes(before)) driftAgain.set(settleMs, () => void readDrift());
    if (sizedHost(state)?.tableSizes !== sizedHost(before)?.tableSizes) noteSizes(state);
  });
  return () => {
    unsubscribe();
    secondLook.clear();
    driftAgain.clear();
  };
}

function setupTimes({snapshot}: ConsoleState): string {
  return snapshot.hosts.map(({nodeSetup}) => nodeSetup?.at).join();
}

function tabOf(state: ConsoleState): (typeof readingTabs)[number] | undefined {
  const shown = visibleTab(state) ?? topScreen(state).name;
  return readingTabs.find(tab => tab === shown);
}
