import {type ClusterNote, emptyNote} from '../../source/cluster/readings/notes/cluster-note.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';

/** Gives a note to every node that answers. */
export function withNote(more: Partial<ClusterNote>) {
  const note = {...emptyNote, serial: 1, ...more};
  return (snapshot: Snapshot): Snapshot => ({
    ...snapshot,
    hosts: snapshot.hosts.map(({postgres, ...host}) => ({
      ...host,
      postgres: postgres && 'value' in postgres ? {...postgres, value: {...postgres.value, note}} : postgres,
    })),
  });
}

export function withOutage(server: string, from: number) {
  return withNote({
    outages: [{server, by: 'oncall@laptop', from, until: undefined, wasInQuorum: true, syncStandbys: 1}],
  });
}
