import {duration} from '../../../text/duration.ts';
import {size} from '../../../text/size.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {isReadyStandby} from '../../analysis/failover/fault-tolerance.ts';
import {fullBytes} from '../../analysis/replication/writable.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding, Severity} from '../../assessment.ts';
import {movingFiller, withKnownPast} from '../../causes/disk-filler.ts';
import {freeParts} from '../../disk-budget.ts';
import {advice, type Fix, fixAction, joinFixes} from '../../fixes/fix.ts';
import {dataCopyOn} from '../../readings/backups/data-copies.ts';
import {fillRate, freePart, secondsUntilFull} from '../../readings/disk/disk-trend.ts';
import {databaseBytes} from '../../readings/disk/table-sizes.ts';
import {current, latest, type Sample} from '../../sample.ts';
import type {ReplicationSlot} from '../../servers/postgres-reading.ts';
import type {DiskReading, Filesystem, HostSnapshot} from '../../snapshot.ts';
import {readAge} from '../../verdict/node-facts.ts';
import {switchoverSeconds} from '../../writes/usual-switchover.ts';
import {slotFix, unreadSlots} from '../replication/slot-findings.ts';

/** A disk gets a finding when its free fraction is below `low`, or when it will be full in fewer seconds than `soon`. */
const low = {warning: freeParts.stored, critical: freeParts.temporary};
const soon = {warning: 3600, critical: 900};

/** A disk reading that is older than this many seconds is ignored. Three newer readings should have arrived by then. */
const currentForSeconds = 90;

/** Reports disks that are full or soon will be (R32). */
export function diskFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  return evidence.snapshot.hosts.flatMap(host =>
    disksOf(evidence, host).flatMap(disk => {
      const filler = disk.node && movingFiller(evidence, disk.node, disk.filesystem);
      const severity =
        severityOf(disk, host) ?? (filler?.cause !== undefined && fillsSoon(disk) ? 'warning' : undefined);
      if (severity === undefined) return [];
      const first = filler === undefined ? switchoverFix(evidence, situations, disk) : [filler.remedy];
      const found = finding(host, disk, {
        severity,
        remedy: joinFixes([...first, ...diskSpaceFixes(evidence, host, disk)], '. '),
      });
      return [
        {
          ...found,
          ...obstacleOf(situations, disk),
          title: filler?.cause === undefined ? found.title : `${found.title}; ${filler.cause}`,
          evidence: filler === undefined ? found.evidence : [filler.seen, ...found.evidence],
        },
      ];
    }),
  );
}

/** Writes that meet a full disk of the primary are rolled back. The log may be on that disk, and then shows nothing. */
function obstacleOf(situations: readonly GroupSituation[], {node, filesystem}: Disk): Pick<RuleFinding, 'obstacle'> {
  const isPrimary = situations.some(({group}) => node !== undefined && group.primary?.name === node.name);
  return isPrimary && filesystem.freeBytes < fullBytes
    ? {obstacle: {to: 'writes', sign: 'closed', countsIf: 'rollbacks'}}
    : {};
}

/** A filesystem of a host, and whose data it holds: a node's, the monitor's, or both. */
type Disk = {
  filesystem: Filesystem;
  node: NodeEvidence | undefined;
  monitor: boolean;
  reading: DiskReading;
  source: string;
  age: number;
};

function disksOf(evidence: Evidence, host: HostSnapshot): readonly Disk[] {
  const node = evidence.nodeOn(host);
  const ofNode = disksIn(evidence, host.nodeDisk, {node, monitor: false});
  const ofMonitor = disksIn(evidence, host.monitorDisk, {node: undefined, monitor: true});
  const shared = (disk: Disk) => ofMonitor.some(other => isSame(disk.filesystem, other.filesystem));
  return [
    ...ofNode.map(disk => (shared(disk) ? {...disk, monitor: true} : disk)),
    ...ofMonitor.filter(disk => !ofNode.some(other => isSame(disk.filesystem, other.filesystem))),
  ];
}

function disksIn(
  evidence: Evidence,
  sample: Sample<DiskReading> | undefined,
  holder: Pick<Disk, 'node' | 'monitor'>,
): readonly Disk[] {
  const reading = current(sample);
  if (sample === undefined || reading === undefined) return [];
  const age = Math.max(0, (evidence.now - sample.at) / 1000);
  if (age > currentForSeconds) return [];
  return reading.filesystems.map(filesystem => ({
    filesystem: holder.node === undefined ? filesystem : withKnownPast(evidence, holder.node, filesystem, sample.at),
    ...holder,
    reading,
    source: sample.source,
    age,
  }));
}

/** Whether two containers see the same filesystem. A disk of the host has the same device name in both. */
function isSame(one: Filesystem, other: Filesystem): boolean {
  return one.device === other.device && one.totalBytes === other.totalBytes;
}

function severityOf({filesystem, age, reading}: Disk, host: HostSnapshot): Severity | undefined {
  const free = freePart(filesystem);
  const left = (secondsUntilFull(filesystem) ?? Number.POSITIVE_INFINITY) - age;
  if (free < low.critical || left < soon.critical) return 'critical';
  // A temporary copy of pgaf's own may use the space down to the critical level.
  const isLent = filesystem.holds === 'data' && [reading.ownCopy, dataCopyOn(host)].includes('temporary');
  return (free < low.warning && !isLent) || left < soon.warning ? 'warning' : undefined;
}

/** Whether the disk will soon be full at its present rate, even if over half of it is free. */
function fillsSoon({filesystem}: Disk): boolean {
  return filesystem.freeBytes < (fillRate(filesystem) ?? 0) * soon.critical;
}

