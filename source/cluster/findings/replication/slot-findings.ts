import {duration} from '../../../text/duration.ts';
import {size} from '../../../text/size.ts';
import {quotedName} from '../../../text/words.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {inMaintenance} from '../../analysis/failover/election.ts';
import {networkFaultOf, networkFix} from '../../analysis/hosts/failed-probes.ts';
import type {RuleFinding, Severity} from '../../assessment.ts';
import {dropIfLost} from '../../fixes/drop-fix.ts';
import {advice, asConditional, type Fix, fixAction} from '../../fixes/fix.ts';
import {fixToRestoreNode} from '../../fixes/restore-node.ts';
import {dropSlot} from '../../fixes/sql-fixes.ts';
import {slotGrowth} from '../../readings/disk/slot-trend.ts';
import {current, latest, problemOf} from '../../sample.ts';
import type {ReplicationSlot} from '../../servers/postgres-reading.ts';
import type {Filesystem} from '../../snapshot.ts';

/** A slot that retains less WAL than both of these limits is ignored. Every restart of a standby retains that much for a while. */
const noteworthy = {bytes: 1024 ** 3, part: 0.05};
/** A slot gets a finding when it holds more than the fraction `taken` of the space that could be free, or fills the disk in `soon` seconds. */
const taken = {warning: 0.2, critical: 0.5};
const soon = {warning: 86_400, critical: 3600};

/** Reports inactive replication slots before they fill the disk, judged by the size and the growth of the WAL that they retain. */
export function slotFindings(evidence: Evidence): readonly RuleFinding[] {
  return evidence.nodes.flatMap(node => [
    ...(node.postgres?.slots ?? []).flatMap(slot => (isLost(slot) ? lostWal(evidence, node, slot) : [])),
    ...unreadSlots(node).flatMap(slot => {
      const disk = diskOf(node);
      const limit = limitBefore(node, slot, disk);
      const severity = isLost(slot) ? undefined : severityOf(slot, disk, limit);
      return severity === undefined ? [] : [finding(evidence, node, slot, severity, disk, limit)];
    }),
  ]);
}

/** Because of max_slot_wal_keep_size, PostgreSQL has removed WAL that the reader of this slot had not confirmed. */
function isLost({active, walStatus}: ReplicationSlot): boolean {
  return !active && walStatus === 'lost';
}

function lostWal(evidence: Evidence, node: NodeEvidence, slot: ReplicationSlot): readonly RuleFinding[] {
  const standby = evidence.nodes.find(each => slot.nodeId !== undefined && numberOf(each) === slot.nodeId);
  const lost = `${node.name} itself: the WAL for replication slot ${slot.name} is lost`;
  const unusable = {code: 'lost-slot', severity: 'warning', node: node.name, evidence: [lost]} as const;
  if (slot.nodeId === undefined)
    return [
      {
        ...unusable,
        title: `replication slot ${slot.name} on ${node.name} has lost its WAL`,
        remedy: advice`Its reader, ${readerOf(slot)}, cannot continue. Drop the slot, ${dropSlot(node, slot.name, slot.database)}. Then set up the reader again`,
      },
    ];
  if (standby === undefined) return [];
  if (node.postgres?.inRecovery === false) return [needsLostWal(standby, node, lost)];
  // pg_autoctl neither advances a lost slot on a standby, nor replaces it. That happens while a long clone reports no position.
  return standby.postgres?.receiverStatus === 'streaming' || standby.postgres?.inRecovery === false
    ? [
        {
          ...unusable,
          title: `${node.name} keeps no WAL for ${standby.name}, which may need it after a failover`,
          remedy: advice`Drop the slot, ${dropSlot(node, slot.name, slot.database)}. pg_autoctl creates it again`,
        },
      ]
    : [];
}

function needsLostWal(standby: NodeEvidence, primary: NodeEvidence, lost: string): RuleFinding {
  const {name, host, gone, row} = standby;
  const reclone = fixAction('reclone', name);
  const mayWin = (row?.candidatePriority ?? 0) > 0 && latest(host?.nodeDisk)?.value.awaitsReplay !== true;
  return {
    code: 'R25',
    severity: 'warning',
    node: name,
    title: `${name} needs WAL that ${primary.name} no longer has`,
    evidence: [lost, ...(mayWin ? [`a failover would not complete if the monitor chose ${name}`] : [])],
    remedy:
      gone !== null || problemOf(host?.link) !== undefined
        ? advice`Once ${host?.name ?? name} is back, copy the data of ${primary.name} again: ${asConditional(reclone)}`
        : advice`Copy the data of ${primary.name} again: ${reclone}`,
  };
}

/** Whether another node has removed the WAL that this one needs next. */
export function hasLostItsWal({nodes}: {nodes: readonly NodeEvidence[]}, node: NodeEvidence): boolean {
  const isItsSlot = ({nodeId}: ReplicationSlot) => nodeId !== undefined && nodeId === numberOf(node);
  return nodes.some(({postgres}) => postgres?.slots.some(slot => isLost(slot) && isItsSlot(slot)));
}

/** The size at which max_slot_wal_keep_size takes the WAL of a slot away, if that comes before the disk is full. */
function limitBefore(node: NodeEvidence, slot: ReplicationSlot, disk: Filesystem | undefined): number | undefined {
  const {slotLimitBytes, wal} = latest(node.host?.nodeSetup)?.value.server ?? {};
  if (slotLimitBytes === undefined || disk === undefined) return undefined;
  const limit = Math.max(slotLimitBytes, wal?.keptBytes ?? 0);
  return limit - (slot.retainedBytes ?? 0) < disk.freeBytes ? limit : undefined;
}

