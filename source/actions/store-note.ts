import type {ClusterNote} from '../cluster/readings/notes/cluster-note.ts';
import {current} from '../cluster/sample.ts';
import {noteStatements} from '../postgres/note-statements.ts';
import type {Situation, Step} from './action.ts';
import {isReachable, nodeLocations} from './checks/cluster-facts.ts';
import {sqlOnNode} from './commands.ts';
import {parallelSteps} from './run/parallel-steps.ts';

/** Stores the note that follows this one on the nodes, except on the host `except`. */
export function storeNoteSteps(
  situation: Situation,
  title: string,
  note: ClusterNote,
  except?: string,
): readonly Step[] {
  const statements = noteStatements(note);
  const reached = nodeLocations(situation).filter(
    place => place.identified && isReachable(place) && place.host.name !== except,
  );
  const answering = reached.filter(({host}) => current(host.postgres) !== undefined);
  // A switchover restarts every node, so for a moment none answers. They are back when these steps run.
  const isRestarting = answering.length === 0;
  return parallelSteps(
    (isRestarting ? reached : answering).map(place => ({
      ...sqlOnNode(situation, place, statements),
      title,
      // A server that forbids ALTER SYSTEM must not prevent the action.
      tolerates: isRestarting ? [1, 2, 3] : [1, 3],
    })),
  );
}
