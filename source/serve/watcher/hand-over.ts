import {join} from 'node:path';
import type {FormerLeaderStatus} from '../../cluster/readings/containers/watcher-reading.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {replaceFile} from '../../config/state-files.ts';
import {draftThread} from '../alerts/alert.ts';
import {type Alerter, type AlerterEnvironment, openAlerter} from '../alerts/alerter.ts';
import {asStopped, emptyMemory} from '../alerts/memory.ts';
import {type AlertState, moveState, parseStateText, readState, syncSoon} from '../alerts/stored-state.ts';
import {stateFileOf} from '../former-clusters.ts';
import {openLastRun} from './last-run.ts';

/** Passes the state of the messages from one watcher to the next, so that every alert is ended. */
export type AlertStateHandover = {
  /** Keeps the state that the leader has published. A thread that only this watcher knows is ended. */
  follow(text: string, leader: string): Promise<void>;
  /** What this watcher has said while it led. The leader corrects it in the threads that both have used. */
  formerLead(): FormerLeaderStatus | undefined;
  /** When the state that this watcher would lead with was saved; 0 without one. */
  savedAt(): number;
  /** Makes the last state of the leader that of this watcher. */
  takeOver(): void;
  /** Delivers what is due, and notes that this watcher runs. */
  tick(): Promise<void>;
  close(): Promise<void>;
};

export function openHandOver(
  {name, notify = []}: Pick<ClusterConfiguration, 'name' | 'notify'>,
  environment: AlerterEnvironment & {stateFolder: string},
): AlertStateHandover {
  const {stateFolder, kept} = environment;
  // The own file exists only from the time that this watcher leads until it has followed another one.
  const own = stateFileOf(stateFolder, name);
  const [copy, leftOver] = [join(stateFolder, 'watcher', 'leader.json'), join(stateFolder, 'watcher', 'left.json')];
  // A full disk takes neither file, so both states are also in memory. The alerter shares that of the own file.
  const copied: AlerterEnvironment['kept'] = new Map();
  const read = (file: string) => readState(file, file === own ? kept : copied);
  const open = () => openAlerter({name, notify}, leftOver, {...environment, kept: new Map()});
  let leaving: Alerter | undefined = read(leftOver) && open();
  const lastRun = openLastRun(join(stateFolder, 'watcher', 'running'), environment.now);
  let followed: string | undefined;
  let followedSavedAt: number | undefined;
  let formerLead: FormerLeaderStatus | undefined;
  let leaderName = 'another VM';

  return {
    async follow(text, leader) {
      const state = text === followed ? undefined : parseStateText(text);
      if (typeof state !== 'object') return;
      [followed, followedSavedAt, leaderName] = [text, state.savedAt.machine, leader];
      copied.set(copy, state);
      replaceFile(copy, `${text}\n`);
      syncSoon(copy);
      const mine = read(own);
      if (mine === undefined) return;
      formerLead = {until: mine.savedAt.machine, urgencies: lastUrgencies(mine)};
      const threads = new Set(state.outbox.map(({message}) => message.thread));
      await leaving?.close();
      const outbox = [
        ...(read(leftOver)?.outbox ?? []),
        ...mine.outbox.filter(({message}) => !threads.has(message.thread)),
      ];
      moveState(leftOver, undefined, new Map());
      replaceFile(leftOver, JSON.stringify({...mine, memory: emptyMemory, outbox}));
      moveState(own, undefined, kept);
      leaving = open();
    },
    formerLead: () => formerLead,
    savedAt: () => followedSavedAt ?? (read(own) ?? read(copy))?.savedAt.machine ?? 0,
    takeOver() {
      [followed, followedSavedAt] = [undefined, undefined];
      const state = read(own) ?? read(copy);
      if (state === undefined) return;
      const laterMs = Math.max(0, lastRun.endedAt - state.savedAt.machine);
      const savedAt = {steady: state.savedAt.steady + laterMs, machine: state.savedAt.machine + laterMs};
      const memory = laterMs === 0 ? state.memory : asStopped(state.memory, savedAt.steady);
      const taken = memory === state.memory ? state : {...state, memory, savedAt};
      kept.set(own, taken);
      replaceFile(own, `${JSON.stringify(taken)}\n`);
    },
    async tick() {
      lastRun.note();
      const farewell = {
        title: `the watcher on ${leaderName} reports from now on`,
        reason:
          'This thread came from a watcher that was isolated or lost. A problem that persists has another thread.',
      };
      if (leaving?.takeLeave(farewell) !== true) return;
      await leaving.close();
      leaving = undefined;
      moveState(leftOver, undefined, new Map());
    },
    close: async () => leaving?.close(),
  };
}

/** The outbox no longer has the end of an incident that was delivered. A thread that has reached nobody needs no correction. */
function lastUrgencies({memory: {incident}, outbox}: AlertState): FormerLeaderStatus['urgencies'] {
  const heard = outbox.filter(({heardBy}) => heardBy?.length !== 0);
  return {
    ...(incident?.stage === 'over' ? {[incident.thread]: 'quiet'} : {}),
    ...Object.fromEntries(heard.map(({message}) => [draftThread(message), message.urgency])),
  };
}
