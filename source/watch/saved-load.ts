import {join} from 'node:path';
import {noServerSums, noStatementSums, serverSums, statementSums} from '../cluster/load/load-totals.ts';
import type {SlowTimes, SuspectChange} from '../cluster/load/node-load.ts';
import {emptyBaseline, type UsualLoad} from '../cluster/load/usual-load.ts';
import {replaceFile, textOfFile} from '../config/state-files.ts';
import {type JsonObject, number, parseJsonObject, record, records, text, texts} from '../text/json.ts';

/** What is usual for each server of a cluster, by a key that names its group and its role. */
export type UsualLoads = {
  get(key: string): UsualLoad;
  set(key: string, usual: UsualLoad): void;
  /** Takes over what another pgaf has watched for longer, and a slowdown that it has seen later. `source` is the text of its file. */
  merge(source: string): void;
};

export const loadFileName = 'load.json';

/** While a server is slow or pgaf knows little of it, another pgaf may need the news soon. */
const [soonMs, laterMs] = [4000, 60_000];
/** An application may have become another one in this time. */
const forgottenMs = 14 * 86_400_000;

/** Keeps what is usual beside the recordings of a cluster, for the next pgaf. Without a folder, it lasts only as long as this one. */
export function savedLoads(folder: string | undefined, now: () => number): UsualLoads {
  const file = folder && join(folder, loadFileName);
  let loads: Map<string, UsualLoad> | undefined;
  let savedAt = now();
  const all = () => {
    loads ??= file === undefined ? new Map() : parseLoads(textOfFile(file), now());
    return loads;
  };
  return {
    get: key => all().get(key) ?? emptyBaseline,
    merge(source) {
      for (const [key, other] of parseLoads(source, now())) {
        const own = all().get(key) ?? emptyBaseline;
        const {slowdown} = (other.slowdown?.seenAt ?? 0) > (own.slowdown?.seenAt ?? 0) ? other : own;
        const longer = other.tally.server.seconds > own.tally.server.seconds ? other : own;
        const {changes} = (other.changes?.at(-1)?.at ?? 0) > (own.changes?.at(-1)?.at ?? 0) ? other : own;
        all().set(key, {...longer, ...(slowdown && {slowdown}), ...(changes && {changes})});
      }
    },
    set(key, usual) {
      const before = all().get(key);
      if (usual === (before ?? emptyBaseline)) return;
      all().set(key, usual);
      const isUrgent = (usual.slowdown ?? before?.slowdown) !== undefined || usual.tally.server.seconds < 120;
      const isOver = before?.slowdown !== undefined && usual.slowdown === undefined;
      const isNews = isOver || usual.changes !== before?.changes;
      if (file === undefined || (!isNews && Math.abs(now() - savedAt) < (isUrgent ? soonMs : laterMs))) return;
      savedAt = now();
      // If this fails, the next pgaf only does not know what is usual.
      replaceFile(file, encodeLoads(all(), savedAt));
    },
  };
}

export function encodeLoads(loads: ReadonlyMap<string, UsualLoad>, at: number): string {
  const servers = [...loads].map(([key, {tally, ...rest}]) => {
    return {key, ...rest, server: tally.server, statements: [...tally.statements].map(([id, sums]) => ({id, ...sums}))};
  });
  const rounded = (_key: string, value: unknown) =>
    typeof value === 'number' ? Math.round(value * 1000) / 1000 : value;
  return `${JSON.stringify({format: 1, at, servers}, rounded)}\n`;
}

/** Anything that is not a file of `encodeLoads` counts as no knowledge. */
export function parseLoads(source: string, now: number): Map<string, UsualLoad> {
  const file = parseJsonObject(source.trim());
  const isCurrent = file?.format === 1 && now - (number(file.at) ?? 0) < forgottenMs;
  return new Map(records(isCurrent ? file.servers : []).map(row => [text(row.key) ?? '', parseUsual(row)]));
}

function parseUsual(row: JsonObject): UsualLoad {
  const statements = records(row.statements).map(
    each => [text(each.id) ?? '', sumsOf(each, statementSums, noStatementSums)] as const,
  );
  const slowdown = record(row.slowdown);
  const [since, seenAt] = [number(slowdown.since), number(slowdown.seenAt)];
  return {
    tally: {server: sumsOf(record(row.server), serverSums, noServerSums), statements: new Map(statements)},
    clients: texts(row.clients),
    ...(row.changes !== undefined && {changes: records(row.changes).map(parseChange)}),
    ...(since !== undefined &&
      seenAt !== undefined && {
        slowdown: {
          startedAt: number(slowdown.startedAt) ?? 0,
          since,
          seenAt,
          isLossy: slowdown.isLossy === true,
          resentPart: number(slowdown.resentPart) ?? 0,
          changes: records(slowdown.changes).map(parseChange),
          times: parseTimes(record(slowdown.times)),
        },
      }),
  };
}

function parseTimes(row: JsonObject): SlowTimes | undefined {
  const ms = number(row.ms);
  return ms === undefined ? undefined : {of: row.of === 'read' ? 'read' : 'write', ms, usualMs: number(row.usualMs)};
}

function sumsOf<Name extends string>(
  row: JsonObject,
  names: readonly Name[],
  none: Record<Name, number>,
): Record<Name, number> {
  const sums = {...none};
  for (const name of names) sums[name] = Math.max(0, number(row[name]) ?? 0);
  return sums;
}

function parseChange(row: JsonObject): SuspectChange {
  const [command, statement] = [text(row.command), text(row.text)];
  return {
    at: number(row.at) ?? 0,
    words: text(row.words) ?? '',
    ...(command && {command}),
    ...(statement && {text: statement}),
  };
}
