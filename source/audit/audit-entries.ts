import * as z from 'zod';
import {type AuditLine, withoutPasswords} from './audit-line.ts';

/** One run of an action in the audit log: the run's last line, and whether that line records the end of the run. */
export type AuditEntry = {line: AuditLine; ended: boolean};

const lineSchema: z.ZodType<AuditLine> = z.object({
  event: z.enum(['begin', 'end', 'refused']),
  id: z.string(),
  at: z.string(),
  who: z.object({
    user: z.string(),
    sudoUser: z.string().nullable(),
    machine: z.string(),
    sshConnection: z.string().nullable(),
  }),
  cluster: z.string(),
  formation: z.string(),
  action: z.string(),
  title: z.string(),
  target: z.string().nullable(),
  value: z.string().nullable(),
  options: z.array(z.string()),
  forced: z.boolean(),
  checks: z.array(
    z.object({
      id: z.string(),
      result: z.enum(['pass', 'warn', 'fail']),
      title: z.string(),
      evidence: z.string(),
      fault: z.string().exactOptional(),
    }),
  ),
  steps: z.array(
    z.object({
      host: z.string(),
      user: z.string().nullable(),
      argv: z.array(z.string()),
      state: z.string(),
      exitCode: z.number().nullable(),
    }),
  ),
  outcome: z.enum(['done', 'failed', 'refused', 'unknown']).nullable(),
  message: z.string().nullable(),
  durationSeconds: z.number().nullable(),
  withoutWritesSeconds: z.number().nullable(),
});

/**
 * Parses a line of the audit log, and masks passwords that older versions wrote. Returns undefined for a line that a full disk has cut off. Skips a
 * leading byte order mark (from an editor) and leading zero bytes (from a power cut).
 */
export function parseAuditLine(text: string): AuditLine | undefined {
  try {
    const line = lineSchema.safeParse(JSON.parse(text.replace(/^[\0\ufeff]+/, ''))).data;
    return line && withoutPasswords(line);
  } catch {
    return undefined;
  }
}

/** Merges the lines of the audit log into one entry for each run. The runs are in the order in which they began. */
export function auditEntries(lines: readonly AuditLine[]): readonly AuditEntry[] {
  const entries = new Map<string, AuditEntry>();
  for (const line of lines) entries.set(line.id, {line, ended: line.event !== 'begin'});
  return [...entries.values()];
}
