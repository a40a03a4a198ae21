import type {Cast, Trouble} from './trouble.ts';

type Place = {words: string; container: string; of: (cast: Cast) => Cast['primary']; lasts?: number};

/** Long enough for a failover with the lowered timeouts of the lab. */
const failoverSeconds = 30;

const places: readonly Place[] = [
  {words: 'the primary', container: 'the primary', of: ({primary}) => primary, lasts: failoverSeconds},
  {words: 'a standby', container: 'a standby', of: ({standby}) => standby},
  {words: 'the monitor and a standby', container: 'the other standby', of: ({third}) => third},
];

/** Failures of whole machines, their daemons and their containers. Each one is applied to each VM. */
export const machineTroubles: readonly Trouble[] = places.flatMap(({words, container, of, ...more}) => [
  {
    name: `the machine of ${words} loses its power`,
    make: cast => cast.lab.fault('poweroff', of(cast).host),
    codes: ['host-unreachable'],
    about: of,
    repair: cast => cast.lab.fault('poweron', of(cast).host),
    ...more,
  },
  {
    name: `the machine of ${words} is cut off from everything`,
    make: cast => cast.lab.fault('partition', of(cast).host),
    codes: ['host-unreachable'],
    about: of,
    repair: cast => cast.lab.fault('heal'),
    ...more,
  },
  {
    name: `the container of ${container} is killed`,
    make: cast => cast.lab.fault('kill', of(cast).name),
    codes: ['R37'],
    about: of,
    repair: cast => cast.lab.fault('start', of(cast).name),
    ...more,
  },
  {
    name: `sshd on the machine of ${words} hangs`,
    make: cast => cast.lab.fault('freeze', of(cast).host, 'sshd'),
    // No fault of the node is known. If the monitor is on that machine, the first finding should be that the monitor cannot be seen.
    codes: ['host-unreachable', 'monitor-unseen'],
    known: 20,
    repair: cast => cast.lab.fault('thaw'),
    lasts: 20,
  },
  {
    name: `Docker on the machine of ${words} hangs`,
    make: cast => cast.lab.fault('freeze', of(cast).host, 'dockerd'),
    codes: ['docker-down', 'docker-failed', 'monitor-unseen'],
    known: 20,
    repair: cast => cast.lab.fault('thaw'),
    lasts: 20,
  },
]);

/** Links between two machines that are cut, and machines that are lost together. */
export const networkTroubles: readonly Trouble[] = [
  {
    name: 'the network between the primary and a standby is cut',
    make: ({lab, primary, standby}) => lab.fault('partition', primary.host, standby.host),
    codes: ['not-streaming', 'lagging'],
    about: ({standby}) => standby,
    // By then the primary has ended the connection (wal_sender_timeout).
    known: 36,
    repair: ({lab}) => lab.fault('heal'),
  },
  {
    name: 'the network between the primary and the monitor is cut',
    make: ({lab, primary, third}) => lab.fault('partition', primary.host, third.host),
    codes: ['node-silent'],
    about: ({primary}) => primary,
    known: 15,
    lasts: failoverSeconds,
    repair: ({lab}) => lab.fault('heal'),
  },
  {
    name: 'the network between a standby and the monitor is cut',
    make: ({lab, standby, third}) => lab.fault('partition', standby.host, third.host),
    codes: ['node-silent'],
    about: ({standby}) => standby,
    known: 15,
    repair: ({lab}) => lab.fault('heal'),
  },
  {
    name: 'the network between the primary and all other machines is cut',
    make: async ({lab, primary, standby, third}) => {
      await lab.fault('partition', primary.host, standby.host);
      await lab.fault('partition', primary.host, third.host);
    },
    codes: ['R30', 'node-silent'],
    about: ({primary}) => primary,
    lasts: failoverSeconds,
    repair: ({lab}) => lab.fault('heal'),
  },
  {
    name: 'all machines lose their power',
    make: ({lab, primary, standby, third}) =>
      Promise.all([primary, standby, third].map(({host}) => lab.fault('poweroff', host))),
    codes: ['host-unreachable', 'monitor-unseen'],
    known: 20,
    repair: ({lab, primary, standby, third}) =>
      Promise.all([primary, standby, third].map(({host}) => lab.fault('poweron', host))),
  },
];
