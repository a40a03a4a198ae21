import {current} from '../cluster/sample.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import {withinMs} from '../scheduling/timer.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {readAuditEnd} from './audit-end.ts';
import {type AuditEntry, auditEntries} from './audit-entries.ts';
import {type AuditCopy, auditCopies, exchangeLines, mergedLines} from './shared-audit.ts';

export type AuditHostLookup = (name: string) => HostConnection | undefined;

/** Copies the audit log to the VMs. It never fails. While an action runs, only the `newest` lines are worth the load. */
export type AuditReplicator = (hostOf: AuditHostLookup, which?: 'newest' | 'all') => Promise<void>;

/** A slow VM delays neither the timeline nor the end of a command for longer. It gets its lines after the next action. */
const patienceMs = 5000;
/** Older lines of this machine are not copied to the VMs. */
const mostLines = {newest: 4, all: 5000};

function connectedCopies(cluster: ClusterConfiguration, hostOf: AuditHostLookup | undefined): readonly AuditCopy[] {
  return auditCopies(cluster, name => current(hostOf?.(name)?.link()) && hostOf?.(name));
}

/** Everybody's actions since a time, from the file of this machine and from the VMs. */
export async function readClusterAudit(
  cluster: ClusterConfiguration,
  file: string,
  since: number,
  hostOf?: AuditHostLookup,
  waitMs = patienceMs,
): Promise<Outcome<readonly AuditEntry[]>> {
  const own = await readAuditEnd(file, ({at}) => !(Date.parse(at) < since));
  if (!own.ok) return own;
  const others = await withinMs(exchangeLines(connectedCopies(cluster, hostOf), own.value.lines, {since}), waitMs);
  return good(auditEntries(mergedLines(own.value.lines, others?.news ?? [])));
}

/** Brings the lines of this machine to the VMs, and those of each VM to the others. */
export async function shareAudit(
  cluster: ClusterConfiguration,
  file: string,
  hostOf: AuditHostLookup,
  which: keyof typeof mostLines = 'all',
): Promise<void> {
  const copies = connectedCopies(cluster, hostOf);
  if (copies.length === 0) return;
  let count = 0;
  const own = await readAuditEnd(file, () => ++count <= mostLines[which]);
  // Each copy first gets the lines alone, so that a VM that has just died does not hold up the others.
  const lines = own.ok ? own.value.lines : [];
  const repair = (some: readonly AuditCopy[]) => exchangeLines(some, lines, {most: 0, repairs: true});
  await withinMs(
    Promise.all(copies.map(copy => repair([copy]))).then(() => repair(which === 'all' ? copies : [])),
    patienceMs,
  );
}
