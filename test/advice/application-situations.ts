import type {ClientsReading} from '../../source/cluster/application/clients-reading.ts';
import type {FindingCode} from '../../source/cluster/codes/finding-code.ts';
import {current, type Sample} from '../../source/cluster/sample.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {loggedError, message} from '../cluster/example-clients.ts';
import type {StagedSituation} from './staged.ts';

/** The simulated cluster has no roles and no log. test/lab/truth follows these fixes on a real one. */
export const applicationSituations = {
  'read-only': {steps: [], seen: withClients({barriers: [{kind: 'read-only'}]})},
  'logins-refused': {steps: [], seen: withClients({barriers: [{kind: 'no-login', role: 'shop'}]})},
  wraparound: {
    steps: [],
    seen: withClients({
      counters: [{kind: 'transaction', database: 'shop', age: 2e9, left: 1e8, lately: {used: 9000, seconds: 60}}],
    }),
  },
  'sequence-runs-out': {
    steps: [],
    seen: withClients({messages: [message('sequence', 'nextval: reached maximum value')]}),
  },
  crashed: {
    steps: [],
    seen: withClients({messages: [message('crash', 'server process (PID 7) was terminated by signal 11')]}),
  },
  'application-fails': {
    steps: [],
    seen: snapshot => {
      const value = {result: 'standby', text: 'it is a standby'} as const;
      return {...snapshot, login: {value, at: snapshot.monitor?.at ?? 0, source: 'the test'}};
    },
  },
  'probe-fails': {steps: [], seen: snapshot => ({...snapshot, probe: {node: 'pg_node1', since: 0, text: 'no commit'}})},
  'server-error': {
    steps: [],
    seen: withClients({errors: [loggedError('invalid page in block 7 of relation base/5/16400')]}),
  },
  'unusual-errors': {steps: [], seen: withClients({errors: [loggedError('column "total" does not exist')]})},
  rollbacks: {
    steps: [],
    seen: snapshot => withWork({rollbackShares: [1, 1]}, 0)(withClients({outcomes: 'aaaaaaaaac'})(snapshot)),
  },
  'pool-shares-sessions': {steps: [], seen: withClients({askingPools: [{address: '10.0.0.11', isOnVm: true}]})},
  'pool-too-large': {steps: [], seen: withClients({askingPools: [{address: '10.0.0.11', isOnVm: true, size: 200}]})},
  'slow-writes': {steps: [], seen: withClients({slowWrites: {count: 8, longestSeconds: 40}})},
  'writes-stopped': {steps: [], seen: withWork({}, 60)},
  'no-new-session': {
    steps: [],
    seen: withPrimary(() => ({newSession: {value: {failures: 2, error: 'no such file'}, at: 0, source: 'the test'}})),
  },
  'address-closed': {
    steps: [],
    seen: snapshot => {
      const at = snapshot.monitor?.at ?? 0;
      const closed = {host: 'vm1', of: 'node', address: '10.0.0.1', port: 5432, at, error: 'no answer'} as const;
      return {...snapshot, closedAddresses: [closed]};
    },
  },
  'read-only-disk': {
    steps: [],
    seen: withPrimary(({nodeDisk}) => {
      const filesystems = current(nodeDisk)?.filesystems.map(each => ({...each, isReadOnly: true as const})) ?? [];
      return {nodeDisk: nodeDisk && changed(nodeDisk, {filesystems})};
    }),
  },
  'near-limit': {
    steps: [],
    seen: withPrimary(({nodeDisk}) => ({
      nodeDisk: nodeDisk && changed(nodeDisk, {limits: [{resource: 'processes', used: 59, limit: 60}]}),
    })),
  },
  'missing-library': {
    steps: [],
    seen: withPrimary(({nodeSetup}) =>
      nodeSetup === undefined
        ? {}
        : {
            nodeSetup: changed(nodeSetup, {
              libraries: [],
              badFiles: [{need: 'function', path: '$libdir/vector', fault: 'missing'}],
            }),
          },
    ),
  },
  'policies-bypassed': {
    steps: [],
    seen: withPrimary(({nodeSetup}) =>
      nodeSetup === undefined
        ? {}
        : {
            nodeSetup: changed(nodeSetup, {
              bypassedPolicies: [{database: 'shop', table: 'public.orders', owner: 'shop'}],
            }),
          },
    ),
  },
  'left-behind': {
    steps: ['5 failover'],
    seen: snapshot => ({
      ...snapshot,
      hosts: snapshot.hosts.map(host => ({
        ...host,
        ...(host.nodeSetup && {
          nodeSetup: changed(host.nodeSetup, {unloggedTables: [{name: 'shop.queue', createdAt: 0}]}),
        }),
      })),
    }),
  },
} satisfies Partial<Record<FindingCode, StagedSituation>>;

function withClients(more: Partial<ClientsReading>): (snapshot: Snapshot) => Snapshot {
  const value = {setupStamp: '', clients: {only: {role: 'shop'}, ...more}};
  return snapshot => ({
    ...snapshot,
    hosts: snapshot.hosts.map(host =>
      host.name === 'vm1' ? {...host, seldom: {value, at: host.postgres?.at ?? 0, source: 'the test'}} : host,
    ),
  });
}

function withPrimary(change: (host: HostSnapshot) => Partial<HostSnapshot>): (snapshot: Snapshot) => Snapshot {
  return snapshot => ({
    ...snapshot,
    hosts: snapshot.hosts.map(host => (host.name === 'vm1' ? {...host, ...change(host)} : host)),
  });
}

function changed<T>(sample: Sample<T>, more: object): Sample<T> {
  return 'value' in sample ? {...sample, value: {...sample.value, ...more}} : sample;
}

/** The application has written for an hour, until so many seconds ago. */
function withWork(more: object, quietSeconds: number): (snapshot: Snapshot) => Snapshot {
  return withPrimary(({postgres}) => {
    const lastAt = (current(postgres)?.serverTime ?? 0) - quietSeconds * 1000;
    const writing = {since: lastAt - 86_400_000, lastAt, longestPauseMs: 1000};
    return {postgres: postgres && changed(postgres, {work: {...current(postgres)?.work, writing, ...more}})};
  });
}
