import {targetLines} from '../../backup/archive/recovery.ts';
import {type DatabaseClient, psqlProgram, valueOrThrow, withPsql} from '../../exec/psql-session.ts';
import {presentTimeline} from '../available-wal.ts';
import {doubtsOf} from '../doubts.ts';
import {followOthers} from '../others/follow-others.ts';
import {type Accident, findAccident} from '../revert/accident.ts';
import {readNames} from '../schema/renames.ts';
import type {UndoTarget} from '../undo-target.ts';
import type {CopyServers} from './copy-servers.ts';

/** Replays the later copy through the accident, and compares it with the earlier one. */
export async function compareCopies(
  copies: CopyServers,
  primary: DatabaseClient,
  moment: UndoTarget,
  note: (line: string) => void,
): Promise<Accident> {
  const {before, folder, wal} = copies;
  const {span, end, window, table, isGuess} = moment;
  if (span === undefined || end === undefined) return findAccident({before, after: undefined, folder}, table, note);
  const others = window && (await followOthers(copies, window, note));
  note('replaying the WAL to just after the accident');
  valueOrThrow(
    await copies.run([
      'on_later',
      'open',
      wal.role,
      targetLines({timeline: presentTimeline(wal), target: {after: end}}),
    ]),
  );
  const names = await withPsql(primary(psqlProgram), readNames);
  return findAccident(
    {before, after: {database: copies.after, span, others}, folder, names, isGuess, doubts: doubtsOf(moment)},
    table,
    note,
  );
}
