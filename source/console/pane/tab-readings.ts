import {current, latest} from '../../cluster/sample.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {driftQuery, type ParameterDrift, parseDrift} from '../../postgres/setup/parameter-drift.ts';
import {DelayedCall} from '../../scheduling/timer.ts';
import type {ConsoleContext} from '../console-context.ts';
import {dataDiskOf, sizedHost} from '../disk/disk-usage.ts';
import {type SizeRecord, withRecord} from '../disk/size-history.ts';
import {topScreen} from '../screen.ts';
import type {ConsoleState} from '../store.ts';
import {visibleTab} from './pane-state.ts';

declare module '../store.ts' {
  interface PartStates {
    /** The oldest sizes of the last week. */
    earlierSizes?: SizeRecord | undefined;
    /** How each node that has answered differs from the parameters of the configuration. */
    drift?:
      | Outcome<{
          at: number;
          count: number;
          nodes: readonly {node: string; differences: readonly ParameterDrift[]}[];
        }>
      | undefined;
  }
}

/** The first look at the tables has nothing to compare with, so it is repeated once after this time. */
const secondLookMs = 10_000;
/** A tab that opens again within this time reads nothing. */
const freshMs = 5000;
/** The setups of the nodes arrive one after the other, and one comparison follows them all. */
const settleMs = 2000;

/** Reads what the tabs Disk and Safety need, each time that one opens, and for Safety also after a reading of a setup. Returns a function that stops this. */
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
    const names = Object.keys(parameters);
    const answers = store.getState().assessment.nodes.map(async ({name, host}) => {
      const answer = names.length === 0 ? good([]) : await collector.sessions?.ask(host ?? '', driftQuery(names));
      return answer?.ok === true ? [{node: name, differences: parseDrift(parameters, answer.value)}] : [];
    });
    set({drift: good({at: now(), count: names.length, nodes: (await Promise.all(answers)).flat()})}, true);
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
    const key =
      answering === 0 ? '' : `${tab} ${tab === 'disk' ? sizedHost(state)?.name : answering} ${state.action?.endedAt}`;
    const isDue = key !== '' && key !== shownKey && (key !== last.key || now() - last.at > freshMs);
    shownKey = key;
    if (isDue) last = {key, at: now()};
    if (isDue && tab === 'disk') readSizes();
    if (isDue && tab === 'safety') {
      collector.refresh();
      void readDrift();
    }
    if (tab === 'safety' && setupTimes(state) !== setupTimes(before)) driftAgain.set(settleMs, () => void readDrift());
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

function tabOf(state: ConsoleState): 'disk' | 'safety' | undefined {
  const shown = visibleTab(state) ?? topScreen(state).name;
  return shown === 'disk' || shown === 'safety' ? shown : undefined;
}
