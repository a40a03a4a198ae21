import {number, parseJsonObject, text, texts} from '../../../text/json.ts';
import {current, type Sample} from '../../sample.ts';

/** The commands that can be continued. Text from a host becomes a command, so nothing that deletes a cluster or gives up a VM is among them. */
const workVerbs = [
  'add-node',
  'apply',
  'bootstrap',
  'change-passwords',
  'enable-tls',
  'rebuild-monitor',
  'replace-node',
  'restore',
  'update',
] as const;

const workOptions = ['rolling', 'change-addresses', 'remove-access', 'keep-password'] as const;

/** A command that changes the cluster. `operand` is a node or a backup, and `at` the recovery target as it was typed. */
export type WorkCommand = {
  verb: (typeof workVerbs)[number];
  operand?: string | undefined;
  options: readonly (typeof workOptions)[number][];
  at?: string | undefined;
};

/** What every host knows of the last bootstrap or change. The highest `serial` counts, so the note of a host that was away does no harm. */
export type WorkNote = WorkCommand & {
  serial: number;
  by: string;
  /** `creating`: the cluster is new. `finishing`: only the backup, the stored configuration and the watchers are left. */
  phase: (typeof workPhases)[number];
  /** A pgaf works on it now. The host measures this, and the note does not store it. */
  isRunning: boolean;
};

const workPhases = ['creating', 'changing', 'finishing', 'over'] as const;

/** The file beside the Compose file. It is written before that one, so its name has to say whose it is. */
export function workNoteName(cluster: string): string {
  return `${encodeURIComponent(cluster)}.work`;
}

export function workNoteText({isRunning: _isRunning, ...note}: WorkNote): string {
  return JSON.stringify({format: 1, ...note});
}

export function parseWorkNote(source: string, isRunning: boolean): WorkNote | undefined {
  const note = parseJsonObject(source);
  const verb = workVerbs.find(each => each === note?.verb);
  const phase = workPhases.find(each => each === note?.phase);
  const [operand, at] = [text(note?.operand), text(note?.at)];
  if (note?.format !== 1 || verb === undefined || phase === undefined) return undefined;
  if (operand?.startsWith('-') || at?.startsWith('-')) return undefined;
  const options = workOptions.filter(each => texts(note.options).includes(each));
  const [serial, by] = [number(note.serial) ?? 0, text(note.by) ?? 'somebody'];
  return {verb, operand, options, at, serial, by, phase, isRunning};
}

export function newestWorkNote(notes: readonly WorkNote[]): WorkNote | undefined {
  return notes.toSorted(
    (one, other) => other.serial - one.serial || Number(other.isRunning) - Number(one.isRunning),
  )[0];
}

type NotingHosts = {hosts: readonly {work?: Sample<WorkNote | null> | undefined}[]};

export function lastWork({hosts}: NotingHosts): WorkNote | undefined {
  return newestWorkNote(hosts.flatMap(({work}) => current(work) ?? []));
}

/** The work that has begun and has not ended, whether or not it runs now. */
export function unfinishedWork(snapshot: NotingHosts): WorkNote | undefined {
  const note = lastWork(snapshot);
  return note?.phase === 'over' ? undefined : note;
}

export function formatWorkNote({verb, isRunning}: WorkNote): string {
  return `pgaf ${verb} ${isRunning ? 'runs now' : 'is unfinished'}`;
}
