import {latest} from '../../source/cluster/sample.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';

/** The boot of a VM, the start of its Docker, and the end that Docker has recorded for the containers that it then started. */
export type RestartTimes = {at: number; dockerAt: number; finishedAt: number};

export function withRestartOfVm1(snapshot: Snapshot, {at, dockerAt, finishedAt}: RestartTimes): Snapshot {
  const hosts = snapshot.hosts.map(host => {
    const listed = latest(host.containers);
    if (host.name !== 'vm1' || listed === undefined) return host;
    const value = listed.value.map(container => ({...container, finishedAt, startedAt: dockerAt + 1000}));
    const containers = {at: listed.at, source: 'docker', value};
    return {...host, containers, boot: {...containers, value: {id: `${at}`, at, dockerAt, needsReboot: false}}};
  });
  return {...snapshot, hosts};
}
