import {formatLsn} from '../../cluster/lsn.ts';
import {walFileName} from '../../cluster/wal-files.ts';
import {endPrepared, giveUp, psqlProgram, type SqlSession, valueOrThrow, withPsql} from '../../exec/psql-session.ts';
import {shownName} from '../../postgres/table-names.ts';
import {programText} from '../../programs/program-text.ts';
import {literal} from '../../text/quoting.ts';
import type {CopyServers} from '../copy/copy-servers.ts';
import {largeObjectCatalogs} from '../loss.ts';
import {readTables} from '../rows/table-facts.ts';
import {readSchema, type Schema} from '../schema/objects.ts';
import {type ObjectNames, readNames} from '../schema/renames.ts';
import {
  type CommitWindow,
  factsOf,
  type InterleavedCommits,
  type InterleavedHistory,
  parseInterleavedHistory,
} from './interleaved-commits.ts';

/*
 * The two copies differ by the accident, and by all that others have committed in between. The WAL says which rows the others have touched, but not their
 * values. So the later copy replays as a hot standby that halts around each of their turns, and those rows are read there.
 */

export type SchemaState = {schema: Schema; names: ObjectNames};

/** What other transactions have done between the two copies. The file `others` in the folder of the copies has their rows. */
export type OtherTransactions = Omit<InterleavedHistory, 'schemaTurns'> & {
  /** The state at the end of each turn. The last one has none, because the later copy has it. */
  schemaTurns: readonly {isOwn: boolean; state: SchemaState | undefined}[];
};

const stopsAtOnce = 200;

/** The earlier copy has to be open, and the later one still at the same position. */
export function followOthers(
  copies: CopyServers,
  window: CommitWindow,
  note: (line: string) => void,
): Promise<OtherTransactions> {
  return withPsql(copies.before(psqlProgram), async earlier => {
    note('looking for other transactions between the commits');
    await endPrepared(earlier);
    const found = await findTurns(copies, earlier, window);
    const settings = `set pgaf.read = ${literal(programText('undo/read-turn.sql'))}; set pgaf.folder = ${literal(copies.folder)}; set enable_seqscan = off; set jit = off`;
    await earlier.runAll([
      settings,
      ...found.turns.flatMap(turn => (turn.since === undefined ? reading(turn, false) : [])),
    ]);
    const reads = Map.groupBy(
      found.turns.flatMap(turn => [
        ...(turn.since === undefined ? [] : [{stop: turn.since, text: reading(turn, false)}]),
        {stop: turn.until, text: reading(turn, true)},
      ]),
      ({stop}) => stop,
    );
    const dumps = new Set(found.schemaTurns.slice(0, -1).map(({until}) => until));
    const stops = [...new Set([...reads.keys(), ...dumps])].sort((one, other) => Number(one - other));
    const states = new Map<bigint, SchemaState>();
    if (stops[0] !== undefined) {
      const size = BigInt(copies.wal.segmentBytes);
      const first = walFileName(1, window.from / size, copies.wal.segmentBytes);
      valueOrThrow(
        await copies.run(['on_later', 'hold', first, feeding(copies, window.from - (window.from % size), stops[0])]),
      );
      await withPsql(copies.after(psqlProgram), async standby => {
        let texts = [settings];
        for (const [index, stop] of stops.entries()) {
          const fed = `copy (select where false) to program ${literal(feeding(copies, stops[index - 1] ?? stop, stop))}`;
          texts.push(fed, waiting(stop), ...(reads.get(stop) ?? []).map(({text}) => text));
          if (!dumps.has(stop) && (index + 1) % stopsAtOnce !== 0 && index + 1 < stops.length) continue;
          note(`reading what other transactions have written: ${index + 1} of ${stops.length}`);
          await standby.runAll(texts);
          texts = [];
          if (dumps.has(stop))
            states.set(stop, {schema: await readSchema(copies.after), names: await readNames(standby)});
        }
      });
      valueOrThrow(await copies.run(['on_later', 'release']));
    }
    return {...found, schemaTurns: found.schemaTurns.map(({until, isOwn}) => ({isOwn, state: states.get(until)}))};
  });
}

async function findTurns(
  {run, folder, wal, segments}: CopyServers,
  earlier: SqlSession,
  whole: CommitWindow,
): Promise<InterleavedHistory> {
  const database = Number(await earlier.run('select oid from pg_database where datname = current_database()'));
  const firstFiles = Object.values(largeObjectCatalogs).flatMap(oid =>
    whole.files.some(each => each.database === database && each.file === oid)
      ? []
      : {database, oid, file: oid, root: oid},
  );
  const window = {...whole, files: [...whole.files.filter(each => each.database === database), ...firstFiles]};
  const known = new Set(window.files.map(({file}) => `${file}`));
  const unknown = [...(await readTables(earlier)).values()].find(({files}) =>
    files.match(/[1-9]\d*/g)?.some(file => !known.has(file)),
  );
  if (unknown !== undefined) giveUp(`the WAL does not show which transactions have changed ${shownName(unknown)}`);
  const writing = (name: string, lines: readonly string[]) =>
    `copy (select string_to_table(${literal(lines.join())}, ',')) to ${literal(`${folder}/${name}`)}`;
  const links = segments.map(({file, number}) => `${file} ${walFileName(1, number, wal.segmentBytes)}`);
  await earlier.run(writing('facts', factsOf(window)), writing('links', links));
  const variables = [`database=${database}`, `from=${formatLsn(window.from)}`, `to=${formatLsn(window.to)}`].flatMap(
    each => ['-v', each],
  );
  const lines: string[] = [];
  valueOrThrow(
    await run(['find_turns', programText('undo/find-turns.awk'), formatLsn(window.start), ...variables], line =>
      lines.push(line),
    ),
  );
  return (
    parseInterleavedHistory(lines, window, wal.segmentBytes) ??
    giveUp('pg_waldump has not read the WAL up to the last commit')
  );
}

function reading({root, until, rows}: InterleavedCommits, isAfter: boolean): string {
  const turn = JSON.stringify({root, position: `${until}`, isAfter, ...rows});
  return `set pgaf.turn = ${literal(turn)}; do $$ begin execute current_setting('pgaf.read'); end $$`;
}

/** The commands that give the standby some more bytes of the WAL. */
function feeding({folder, wal, segments}: CopyServers, start: bigint, end: bigint): string {
  const size = BigInt(wal.segmentBytes);
  const commands = segments.flatMap(({file, number}) => {
    const [first, last] = [
      Math.max(0, Number(start - number * size)),
      Math.min(wal.segmentBytes, Number(end - number * size)),
    ];
    if (first >= last) return [];
    return `dd if=${folder}/wal/${file} of=pg_wal/${file} bs=64k skip=${first} seek=${first} count=${last - first} iflag=skip_bytes,count_bytes oflag=seek_bytes conv=notrunc status=none`;
  });
  return ['true', ...commands].join(' && ');
}

/** Each commit gives the snapshot up, for which the replay would wait. */
function waiting(stop: bigint): string {
  return `do $$ declare seen pg_lsn; since timestamptz; begin while pg_last_wal_replay_lsn() - '0/0' < ${stop} loop
    if seen is distinct from pg_last_wal_replay_lsn() then seen = pg_last_wal_replay_lsn(); since = now(); end if;
    if now() - since > '5 min' then perform pg_terminate_backend(pg_backend_pid()); end if;
    perform pg_sleep(0.002); commit; end loop; end $$`;
}
