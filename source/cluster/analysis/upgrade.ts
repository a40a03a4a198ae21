import {isLeftBehind, isUpgradeRunning, newestNote, type UpgradeNote} from '../readings/notes/upgrade-note.ts';
import {current} from '../sample.ts';
import type {Snapshot} from '../snapshot.ts';

function newestIn({hosts}: Snapshot): UpgradeNote | undefined {
  return newestNote(hosts.flatMap(({upgrade}) => current(upgrade) ?? []));
}

/** The note of an upgrade that has begun, and has not ended. */
export function runningUpgrade(snapshot: Snapshot): UpgradeNote | undefined {
  const note = newestIn(snapshot);
  return note !== undefined && isUpgradeRunning(note) ? note : undefined;
}

/** The hosts without which an upgrade has continued, and that answer again. */
export function hostsLeftBehind(snapshot: Snapshot): readonly string[] {
  const newest = newestIn(snapshot);
  return snapshot.hosts.flatMap(({name, upgrade}) => {
    const note = current(upgrade);
    return note && newest && isLeftBehind(note, newest) ? name : [];
  });
}

export function formatUpgrade({phase}: UpgradeNote): string {
  return phase.endsWith('back') ? 'the rollback of an upgrade' : 'an upgrade';
}

export const upgradeFix =
  'If `pgaf upgrade` runs somewhere, wait for its end. Otherwise type `pgaf upgrade`: it continues, also without a lost VM';
