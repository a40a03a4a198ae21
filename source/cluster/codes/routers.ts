import type {ExplainedCode} from './explained-code.ts';

/** The codes for the routers on the VMs. */
export const routerCodes: readonly ExplainedCode[] = [
  {
    code: 'router-down',
    name: 'a router is down',
    meaning:
      'The container of a router is stopped, missing or hangs, or its VM does not answer. pgaf does not know which router an application uses.',
    effect: 'An application that knows only this router cannot connect. The nodes and the other routers work.',
    whatToDo: [
      'Start it on its host: `docker start CONTAINER`',
      'Create one that is missing: `pgaf bootstrap`',
      'While its VM is off, give the application the address of another VM',
      'To depend on no single VM, run a router beside the application: `pgaf connect --router`',
    ],
  },
  {
    code: 'router-disagrees',
    name: 'a router does not send writes to the primary',
    meaning:
      'A router asks the nodes, not the monitor. It may not know a new node, may not reach a node, or its check may be refused. It also sends no writes to a node on an older timeline.',
    effect: 'An application that uses this router cannot write, now or after the next failover. No data is lost.',
    whatToDo: [
      'Read what it says of each node: `pgaf logs router`',
      'After you have added a node or changed an address: `pgaf apply --rolling`',
    ],
    avoid: ['Do not restart a router while two nodes accept writes: it remembers which of them was replaced'],
  },
  {
    code: 'router-without-password',
    name: 'the clients of a router need no password',
    meaning:
      'A node sees the address of the router, not that of its client. A line of pg_hba.conf has `trust` or `ident` for that address. It is only a warning if pgaf cannot tell whether the line means that address, as with a host name.',
    effect:
      'Everybody whom the router admits can log in as each role of that line, also as a superuser. A standby is open on the port for reads.',
    whatToDo: [
      'Write `scram-sha-256` as the method of that line on each node, then `pgaf reload NODE`. Programs that use the line need a password first',
      'If the line is under `hba` in the configuration, change it there, then `pgaf bootstrap`',
      'To keep the line, remove the routers: delete `router:`, then `pgaf apply --remove-access`',
    ],
  },
];
