import {size} from '../../text/size.ts';
import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import type {ClientsReading} from '../application/clients-reading.ts';
import {nodeClientsOf} from '../application/node-clients.ts';
import {advice, type Fix} from '../fixes/fix.ts';
import {hasTrend} from '../readings/disk/disk-trend.ts';
import {fixToEndSession, formatBlamedSession} from '../sessions/blamed-session.ts';
import {formatClient} from '../sessions/session.ts';
import type {Filesystem} from '../snapshot.ts';

/** Temporary files count when they take this part of the disk space that would be free without them. */
const noteworthyPart = 0.1;

const limit = 'Keep the application from sending that statement again, or set temp_file_limit for its role';

/** `cause` is for the title. Only a filler whose size pgaf has measured has one. */
type Filler = {cause?: string; seen: string; remedy: Fix};

/** What fills the disk of a node, if it would fill the disk of the next primary too. Undefined if pgaf sees nothing of that kind. */
export function movingFiller(evidence: Evidence, node: NodeEvidence, filesystem: Filesystem): Filler | undefined {
  const {errors = [], unarchived} = nodeClientsOf(evidence, node).clients;
  const temporary = temporaryOn(evidence, node, filesystem);
  if (temporary !== undefined) {
    const {bytes, session} = temporary;
    const client = session === undefined ? '' : `, most of them of ${formatClient({...session, address: undefined})}`;
    return {
      cause: `temporary files take ${size(bytes)}${client}`,
      seen: `temporary files take ${size(bytes)}${session === undefined ? '' : `, most of them those of ${formatBlamedSession(session)}`}`,
      remedy: session === undefined ? limit : advice`${fixToEndSession(node.name, session)}. ${limit}`,
    };
  }
  // PostgreSQL deletes the files of a statement that fails, and its job may start it again.
  const failure = errors.find(({text}) => text.includes('pgsql_tmp'));
  if (filesystem.holds === 'data' && failure !== undefined)
    return {seen: `log of ${node.name}: ${failure.text}`, remedy: limit};
  return unarchived === undefined || unarchived.files === 0
    ? undefined
    : {seen: `WAL files that wait for the archive: ${unarchived.files}`, remedy: 'Repair the archive'};
}

function temporaryOn(
  evidence: Evidence,
  node: NodeEvidence,
  {freeBytes, holds}: Filesystem,
): ClientsReading['temporary'] {
  const {temporary} = nodeClientsOf(evidence, node).clients;
  const bytes = holds === 'data' ? (temporary?.bytes ?? 0) : 0;
  return bytes > (bytes + freeBytes) * noteworthyPart ? temporary : undefined;
}

/** The first readings have no trend. But the temporary files of a running statement did not exist when its transaction began. */
export function withKnownPast(evidence: Evidence, node: NodeEvidence, filesystem: Filesystem, at: number): Filesystem {
  const temporary = temporaryOn(evidence, node, filesystem);
  if (hasTrend(filesystem) || temporary?.session?.state !== 'active') return filesystem;
  const {freeBytes} = filesystem;
  const before = {at: at - temporary.session.transactionSeconds * 1000, freeBytes: freeBytes + temporary.bytes};
  return {...filesystem, trend: [before, {at, freeBytes}]};
}
