import type {Key} from '../screen-record.ts';

const screens: Key['screens'] = ['cluster', 'node', 'curves', 'events', 'help', 'page'];

/** The keys that exist only while a recording is replayed. */
export const replayKeys: readonly Key[] = [
  {
    id: 'replay:back',
    keys: ['left', 'h'],
    title: 'go back in time',
    short: 'earlier',
    screens,
    group: 'move',
    run: ({environment}) => environment.player?.back(),
  },
  {
    id: 'replay:forward',
    keys: ['right'],
    title: 'go forward in time',
    short: 'later',
    screens,
    group: 'move',
    run: ({environment}) => environment.player?.forward(),
  },
  {
    id: 'replay:next',
    keys: ['n'],
    title: 'go to the next change of the verdict',
    short: 'next change',
    screens,
    group: 'move',
    run: ({environment}) => environment.player?.next(),
  },
  {
    id: 'replay:previous',
    keys: ['N'],
    title: 'go to the previous change of the verdict',
    short: '',
    screens,
    group: 'move',
    run: ({environment}) => environment.player?.previous(),
  },
  {
    id: 'replay:pause',
    keys: ['space'],
    title: 'stop the time, or let it run again',
    short: 'pause',
    screens,
    group: 'move',
    run: ({environment}) => environment.player?.pause(),
  },
];
