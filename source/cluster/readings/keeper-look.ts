/** `findStallFunction` says what each means. */
const stalls = ['zombie', 'shutdown', 'idle', 'copy'] as const;

/** What pgaf has tried in the container of a node whose PostgreSQL is down or receives no WAL. */
export type KeeperLook = {
  stall?: (typeof stalls)[number];
  /** Since pg_autoctl has last written its state. */
  idleSeconds: number;
  /** Absent if the container names no monitor. */
  reachesMonitor?: boolean;
};

export const keeperLookMark = 'pgaf_keeper';

/** Parses the line `MARK STALL SECONDS STATUS`, in which the status is that of pg_isready. Only the first line counts, because a log follows. */
export function parseKeeperLook(output: string): KeeperLook | undefined {
  const [, word, seconds, status] = new RegExp(`^${keeperLookMark} (\\S+) (-?\\d+) (\\S+)\n`).exec(output) ?? [];
  if (word === undefined) return undefined;
  const stall = stalls.find(each => each === word);
  return {
    ...(stall !== undefined && {stall}),
    idleSeconds: Number(seconds),
    ...((status === '0' || status === '1' || status === '2') && {reachesMonitor: status !== '2'}),
  };
}
