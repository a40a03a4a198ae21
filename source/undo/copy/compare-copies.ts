import {targetLines} from '../../backup/archive/recovery.ts';
import {type Accident, findAccident} from '../bring-back/accident.ts';
import type {Moment} from '../moment.ts';
import {followOthers} from '../others/follow-others.ts';
import {type Database, must, psqlProgram, withPsql} from '../psql.ts';
import {presentTimeline} from '../reach.ts';
import {readNames} from '../schema/renames.ts';
import type {CopyServers} from './copy-servers.ts';

/** Replays the later copy through the accident, and compares it with the earlier one. */
export async function compareCopies(
  copies: CopyServers,
  primary: Database,
  moment: Moment,
  note: (line: string) => void,
): Promise<Accident> {
  const {before, folder, wal} = copies;
  const {span, end, window, table, isGuess} = moment;
  if (span === undefined || end === undefined) return findAccident({before, after: undefined, folder}, table, note);
  const others = window && (await followOthers(copies, window, note));
  note('replaying the WAL to just after the accident');
  must(
    await copies.run([
      'on_later',
      'open',
      wal.role,
      targetLines({timeline: presentTimeline(wal), target: {after: end}}),
    ]),
  );
  const names = await withPsql(primary(psqlProgram), readNames);
  return findAccident({before, after: {database: copies.after, span, others}, folder, names, isGuess}, table, note);
}