/** The inactive replication slots of a node. Slots for other nodes count only on the primary, because pg_autoctl advances them on a standby. */
export function unreadSlots({postgres}: NodeEvidence): readonly ReplicationSlot[] {
  return (postgres?.slots ?? []).filter(
    slot => !slot.active && (slot.nodeId === undefined || postgres?.inRecovery === false),
  );
}

/** The filesystem that holds a node's pg_wal. */
function diskOf({host}: NodeEvidence): Filesystem | undefined {
  const disks = current(host?.nodeDisk)?.filesystems ?? [];
  return disks.find(({holds}) => holds === 'WAL') ?? disks[0];
}

function severityOf(
  slot: ReplicationSlot,
  disk: Filesystem | undefined,
  limit: number | undefined,
): Severity | undefined {
  const kept = slot.retainedBytes ?? 0;
  if (kept < Math.min(noteworthy.bytes, (disk?.totalBytes ?? Number.POSITIVE_INFINITY) * noteworthy.part))
    return undefined;
  const part = disk === undefined ? 0 : kept / (kept + disk.freeBytes);
  const left = secondsLeft(slot, disk, limit) ?? Number.POSITIVE_INFINITY;
  if (limit !== undefined)
    return kept > limit / 2 || part > taken.warning || left < soon.warning ? 'warning' : undefined;
  if (part > taken.critical || left < soon.critical) return 'critical';
  return part > taken.warning || left < soon.warning ? 'warning' : undefined;
}

function secondsLeft(
  slot: ReplicationSlot,
  disk: Filesystem | undefined,
  limit: number | undefined,
): number | undefined {
  const growth = slotGrowth(slot);
  const bytes = limit === undefined ? disk?.freeBytes : limit - (slot.retainedBytes ?? 0);
  return growth === undefined || bytes === undefined ? undefined : bytes / growth;
}

function finding(
  evidence: Evidence,
  node: NodeEvidence,
  slot: ReplicationSlot,
  severity: Severity,
  disk: Filesystem | undefined,
  limit: number | undefined,
): RuleFinding {
  const left = secondsLeft(slot, disk, limit);
  const end = limit === undefined ? 'the disk is full' : 'it reaches its limit';
  const growth = slotGrowth(slot);
  return {
    code: 'slot-keeps-wal',
    severity,
    node: node.name,
    title: `replication slot ${slot.name} keeps ${size(slot.retainedBytes ?? 0)} of WAL on ${node.name}${left === undefined ? '' : `: ${end} in about ${duration(left)}`}`,
    evidence: [
      `nothing reads from this slot${growth === undefined ? '' : `, and its WAL grows by ${size(growth)} a second`}`,
      ...(disk === undefined ? [] : [`${size(disk.freeBytes)} is free on ${disk.mount}`]),
      limit === undefined
        ? 'PostgreSQL stops when this disk is full'
        : `beyond ${size(limit)} (max_slot_wal_keep_size) the slot loses its WAL, and its reader needs a new copy`,
    ],
    remedy: slotFix(evidence, node, slot),
  };
}

/** The fix for a slot that retains WAL. It also says what is lost if the slot is dropped. */
export function slotFix(evidence: Evidence, node: NodeEvidence, slot: ReplicationSlot): Fix {
  const standby = slot.nodeId === undefined ? undefined : evidence.nodes.find(each => numberOf(each) === slot.nodeId);
  if (standby !== undefined) {
    const back = inMaintenance(standby) ? fixAction('maintenance-off', standby.name) : fixToRestoreNode(standby);
    const probed = networkFaultOf(evidence, standby);
    const drop = dropIfLost(standby, {options: ['lost']});
    if (drop === undefined)
      return advice`The slot is for ${standby.name}. Bring it back: ${probed === undefined ? back : networkFix(probed)}`;
    return advice`The slot is for ${standby.name}. Bring it back: ${back}. If it is gone for good: ${drop}, which removes the slot too`;
  }
  // The monitor's reading is old, so the slot may belong to a node that has joined since.
  if (slot.nodeId !== undefined && evidence.monitor?.current !== true)
    return `The slot is for node ${slot.nodeId} of pg_auto_failover, and the monitor does not say which one that is. Do not drop the slot: the node needs it to catch up`;
  const drop = dropSlot(node, slot.name, slot.database);
  if (slot.nodeId !== undefined)
    return advice`Node ${slot.nodeId}, which needed the slot, has left the cluster. Drop the slot, ${drop}`;
  return advice`Start the reader of ${slot.name}, ${readerOf(slot)}. If nothing needs it any more: ${asConditional(drop)}. ${lossOf(slot)}`;
}

/** The id of a node, from the monitor's row or else from the state file in its container. */
function numberOf({row, host}: NodeEvidence): number | undefined {
  return row?.id ?? latest(host?.identity)?.value.nodeId;
}

/** Describes the likely consumer of a slot that belongs to no node, judged by the type of the slot. */
export function readerOf({type, plugin, database}: ReplicationSlot): string {
  if (type !== 'logical') return 'such as barman, pg_receivewal or a standby that somebody created manually';
  return `such as Debezium or a subscription (plugin ${nameOf(plugin)}, database ${nameOf(database)})`;
}

function nameOf(name: string | undefined): string {
  return name === undefined ? '?' : quotedName(name);
}

function lossOf({type}: ReplicationSlot): string {
  return type === 'logical'
    ? 'Without the slot its reader misses changes, and needs a new snapshot of the tables'
    : 'Without the slot its reader misses WAL: backups need a new base backup before they can restore again';
}
