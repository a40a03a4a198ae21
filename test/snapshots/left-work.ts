import type {WorkNote} from '../../source/cluster/readings/notes/work-note.ts';

/** The note of a bootstrap whose pgaf was killed. */
export function leftWork(more: Partial<WorkNote> = {}): WorkNote {
  return {verb: 'bootstrap', options: [], serial: 1, by: 'ann@laptop', phase: 'creating', isRunning: false, ...more};
}
