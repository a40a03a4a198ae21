import * as z from 'zod';
import type {WatcherReading} from '../../cluster/readings/containers/watcher-reading.ts';
import {failed, type Sample} from '../../cluster/sample.ts';
import {bad, good} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import {DelayedCall} from '../../scheduling/timer.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {LineSplitter} from '../../ssh/line-splitter.ts';
import {parseJsonObject} from '../../text/json.ts';
import {dockerExec} from '../container-command.ts';
import {superviseProcess} from '../supervise-process.ts';

/** The files in which a watcher publishes its status, and the state of its messages while it leads. */
export const watcherFiles = {status: '/tmp/status', messages: '/tmp/messages'} as const;

/**
 * Answers each line of its input with the time and the status: `NOW WRITTEN VERSION JSON`. If the line names another version of the messages than the
 * status does, the messages follow.
 */
export const watcherStatusScript = `while read -r known; do
  written='' version=- status=''
  read -r now _ </proc/uptime
  [ ! -f ${watcherFiles.status} ] || read -r written version status <"${watcherFiles.status}"
  printf '%s %s %s %s\\n' "$now" "$written" "$version" "$status"
  case $version in -|"$known") ;; *) [ -z "$known" ] || cat ${watcherFiles.messages} ;; esac
done`;

const damagedSchema = z.array(z.object({node: z.string(), at: z.number(), reason: z.string()})).exactOptional();

const entrySchema = z.object({
  name: z.string(),
  takenAt: z.number(),
  endedAt: z.number(),
  position: z.number(),
  systemIdentifier: z.string(),
  bytes: z.number(),
  isChecked: z.boolean(),
  isEmpty: z.boolean(),
  testRestore: z
    .discriminatedUnion('result', [
      z.object({result: z.literal('passed'), at: z.number(), seconds: z.number()}),
      z.object({result: z.literal('failed'), at: z.number(), reason: z.string()}),
    ])
    .exactOptional(),
  damaged: damagedSchema,
});

const localSchema = z.object({
  list: z.array(entrySchema).exactOptional(),
  checkedAt: z.number().exactOptional(),
  tried: z.object({takenAt: z.number(), at: z.number(), seconds: z.number()}).exactOptional(),
  starts: z.array(z.object({at: z.number(), position: z.number(), systemIdentifier: z.string()})).exactOptional(),
  failed: z.object({name: z.string(), reason: z.string()}).exactOptional(),
  damaged: damagedSchema,
});

export const outageSchema = z.object({
  from: z.number(),
  until: z.number().nullable(),
  bound: z.enum(['about', 'least', 'most']),
  oldPrimary: z.string().nullable(),
  newPrimary: z.string().nullable(),
  why: z.string().nullable(),
  asked: z.enum(['switchover', 'maintenance']).optional(),
  isWait: z.boolean().optional(),
});

export const silenceSchema = z.object({serial: z.number(), by: z.string(), until: z.number()});

const statusSchema = z.object({
  silence: silenceSchema.nullable().optional(),
  lead: z
    .object({
      since: z.number(),
      continuesFrom: z.number().optional(),
      wasAlone: z.boolean(),
      hasVerdict: z.boolean(),
      flaw: z.string().optional(),
      failingReceivers: z.array(z.object({name: z.string(), why: z.string()})),
      isUntested: z.boolean().optional(),
      problems: z.array(z.object({topic: z.string(), text: z.string()})).optional(),
      deliveries: z
        .array(z.object({name: z.string(), at: z.number().nullable(), isRetrying: z.boolean().optional()}))
        .optional(),
      outages: z.object({from: z.number(), until: z.number(), records: z.array(outageSchema)}).optional(),
    })
    .optional(),
  formerLead: z.object({until: z.number(), urgencies: z.record(z.string(), z.string())}).optional(),
  backup: z
    .object({at: z.number(), stamp: z.string(), local: localSchema, fetchedAt: z.number().optional()})
    .optional(),
  backupWork: z.enum(['takes', 'copies']).optional(),
  room: z.object({kind: z.enum(['deleted', 'emergency', 'no-undo']), at: z.number(), backups: z.number()}).optional(),
});

/** Returns undefined for any other line, and for a watcher that has just started. */
export function parseWatcherStatus(line: string): {reading: WatcherReading; version: string} | undefined {
  const [, now, written, version = '', json = ''] = /^([\d.]+) ([\d.]+) (\S+) (.*)$/.exec(line) ?? [];
  const status = statusSchema.safeParse(parseJsonObject(json)).data;
  const ageSeconds = Math.max(0, Math.floor(Number(now) - Number(written)));
  return status === undefined || Number.isNaN(ageSeconds) ? undefined : {reading: {...status, ageSeconds}, version};
}

type WatcherQuery = {
  host: HostConnection;
  docker: readonly string[];
  container: string;
  everyMs: number;
  /** Gets the state of the messages whenever it has changed. */
  onMessages?: (text: string) => void;
};

/** Asks a watcher for its status again and again. */
export function watchWatcher(
  {host, docker, container, everyMs, onMessages}: WatcherQuery,
  clock: AdapterClock,
  listener: (sample: Sample<WatcherReading>) => void,
): {close(): void} {
  const source = `${container}@${host.name}`;
  const asking = new DelayedCall();
  let sample: Sample<WatcherReading> | undefined;
  let [offered, known] = ['-', onMessages === undefined ? '' : '-'];

  function read(line: string): void {
    const status = parseWatcherStatus(line);
    if (status !== undefined) {
      offered = status.version;
      sample = {value: status.reading, at: clock.now(), source};
      listener(sample);
    } else if (onMessages !== undefined && parseJsonObject(line) !== undefined) {
      known = offered;
      onMessages(line);
    }
  }

  const kept = superviseProcess({
    host,
    clock,
    deadlineMs: 10_000,
    settledAfterMs: 5000,
    maxBackOffMs: 3000,
    stdin: true,
    argv: async () => good(dockerExec(docker, container, ['sh', '-c', watcherStatusScript], {interactive: true})),
    started(process) {
      const splitter = new LineSplitter(lines => lines.forEach(read), {maxLineLength: 4 * 1024 ** 2});
      process.stdout.on('data', (chunk: Buffer) => splitter.push(chunk));
      const ask = () => {
        asking.set(everyMs, ask);
        process.write(`${known}\n`);
      };
      ask();
    },
    ended({problem, stderr}) {
      asking.clear();
      const why = problem ?? bad('command-failed', stderr.trim() || 'the watcher has ended').problem;
      sample = failed(sample, why, clock.now(), source);
      listener(sample);
    },
  });
  return {
    close() {
      asking.clear();
      kept.close();
    },
  };
}
