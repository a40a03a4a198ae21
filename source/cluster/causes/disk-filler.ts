import {size} from '../../text/size.ts';
import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {servedBy} from '../application/served.ts';
import {advice, type Remedy} from '../remedies/remedy.ts';
import {culpritName, endCulprit} from '../sessions/culprit.ts';
import type {Filesystem} from '../snapshot.ts';

/** Temporary files count when they take this part of the room that would be free without them. */
const noteworthyPart = 0.1;

const limit = 'Keep the application from sending that statement again, or set temp_file_limit for its role';

/** What fills the disk of a node, if it would fill the disk of the next primary too. Undefined if pgaf sees nothing of that kind. */
export function movingFiller(
  evidence: Evidence,
  node: NodeEvidence,
  {freeBytes, holds}: Filesystem,
): {seen: string; remedy: Remedy} | undefined {
  const {temporary, errors = [], unarchived} = servedBy(evidence, node).clients;
  if (holds === 'data' && temporary !== undefined && temporary.bytes > (temporary.bytes + freeBytes) * noteworthyPart) {
    const {bytes, session} = temporary;
    return {
      seen: `temporary files take ${size(bytes)}${session === undefined ? '' : `, most of them those of ${culpritName(session)}`}`,
      remedy: session === undefined ? limit : advice`${endCulprit(node.name, session)}. ${limit}`,
    };
  }
  // PostgreSQL deletes the files of a statement that fails, and its job may start it again.
  const failure = errors.find(({text}) => text.includes('pgsql_tmp'));
  if (holds === 'data' && failure !== undefined) return {seen: `log of ${node.name}: ${failure.text}`, remedy: limit};
  return unarchived === undefined || unarchived.files === 0
    ? undefined
    : {seen: `WAL files that wait for the archive: ${unarchived.files}`, remedy: 'Repair the archive'};
}
