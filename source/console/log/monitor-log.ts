import {clusterClock} from '../../cluster/cluster-clock.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {LogInput} from '../../logs/log-input.ts';
import {entryOfEvent, monitorEntry} from '../../logs/sources/monitor-entry.ts';
import {withoutEvents} from '../../logs/sources/monitor-events.ts';
import type {ConsoleStore} from '../store.ts';

/** Presents the monitor's events as a log, together with the messages on its `log` notification channel that have no event. */
export function monitorLog(store: Pick<ConsoleStore, 'getState' | 'subscribe'>): LogInput {
  return {
    name: 'events',
    host: null,
    start(listener) {
      let seen: Pick<Snapshot, 'events' | 'monitorMessages'> = {events: [], monitorMessages: []};
      let lastId = 0;
      const emitNew = () => {
        const {snapshot} = store.getState();
        const {events, monitorMessages} = snapshot;
        if (events !== seen.events) {
          // A recreated monitor restarts its event ids.
          if ((events.at(-1)?.id ?? 0) < lastId) lastId = 0;
          for (const event of events.filter(({id}) => id > lastId)) listener.entry(entryOfEvent(event));
          lastId = events.at(-1)?.id ?? lastId;
        }
        if (monitorMessages !== seen.monitorMessages) {
          const last = seen.monitorMessages.at(-1);
          const known = last === undefined ? -1 : monitorMessages.indexOf(last);
          for (const {at, text} of withoutEvents(monitorMessages.slice(known + 1), events))
            listener.entry(monitorEntry(Math.round(clusterClock(snapshot, at)), text));
        }
        seen = {events, monitorMessages};
      };
      const unsubscribe = store.subscribe(emitNew);
      emitNew();
      const nothing = () => undefined;
      return {settle: nothing, pause: nothing, resume: nothing, close: unsubscribe};
    },
  };
}
