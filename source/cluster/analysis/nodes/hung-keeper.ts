import {duration} from '../../../text/duration.ts';
import type {KeeperInspection} from '../../readings/containers/keeper-inspection.ts';
import {current} from '../../sample.ts';
import type {NodeEvidence} from '../evidence.ts';
import {silentAfterSeconds} from '../failover/countdown.ts';
import {standsStill} from './progress.ts';

/** pg_autoctl may wait this long for a server within one change of state. */
const idleSeconds = 30;

/** What pgaf has tried in the container of a node, while that container runs. */
export function keeperInspectionOf({host, container, containerCurrent}: NodeEvidence): KeeperInspection | undefined {
  return containerCurrent && container?.state === 'running' ? current(host?.keeperLook) : undefined;
}

/** The evidence that pg_autoctl of a node hangs while its PostgreSQL is down. A restart of the container then stops no client. */
export function whyKeeperHangs(node: NodeEvidence): string | undefined {
  const look = keeperInspectionOf(node);
  const isSilent = node.rowCurrent && (node.reportAge ?? 0) > silentAfterSeconds;
  if (look === undefined || !isSilent || node.problem?.kind !== 'postgres-down') return undefined;
  if (look.stall === 'zombie') return 'the postmaster is a zombie, and pg_autoctl still waits for it';
  if (look.stall === 'shutdown') return 'PostgreSQL cannot stop: a session waits for a standby, and none can connect';
  if (node.progress !== undefined) return undefined;
  if (look.stall === 'work') return whyCopyHangs(look);
  // pg_autoctl may have reported since the look, and be busy with a rewind now.
  const idle = Math.min(look.idleSeconds, node.reportAge ?? 0);
  return look.stall === 'idle' && idle >= idleSeconds && look.reachesMonitor === true
    ? 'the monitor answers there, and pg_autoctl does nothing'
    : undefined;
}

/** A restart does not help a process that waits for its disk, or a replay that waits for WAL. */
function whyCopyHangs({work}: KeeperInspection): string | undefined {
  if (work === undefined || !standsStill(work) || work.isAwake || work.phase === 'replay' || work.phase === 'sync')
    return undefined;
  return `${work.phase === 'rewind' ? 'pg_rewind' : 'pg_basebackup'} has received nothing for ${duration(work.stillSeconds)}`;
}
