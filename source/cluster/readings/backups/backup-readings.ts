/** A backup that is older than this gets a finding or a warning, because few users can afford to lose that much data. */
export const oldBackupSeconds = 7 * 86_400;

/** What is known about the backups on this machine or a watcher. Times are milliseconds since 1970. */
export type LocalBackups = {
  /** The backups, the newest first. The other fields summarize them. Absent in old recordings. */
  list?: readonly BackupEntry[];
  /** When the newest good backup was taken. */
  checkedAt?: number;
  /** The newest backup that has passed a test restore: when it was taken, when it was tried, and how long its restore took. */
  tried?: {takenAt: number; at: number; seconds: number};
  /** The backups that have not failed, the newest first: when each ended, and where its WAL begins, in bytes. */
  starts?: readonly {at: number; position: number; systemIdentifier: string}[];
  /** Present if the newest backup that was tried has failed. */
  failed?: {name: string; reason: string};
  /** The nodes that the newest backup has avoided. */
  damaged?: readonly DamagedNode[];
};

/** A backup as lists show it. Times are milliseconds since 1970. */
export type BackupEntry = {
  name: string;
  takenAt: number;
  endedAt: number;
  /** Where its WAL begins, in bytes. */
  position: number;
  systemIdentifier: string;
  /** Its size on disk. */
  bytes: number;
  /** It has passed its last test restore, or pg_verifybackup if it has had none. */
  isChecked: boolean;
  /** A bootstrap took it, so it has none of the application's data. */
  isEmpty: boolean;
  /** A schedule took it. */
  isScheduled?: true;
  /** The timer of this machine has copied it from the VMs. */
  isFetched?: true;
  testRestore?: {result: 'passed'; at: number; seconds: number} | {result: 'failed'; at: number; reason: string};
  /** The nodes that it has avoided. */
  damaged?: readonly DamagedNode[];
  /** Who has a copy. Present once the lists of several places are merged. */
  places?: readonly string[];
};

/** A node in whose files a backup or its test restore has found damage. That holds until the node is recloned. */
export type DamagedNode = {node: string; at: number; reason: string};

/** What is known about the backups in the primary's archive. pgBackRest is the only backup tool that pgaf can query. */
export type ArchiveBackups =
  | {tool: 'other'; newestAt?: undefined; oldestAt?: undefined; wal?: undefined}
  | {
      tool: 'pgbackrest';
      stanza: string;
      /** When pgBackRest's newest backup of this cluster ended, in milliseconds since 1970. null if there is no backup. */
      newestAt: number | null;
      oldestAt?: number;
      /** The status of the stanza, such as `no valid backups`. */
      status: string;
      /** A sentence about the backups that do not count, if there are any. */
      leftOut?: string;
      /** The WAL since the newest backup, if it could be listed: the files that are missing, and for how long the oldest unarchived one has waited. */
      wal?: {hole: {first: string; files: number} | null; waitingSeconds: number};
    };

/** The newest backup that is known: when it was made, in milliseconds since 1970, and where it is. */
export type KnownBackup = {at: number; place: string};
