/** What pgaf has tried in the container of a node whose PostgreSQL is down or receives no WAL. */
export type KeeperLook = {
  /** `zombie`: pg_autoctl has not noticed the end of PostgreSQL. `idle`: it does nothing. `copy`: it copies or rewinds the data. */
  stall?: 'zombie' | 'idle' | 'copy';
  /** Since pg_autoctl has last written its state. */
  idleSeconds: number;
  /** Absent if the container names no monitor. */
  reachesMonitor?: boolean;
};

export const keeperLookMark = 'pgaf_keeper';

/** Parses the line `MARK STALL SECONDS STATUS`, in which the status is that of pg_isready. Only the first line counts, because a log follows. */
export function parseKeeperLook(output: string): KeeperLook | undefined {
  const [, stall, seconds, status] = new RegExp(`^${keeperLookMark} (\\S+) (-?\\d+) (\\S+)\n`).exec(output) ?? [];
  if (stall === undefined) return undefined;
  return {
    ...((stall === 'zombie' || stall === 'idle' || stall === 'copy') && {stall}),
    idleSeconds: Number(seconds),
    ...((status === '0' || status === '1' || status === '2') && {reachesMonitor: status !== '2'}),
  };
}
