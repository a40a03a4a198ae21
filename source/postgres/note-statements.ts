import {type ClusterNote, nextNoteText, noteParameter} from '../cluster/readings/notes/cluster-note.ts';
import {type AlertSilence, silenceParameter, silenceText} from '../cluster/readings/notes/silence.ts';
import {literal} from '../text/quoting.ts';

/** Stores the next note on one node. */
export function noteStatements(note: ClusterNote): readonly string[] {
  return storing(noteParameter, nextNoteText(note));
}

export function silenceStatements(silence: AlertSilence): readonly string[] {
  return storing(silenceParameter, silenceText(silence));
}

/** These also work on a standby. Before PostgreSQL 17, ALTER SYSTEM needs a session that knows the parameter. */
function storing(parameter: string, value: string): readonly string[] {
  return [`set ${parameter} = ''`, `alter system set ${parameter} = ${literal(value)}`, 'select pg_reload_conf()'];
}
