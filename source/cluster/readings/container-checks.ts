/** Facts about a container beside its disks, such as its memory and certificate. An absent field is not known. */
export type ContainerChecks = {
  memory?: MachineMemory;
  /** Absent without a limit. */
  containerMemory?: ContainerMemory;
  /** The one that PostgreSQL shows to clients; absent without TLS. Milliseconds since 1970. */
  certificate?: {expiresAt: number; isSelfSigned: boolean};
  /** pg_autoctl's state is on a volume: a new container finds it (R16). */
  keepsState?: boolean;
  /** pg_autoctl's pidfile is on a disk: it is still there after a power cut (R36). */
  keepsPidfile?: boolean;
};

/** Processes that the kernel has ended because no memory was left. */
type Kills = {
  killed: number;
  /** When there were more of them than at the reading before; this machine's clock. */
  killedAt?: number;
};

/** The memory of the whole machine, with the kills since it started. */
export type MachineMemory = Kills & {totalBytes: number; availableBytes: number};

/** The limit of a container, the most that it has used, and the kills since it started. */
export type ContainerMemory = Kills & {limitBytes: number; peakBytes?: number};

/** The memory with the time at which the kernel last ended a process, as far as looks have shown it. */
export function withKills<T extends Kills>(before: T | undefined, after: T, at: number): T & Kills {
  if (before === undefined || after.killed < before.killed) return after;
  const killedAt = after.killed > before.killed ? at : before.killedAt;
  return killedAt === undefined ? after : {...after, killedAt};
}
