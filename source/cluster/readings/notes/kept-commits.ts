/** Data with commits that the primary lacks, which a node has kept through a rewind or a reclone. `source/programs/recovery/kept-commits.sh` writes it. */
export type KeptCommits = {
  /** Its directory in the container. */
  folder: string;
  /** How many commits it has, up to `listedCommits`. 0 if that is not known. */
  commits: number;
  ageSeconds: number;
  /** Without the data files, there is only the WAL. */
  hasData: boolean;
  /** Synchronous replication was on. That alone does not show that no standby has acknowledged the commits. */
  waitedForStandby: boolean;
  /** The monitor's guard has confirmed that the primary has every commit that a standby has acknowledged. */
  hasProof?: boolean;
};

export const listedCommits = 10_000;

/** After this time, the start script deletes the data that has a proof. */
export const keptDays = 14;

/** An older start script also deletes data that has no proof, if `waitedForStandby` is set. */
export const firstRevisionWithProof = 8;
