import type {Binding} from '../keys/binding.ts';

const screens: Binding['screens'] = ['cluster', 'node', 'curves', 'events', 'help', 'page'];

/** The keys that exist only while a recording is replayed. */
export const replayBindings: readonly Binding[] = [
  {id: 'replay:back', keys: ['left', 'h'], title: 'go back in time', short: 'earlier', screens, group: 'move'},
  {id: 'replay:forward', keys: ['right'], title: 'go forward in time', short: 'later', screens, group: 'move'},
  {
    id: 'replay:next',
    keys: ['n'],
    title: 'go to the next change of the verdict',
    short: 'next change',
    screens,
    group: 'move',
  },
  {
    id: 'replay:previous',
    keys: ['N'],
    title: 'go to the previous change of the verdict',
    short: '',
    screens,
    group: 'move',
  },
  {
    id: 'replay:pause',
    keys: ['space'],
    title: 'stop the time, or let it run again',
    short: 'pause',
    screens,
    group: 'move',
  },
];
