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
      'After you have added a node or changed an address: `pgaf bootstrap --rolling`',
    ],
    avoid: ['Do not restart a router while two nodes accept writes: it remembers which of them was replaced'],
  },
];
