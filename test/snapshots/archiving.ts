import {current} from '../../source/cluster/sample.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {snapshot} from './snapshot.ts';

/** A cluster whose nodes have this `archive_mode`. */
export function archiving(mode: string): Snapshot {
  const withMode = (host: HostSnapshot): HostSnapshot => {
    const setup = current(host.nodeSetup);
    if (setup?.server === undefined) return host;
    const server = {...setup.server, parameters: {archive_mode: {now: mode, next: mode}}};
    return {...host, nodeSetup: {value: {...setup, server}, at: 0, source: 'the test'}};
  };
  return {...snapshot(), hosts: snapshot().hosts.map(withMode)};
}
