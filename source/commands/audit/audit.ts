import {open} from 'node:fs/promises';
import {readAuditEnd} from '../../audit/audit-end.ts';
import {type AuditEntry, auditEntries, parseAuditLine} from '../../audit/audit-entries.ts';
import {type AuditCopy, auditCopies, exchangeLines, lineName, mergedLines} from '../../audit/shared-audit.ts';
import {current} from '../../cluster/sample.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {errorText} from '../../outcome/outcome.ts';
import {withinMs} from '../../scheduling/timer.ts';
import {firstLink} from '../../ssh/host-connection.ts';
import {openHost} from '../../ssh/keep-connected.ts';
import {jsonText} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {CommandIo} from '../io/command-io.ts';
import {auditSummary, auditText} from './audit-text.ts';
import {auditFileOf} from './audit-writer.ts';

const pollMs = 500;
/** `--follow` reads the local file this many times for each request to the VMs. */
const pollsPerExchange = 10;
const connectMs = 5000;

type AuditOptions = {count: number; follow: boolean; json: boolean; details?: boolean};

/** `pgaf audit`: the log of this machine, together with the copies on the VMs. */
export async function auditCommand(
  cluster: ClusterConfiguration,
  options: AuditOptions,
  io: CommandIo,
): Promise<number> {
  const adapters = {ask: io.ask, now: Date.now, random: Math.random};
  const hosts = new Map(
    cluster.hosts.flatMap(({name, ssh, watcher}) =>
      watcher === undefined ? [] : [[name, openHost(ssh, adapters)] as const],
    ),
  );
  try {
    const links = [...hosts.values()].map(firstLink);
    // The first link may need a passphrase, which takes as long as it takes.
    if (links.length > 0) await Promise.race(links).then(() => withinMs(Promise.all(links), connectMs));
    const copies = auditCopies(cluster, name => current(hosts.get(name)?.link()) && hosts.get(name));
    if (hosts.size > 0 && copies.length === 0)
      io.stderr('pgaf: no VM answers, so this shows only the actions of this machine\n');
    return await audit(auditFileOf(cluster, process.env), options, io, copies);
  } finally {
    await Promise.all([...hosts.values()].map(host => host.close()));
  }
}

/**
 * Prints the last runs in a cluster's audit log, oldest first, with their outcome or as unfinished. `follow` also prints new runs. `json`
 * prints the log lines as JSON. The exit status is 0 even when there is no log yet, because nothing was run then.
 */
export async function audit(
  file: string,
  options: AuditOptions,
  io: CommandIo,
  copies: readonly AuditCopy[] = [],
): Promise<number> {
  const print = (entries: readonly AuditEntry[]) => {
    for (const entry of entries) {
      const lines = options.details ? auditText(entry) : [auditSummary(entry)];
      io.stdout(`${options.json ? jsonText(entry.line) : lines.map(safeLine).join('\n')}\n`);
    }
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
  const {news, failures} = await exchangeLines(copies, last.value.lines, {most: 2 * options.count});
  for (const failure of failures) io.stderr(`pgaf: cannot read the audit log on ${safeLine(failure)}\n`);
  const known = [...mergedLines(last.value.lines, news)];
  if (runs.size + known.length === 0 && !options.json) io.stderr(`pgaf: ${file} has no entries yet\n`);
  print(auditEntries(known).slice(-options.count));
  const since = Date.parse(known[0]?.at ?? '') || Date.now();
  const reader = growingFile(file, last.value.end);
  for (let polls = 1; options.follow && !io.signal.aborted; polls++) {
    await io.sleep(pollMs);
    const lines = await reader.read();
    if (!lines.ok) {
      io.stderr(`pgaf: cannot read the audit log: ${lines.problem}\n`);
      return 1;
    }
    const own = lines.value.flatMap(text => parseAuditLine(text) ?? []);
    reportBroken(lines.value.length - own.length);
    const others = await exchangeLines(polls % pollsPerExchange === 0 ? copies : [], [...known, ...own], {since});
    const more = [...own, ...others.news].filter(line => known.every(each => lineName(each) !== lineName(line)));
    known.push(...more);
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
