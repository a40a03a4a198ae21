import type {KeptCommits} from '../notes/kept-commits.ts';

/** Facts about a container beside its disks, such as its memory and certificate. An absent field is not known. */
export type ContainerChecks = {
  memory?: MachineMemory;
  /** Absent if the container has no memory limit. */
  containerMemory?: ContainerMemory;
  /** The resources that are at least half used. */
  limits?: readonly ResourceLimit[];
  /** How many files each process of PostgreSQL may have open, and how far it may raise that. */
  openFilesLimit?: {soft: number; hard: number};
  /** The TLS certificate that PostgreSQL shows to clients. Absent without TLS. `expiresAt` is in milliseconds since 1970. */
  certificate?: {expiresAt: number; isSelfSigned: boolean};
  /** Whether pg_autoctl's state is on a volume, so that a recreated container still has it (R16). */
  keepsState?: boolean;
  /** Whether pg_autoctl's pidfile is on a disk, so that it survives a power cut (R36). */
  keepsPidfile?: boolean;
  /** The revision of pgaf's start script, if the container has one. */
  gateRevision?: number;
  /** The container runs without the automatic repairs. */
  repairsAreOff?: true;
  /** In an election, this node reports only after it has replayed all WAL that it has received. */
  awaitsReplay?: true;
  /** The old data in PGDATA.kept. Absent before revision 7 of the start script. */
  keptCommits?: readonly KeptCommits[];
  /** What that script has repaired in the last minutes, the oldest first. */
  repairs?: readonly AutomaticRepair[];
};

/** `at` is in milliseconds since 1970, by the clock of the host. A newer script may have codes that this pgaf does not know. */
export type AutomaticRepair = {at: number; ageSeconds: number; code: string; hasFailed: boolean};

export const limitedResources = [
  'processes',
  'memory',
  'shared-memory',
  'open-files',
  'threads',
  'connections',
] as const;

/** The use of a resource, against the limit of the container or of its machine. */
export type ResourceLimit = {resource: (typeof limitedResources)[number]; used: number; limit: number};

/** The processes that the kernel has killed for lack of memory. */
type Kills = {
  killed: number;
  /** When pgaf last saw the number of killed processes rise, by the local clock. */
  killedAt?: number;
};

/** The memory of the whole machine, with the number of out-of-memory kills since its boot. */
export type MachineMemory = Kills & {totalBytes: number; availableBytes: number};

/** A container's memory limit, its peak memory, and the number of out-of-memory kills since its start. */
export type ContainerMemory = Kills & {limitBytes: number; peakBytes?: number};

/** Adds `killedAt` to a memory reading: the time of the last reading in which the number of killed processes rose. */
export function withKills<T extends Kills>(before: T | undefined, after: T, at: number): T & Kills {
  if (before === undefined || after.killed < before.killed) return after;
  const killedAt = after.killed > before.killed ? at : before.killedAt;
  return killedAt === undefined ? after : {...after, killedAt};
}
