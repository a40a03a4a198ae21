import {play, type Second} from './play.ts';

const troubled = [
  ['1 load 2000', '2 disk vm1 92', '5 poweroff vm2', '7 freeze vm1 sshd', '9 kill pg_node3'],
  ['5 kill pg_node3', '10 failover'],
  ['5 partition vm1 vm2', '5 partition vm1 vm3'],
  ['5 kill pg_monitor', '8 kill pg_node2', '8 kill pg_node3'],
  ['5 drop pg_node3', '10 stop pg_node2'],
];

/** What pgaf sees in each second of five incidents. */
export const looks: readonly Second[] = troubled.flatMap(steps => play(steps, 60));