function isFull({filesystem, age}: Disk): boolean {
  return filesystem.freeBytes < fullBytes || (secondsUntilFull(filesystem) ?? Number.POSITIVE_INFINITY) - age < 1;
}

function finding(host: HostSnapshot, disk: Disk, judgement: Pick<RuleFinding, 'severity' | 'remedy'>): RuleFinding {
  const {filesystem, node, monitor, reading, source, age} = disk;
  const holders = [node?.name, monitor ? 'the monitor' : undefined].filter(each => each !== undefined).join(' and ');
  const {mount, totalBytes, usedBytes, freeBytes} = filesystem;
  return {
    code: 'R32',
    resource: 'space',
    hosts: [host.name],
    ...(isFull(disk) && {kind: 'full-disk'}),
    severity: judgement.severity,
    node: node?.name ?? null,
    title: `${filesystem.holds === 'WAL' ? 'the WAL disk' : 'the disk'} of ${holders} on ${host.name} is ${fullness(disk)}`,
    evidence: [
      `${source}${readAge(age)}: ${size(usedBytes)} of ${size(totalBytes)} used, ${size(freeBytes)} left, on ${mount}`,
      ...rateLine(filesystem),
      ...(reading.walBytes === undefined ? [] : [`pg_wal has ${size(reading.walBytes)}`]),
      ...(node === undefined || filesystem.holds === 'WAL' ? [] : tableLine(host)),
      ...pinning(node).map(slot => slotLine(slot)),
      ...((reading.logBytes ?? 0) > totalBytes / 100 ? [`PGDATA/log has ${size(reading.logBytes ?? 0)}`] : []),
      ...(reading.leftovers.length > 0 ? [`left over from pg_basebackup: backup/${reading.leftovers.join(', ')}`] : []),
    ],
    remedy: judgement.remedy,
  };
}

function tableLine({tableSizes}: HostSnapshot): readonly string[] {
  const sizes = latest(tableSizes)?.value;
  if (sizes === undefined || sizes.tables.length === 0) return [];
  const largest = sizes.tables.slice(0, 2).map(({name, bytes}) => `${name} ${size(bytes)}`);
  return [`the databases have ${size(databaseBytes(sizes))}; largest tables: ${largest.join(', ')}`];
}

function fullness(disk: Disk): string {
  const {filesystem, age, node} = disk;
  if (node?.problem?.kind === 'postgres-down' && isFull(disk)) return 'full: PostgreSQL has stopped';
  const {freeBytes} = filesystem;
  if (freeBytes < fullBytes) return 'full: PostgreSQL cannot write';
  const left = secondsUntilFull(filesystem);
  const until =
    left === undefined ? '' : left - age < 1 ? ', probably full by now' : `, full in about ${duration(left - age)}`;
  return `${Math.floor((1 - freePart(filesystem)) * 100)} % full${until}`;
}

function rateLine(filesystem: Filesystem): readonly string[] {
  const rate = fillRate(filesystem);
  const [first, last] = [filesystem.trend?.[0], filesystem.trend?.at(-1)];
  if (rate === undefined || first === undefined || last === undefined) return [];
  return [`it has filled by about ${size(rate)} a second for ${duration((last.at - first.at) / 1000)}`];
}

/** The replication slots without a consumer that retain more than a few WAL segments, the largest first. */
function pinning(node: NodeEvidence | undefined): readonly ReplicationSlot[] {
  return (node === undefined ? [] : unreadSlots(node))
    .filter(slot => (slot.retainedBytes ?? 0) > 67_108_864)
    .toSorted((one, other) => (other.retainedBytes ?? 0) - (one.retainedBytes ?? 0));
}

function slotLine({name, retainedBytes}: ReplicationSlot): string {
  return `replication slot ${name} keeps ${size(retainedBytes ?? 0)} of WAL, and nothing reads it`;
}

/** Advises a switchover if the primary's disk is full, or will be before anybody can enlarge it. The standbys must have disk space: they have the same data. */
function switchoverFix(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  {node, filesystem, age}: Disk,
): readonly Fix[] {
  const situation = situations.find(({group}) => node !== undefined && group.primary?.name === node.name);
  const standbys = situation?.group.nodes.filter(each => each.name !== node?.name) ?? [];
  const hasDiskSpace = ({host}: NodeEvidence) =>
    host !== undefined && disksOf(evidence, host).every(disk => severityOf(disk, host) !== 'critical');
  if (situation?.change !== undefined || standbys.length === 0 || !standbys.every(hasDiskSpace)) return [];
  const move = fixAction('switchover');
  // A primary with a full disk cannot stop cleanly.
  if (filesystem.freeBytes < fullBytes && node?.postgres !== undefined && standbys.every(isReadyStandby))
    return [advice`Move the primary to a node with free disk space: ${move}, which can take a minute`];
  const left = (secondsUntilFull(filesystem) ?? Number.POSITIVE_INFINITY) - age;
  const seconds = duration(switchoverSeconds(evidence.snapshot));
  return left > 0 && left < soon.critical && (situation?.tolerates ?? 0) > 0
    ? [advice`Move the primary away before the disk is full: ${move}, which takes about ${seconds}`]
    : [];
}

function diskSpaceFixes(evidence: Evidence, host: HostSnapshot, {node, reading}: Disk): readonly Fix[] {
  const [largest] = pinning(node);
  return [
    `Make the disk of ${host.name} larger, or delete old logs on it: those in PGDATA/log and those of Docker`,
    ...(reading.leftovers.length > 0
      ? [`If no base backup is running, delete backup/${reading.leftovers.join(', backup/')}`]
      : []),
    'Never delete files in pg_wal',
    ...(node === undefined || largest === undefined ? [] : [slotFix(evidence, node, largest)]),
  ];
}
