import {problemOf} from '../sample.ts';
import type {HostSnapshot} from '../snapshot.ts';
import {type NodeEvidence, problemSince} from './evidence.ts';

/** What pgaf cannot see of a group, or of the whole cluster. */
export type BlindSpots = {
  /** The hosts that have neither answered nor failed yet. */
  unheard: readonly string[];
  /** A message on something that pgaf cannot read at the moment. It is no alarm, but the cluster is then not called healthy. */
  unreadable: string | undefined;
  /** Hosts that cannot be reached. */
  unreachable: readonly string[];
};

export function blindSpotsOf(nodes: readonly NodeEvidence[], hosts: readonly HostSnapshot[]): BlindSpots {
  const problems = hosts.map(host => problemOf(host.link) ?? problemSince(host, host.containers));
  const unread = hosts.find(host => problemOf(host.containers) !== undefined);
  const silent = nodes.filter(node => node.pending).map(node => node.host?.name ?? node.name);
  const unseen = hosts.filter(host => host.link === undefined || host.containers === undefined);
  return {
    unheard: [...new Set([...silent, ...unseen.map(host => host.name)])],
    unreadable:
      [...problems, ...nodes.map(node => node.problem)].find(problem => problem !== undefined)?.message ??
      (unread === undefined ? undefined : `${unread.name} is back, and is being read`),
    unreachable: hosts.filter(host => problemOf(host.link) !== undefined).map(host => host.name),
  };
}
