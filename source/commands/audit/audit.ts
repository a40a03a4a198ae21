import {open} from 'node:fs/promises';
import {readAuditEnd} from '../../audit/audit-end.ts';
import {type AuditEntry, auditEntries, parseAuditLine} from '../../audit/audit-entries.ts';
import {errorText} from '../../outcome/outcome.ts';
import {jsonText} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {CommandIo} from '../io/command-io.ts';
import {auditText} from './audit-text.ts';

const pollMs = 500;

/**
 * `pgaf audit`: prints the last runs in a cluster's audit log, oldest first, with their outcome or as unfinished. `follow` also prints new runs. `json`
 * prints the log lines as JSON. The exit status is 0 even when there is no log yet, because nothing was run then.
 */
export async function audit(
  file: string,
  options: {count: number; follow: boolean; json: boolean},
  io: CommandIo,
): Promise<number> {
  const print = (entries: readonly AuditEntry[]) => {
    for (const entry of entries)
      io.stdout(options.json ? `${jsonText(entry.line)}\n` : `${auditText(entry).map(safeLine).join('\n')}\n`);
  };
  const reportBroken = (count: number) => {
    if (count > 0) io.stderr(`pgaf: cannot read ${count === 1 ? 'one line' : `${count} lines`} of ${file}\n`);
  };

  const runs = new Set<string>();
  const last = await readAuditEnd(file, ({id}) => runs.add(id).size <= options.count);
  if (!last.ok) {
    io.stderr(`pgaf: ${last.problem.message}\n`);
    return 1;
  }
  reportBroken(last.value.broken);
  if (runs.size === 0 && !options.json) io.stderr(`pgaf: ${file} has no entries yet\n`);
  print(auditEntries(last.value.lines));
  const reader = growingFile(file, last.value.end);
  while (options.follow && !io.signal.aborted) {
    await io.sleep(pollMs);
    const lines = await reader.read();
    if (!lines.ok) {
      io.stderr(`pgaf: cannot read the audit log: ${lines.problem}\n`);
      return 1;
    }
    const more = lines.value.flatMap(text => parseAuditLine(text) ?? []);
    reportBroken(lines.value.length - more.length);
    // Print each audit line at once, even if it only records the start of a run.
    print(more.map(line => ({line, ended: line.event !== 'begin'})));
  }
  return 0;
}

type Lines = {ok: true; value: readonly string[]} | {ok: false; problem: string};

/** Each `read` returns the complete lines that were appended to the file since the last call. A missing file has no lines. */
function growingFile(file: string, from: number): {read(): Promise<Lines>} {
  let at = from;
  let rest = Buffer.alloc(0);
  return {
    async read() {
      try {
        const handle = await open(file, 'r');
        try {
          const {size} = await handle.stat();
          const fresh = Buffer.alloc(Math.max(0, size - at));
          const {bytesRead} = await handle.read(fresh, 0, fresh.length, at);
          at += bytesRead;
          rest = Buffer.concat([rest, fresh.subarray(0, bytesRead)]);
        } finally {
          await handle.close();
        }
      } catch (error) {
        if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return {ok: true, value: []};
        return {ok: false, problem: errorText(error)};
      }
      const end = rest.lastIndexOf('\n') + 1;
      const text = rest.subarray(0, end).toString();
      rest = rest.subarray(end);
      return {ok: true, value: text.split('\n').filter(line => line !== '')};
    },
  };
}
