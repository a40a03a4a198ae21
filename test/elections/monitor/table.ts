import type {ReplicationState} from '../../../source/cluster/replication-state.ts';

/** A row of pgautofailover.node, with the guard's standing. Times are seconds of the model's clock. */
export type Row = {
  id: number;
  goal: ReplicationState;
  reported: ReplicationState;
  running: boolean;
  sync: string;
  timeline: number;
  lsn: number;
  health: 0 | 1;
  priority: number;
  quorum: boolean;
  standing: string | null;
  /** Its row of pgaf.lease. */
  lease?: {renewedAt: number; heldSince: number | undefined; endsAt: number} | undefined;
  reportAt: number;
  walAt: number;
  checkAt: number;
  changeAt: number;
};

export type MonitorEvent = Pick<Row, 'id' | 'goal' | 'reported' | 'timeline' | 'lsn' | 'priority' | 'quorum'> & {
  at: number;
  description: string;
};

/** All that a monitor has stored. The model owns it, and the real extension changes it. */
export type MonitorTables = {rows: Row[]; syncStandbys: number; events: MonitorEvent[]};

/** The monitor's clock and its timeouts, in seconds. */
export type Timing = {now: number; startedAt: number; unhealthy: number; demote: number};

export type Report = Pick<Row, 'id' | 'reported' | 'running' | 'sync' | 'timeline' | 'lsn'>;
