import {number, parseJsonObject, records, text} from '../../../text/json.ts';
import {latest, type Sample} from '../../sample.ts';

/**
 * What operators have decided about whole VMs. Every node keeps it as JSON in a parameter of PostgreSQL, so that any pgaf reads it while the monitor is
 * away. The highest `serial` counts. Times are milliseconds since 1970.
 */
export type ClusterNote = {
  serial: number;
  /** The last planned outage of each server. */
  outages: readonly PlannedOutage[];
  /** The VMs that `pgaf recover` has given up, until they are members again. */
  lost: readonly LostMachine[];
  /** A recovery has begun, and has not ended. */
  isRecovering: boolean;
  /** The node whose VM has got the monitor. A recovery sets it as soon as there is a primary. */
  monitorBeside: string | undefined;
  /** The settings from before a drop, until the node has them again. Only those are noted that the monitor would not restore. */
  dropped?: readonly DroppedNode[];
};

export type DroppedNode = {node: string; wasInQuorum: boolean; syncStandbys: number};

/** `server` is a node, or the container of a monitor that has its own VM. `wasInQuorum` and `syncStandbys` are the settings from before. */
export type PlannedOutage = {
  server: string;
  by: string;
  from: number;
  until: number | undefined;
  wasInQuorum: boolean;
  syncStandbys: number;
};

/** `node` is undefined if the VM had only the monitor. `isCleared`: its old containers are gone, so it may join. */
export type LostMachine = {node: string | undefined; address: string; at: number; isCleared: boolean};

export const noteParameter = 'pgaf.note';

export const emptyNote: ClusterNote = {serial: 0, outages: [], lost: [], isRecovering: false, monitorBeside: undefined};

/** The text of the note that follows this one. */
export function nextNoteText(note: ClusterNote): string {
  return JSON.stringify({format: 1, ...note, serial: note.serial + 1});
}

export function parseClusterNote(source: string | undefined): ClusterNote | undefined {
  const note = source ? parseJsonObject(source) : undefined;
  if (note?.format !== 1) return undefined;
  const dropped = records(note.dropped).map(each => ({
    node: text(each.node) ?? '',
    wasInQuorum: each.wasInQuorum !== false,
    syncStandbys: number(each.syncStandbys) ?? 0,
  }));
  return {
    serial: number(note.serial) ?? 0,
    outages: records(note.outages).map(each => ({
      server: text(each.server) ?? '',
      by: text(each.by) ?? '',
      from: number(each.from) ?? 0,
      until: number(each.until),
      wasInQuorum: each.wasInQuorum !== false,
      syncStandbys: number(each.syncStandbys) ?? 0,
    })),
    lost: records(note.lost).map(each => ({
      node: text(each.node),
      address: text(each.address) ?? '',
      at: number(each.at) ?? 0,
      isCleared: each.isCleared === true,
    })),
    isRecovering: note.isRecovering === true,
    monitorBeside: text(note.monitorBeside),
    ...(dropped.length > 0 && {dropped}),
  };
}

export function newestClusterNote(notes: readonly (ClusterNote | undefined)[]): ClusterNote {
  return notes.reduce<ClusterNote>((newest, each) => (each && each.serial > newest.serial ? each : newest), emptyNote);
}

export function clusterNoteOf({
  hosts,
}: {
  hosts: readonly {postgres: Sample<{note?: ClusterNote}> | undefined}[];
}): ClusterNote {
  return newestClusterNote(hosts.map(({postgres}) => latest(postgres)?.value.note));
}
