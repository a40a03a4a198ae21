import {readAuditEnd} from '../../audit/audit-end.ts';
import {type AuditEntry, auditEntries} from '../../audit/audit-entries.ts';
import {good, type Outcome} from '../../cluster/problem.ts';

/** What was done to a cluster since a moment of this machine's clock, from its audit log; nothing where there is no log yet. */
export async function readAuditLog(file: string, since: number): Promise<Outcome<readonly AuditEntry[]>> {
  const read = await readAuditEnd(file, ({at}) => !(Date.parse(at) < since));
  return read.ok ? good(auditEntries(read.value.lines)) : read;
}
