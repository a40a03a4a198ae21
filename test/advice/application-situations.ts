import type {ClientsReading} from '../../source/cluster/application/clients-reading.ts';
import type {FindingCode} from '../../source/cluster/codes/finding-code.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {message} from '../cluster/example-clients.ts';
import type {Staged} from './staged.ts';

/** The simulated cluster has no roles and no log. test/lab/truth follows these remedies on a real one. */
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
} satisfies Partial<Record<FindingCode, Staged>>;

function withClients(more: Partial<ClientsReading>): (snapshot: Snapshot) => Snapshot {
  const value = {setupStamp: '', clients: {only: {role: 'shop'}, ...more}};
  return snapshot => ({
    ...snapshot,
    hosts: snapshot.hosts.map(host =>
      host.name === 'vm1' ? {...host, seldom: {value, at: host.postgres?.at ?? 0, source: 'the test'}} : host,
    ),
  });
}
