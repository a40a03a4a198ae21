import * as z from 'zod';
import {outageSchema, silenceSchema} from '../../docker/watcher/watcher-status.ts';
import type {Alert} from './alert.ts';

// All times are milliseconds of a steady clock, which does not jump when somebody sets the clock of the machine.

const incident = z.object({
  thread: z.string(),
  beganAt: z.number(),
  /** The title of the incident's first finding. */
  cause: z.string(),
  primary: z.string().nullable(),
  /** The stage of the incident that the last message reported. */
  stage: z.enum(['degraded', 'unseen', 'outage', 'over']),
  toldAt: z.number(),
  /** When a message last reported that writes work again, or that the incident is over. */
  relievedAt: z.number().optional(),
  /** Writes have worked throughout the incident. */
  isOnlyDegraded: z.boolean().optional(),
  reminders: z.number(),
  /** What pgaf has learned about a time without monitoring, for the alert that writes work again. */
  hindsight: z.array(z.string()).optional(),
  /** Whether a message has reported that writes will not resume without help. */
  isStuck: z.boolean(),
  /** The last message about this outage was not urgent yet. */
  isMild: z.boolean().optional(),
  /** Stand for the causes that its messages have named first. */
  causes: z.array(z.string()).optional(),
  /** How many messages have only added findings since the incident last got better or worse. */
  updates: z.number().optional(),
  /** How often writes have stopped again, or may have, since the cluster was last well. */
  relapses: z.number().optional(),
  /** Whether the same cause came back soon after a message had reported that it was gone. */
  isUnsteady: z.boolean(),
  /** Whether somebody caused the incident on purpose, for example with a maintenance. */
  isPlanned: z.boolean(),
});

const planned = z.object({
  /** The holder of the lock on the monitor. null: a switchover or maintenance that did not come through pgaf. */
  by: z.string().nullable(),
  /** The names of the work, such as `Cold stop`. One piece of work may follow another at once. The present one is last. */
  works: z.array(z.string()).optional(),
  beganAt: z.number(),
  endedAt: z.number().optional(),
  primary: z.string().nullable(),
  /** Whether the planned action has failed. The messages of an incident then report what follows. */
  hasFailed: z.boolean(),
});

/** See `WriteWatch`. */
const watch = z.object({
  open: outageSchema
    .omit({until: true, newPrimary: true})
    .extend({certainAt: z.number().optional(), refusedAt: z.record(z.string(), z.number()).readonly().optional()})
    .optional(),
  countedUntil: z.number().optional(),
  proof: z
    .object({
      host: z.string(),
      node: z.string().nullable(),
      provenAt: z.number(),
      run: z.number().optional(),
      /** When the watcher that held this proof stopped, from `serve/watcher/running`. */
      heldUntil: z.number().optional(),
    })
    .optional(),
  quietSince: z.number().optional(),
  quietSeenAt: z.number().optional(),
});

/** The time without writes. */
const storedGap = z.object({
  watch: watch.optional(),
  /** The outages that have ended since `recordedFrom`. No alert has stated the last `untold` of them. */
  records: z.array(outageSchema).optional(),
  recordedFrom: z.number().optional(),
  untold: z.number().optional(),
  /** The sum of the outages that have ended in this incident, and whether it is only a bound. */
  seconds: z.number(),
  isMost: z.boolean(),
  isLeast: z.boolean().optional(),
  /** Before 0.5.0, the start of the present outage and the end of the last one stood here in place of `watch`. */
  since: z.number().optional(),
  endedAt: z.number().optional(),
});
const gap = storedGap.transform(({watch: stored, since: from, endedAt, ...rest}) => {
  const former: z.infer<typeof watch> = {
    countedUntil: endedAt,
    open: from === undefined ? undefined : {from, bound: 'about', oldPrimary: null, why: null},
  };
  return {...rest, watch: stored ?? former};
});

/** A finding whose severity is warning or critical. */
const trouble = z.object({
  node: z.string().nullable(),
  /** When the finding last appeared, and how often it has appeared. */
  since: z.number(),
  times: z.number(),
  goneAt: z.number().optional(),
  told: z.enum(['incident', 'warning']).optional(),
});

/** What pgaf remembers of a cluster to decide on the next message. It is stored, so that a restart changes nothing. */
export const memorySchema = z.object({
  /** Since when each condition of the cluster has held without a break. */
  since: z.record(z.string(), z.number()),
  /** The names of the primaries when writes last worked. */
  primary: z.string().nullable(),
  gap,
  troubles: z.record(z.string(), trouble),
  /** The present incident, or the last one. */
  incident: incident.optional(),
  planned: planned.optional(),
  /** The cluster was stopped or deleted on purpose, or is not created yet. `startedAt`: since when a container of it runs again. */
  stopped: z.object({startedAt: z.number().optional()}).optional(),
  /** Whether pgaf has sent a message about warnings, and has not reported their end yet. */
  hasWarned: z.boolean(),
  /** The open problems outside the verdict, by topic. */
  alarms: z.record(z.string(), z.object({text: z.string(), toldAt: z.number()})),
  /** The last automatic repair that was reported, by its title. The time is that of the repair, by the clock of its host. */
  repairs: z.record(z.string(), z.number()).optional(),
  /** When each chore was last reported, by its code. */
  chores: z.record(z.string(), z.number()).optional(),
  /** When pgaf last noted that it was watching. Older versions did not note it. */
  watchedAt: z.number().optional(),
  /** A time without monitoring that is not judged yet. */
  unwatched: z.object({from: z.number(), until: z.number().optional()}).optional(),
  /** When the router of each host last had a client. null: it has had none. Absent: its clients were never counted. */
  routerUse: z.record(z.string(), z.number().nullable()).optional(),
  /** Since when a pool of the application has been down, paused or full. */
  poolStalledAt: z.number().optional(),
  /** Since when the cluster has not been well. Unlike `since`, this lasts through a handover. */
  unwellSince: z.number().optional(),
  /** When this watcher last seemed to be the isolated side of a network partition. Absent once it has reconnected. */
  partitionedAt: z.number().optional(),
  /** The last reminder of a planned outage, by the clock of the cluster. */
  outageRemindedAt: z.number().optional(),
  /** The last silence, which outlasts the nodes that have stored it, and whether it lasted at the last assessment. */
  silence: silenceSchema.optional(),
  isSilenced: z.boolean().optional(),
  /** The names of the receivers whose failure the others have been told, by their key. */
  failingReceivers: z.record(z.string(), z.string()).optional(),
});

export type AlertMemory = z.infer<typeof memorySchema>;
export type AlertIncident = z.infer<typeof incident>;
export type PlannedActionMemory = z.infer<typeof planned>;
export type WriteGapMemory = z.infer<typeof gap>;
export type AlertedFinding = z.infer<typeof trouble>;

const noGap: WriteGapMemory = {watch: {}, seconds: 0, isMost: false};
export const emptyMemory: AlertMemory = {
  since: {},
  primary: null,
  gap: noGap,
  troubles: {},
  hasWarned: false,
  alarms: {},
};

const handoverMs = 30_000;

/** The memory after a time in which pgaf did not watch. No condition is known to have held during that time. */
export function afterPause(memory: AlertMemory): AlertMemory {
  const {watchedAt, unwatched, gap, primary} = memory;
  const paused = {...memory, since: {}};
  if (watchedAt === undefined || primary === null) return paused;
  // A short pause, such as a handover during the outage, must not hide a longer one that follows.
  if (unwatched !== undefined && (unwatched.until ?? Number.POSITIVE_INFINITY) - unwatched.from > handoverMs)
    return paused;
  const from = Math.max(watchedAt, gap.watch.open?.from ?? 0, gap.watch.countedUntil ?? 0);
  return {...paused, unwatched: {from}};
}

/** The proof of an idle cluster takes up to this long to be renewed, stored and copied to another watcher. */
const renewalMs = 12_000;

/** The memory of a watcher that ran until `at`, which is later than its last note. */
export function asStopped(memory: AlertMemory, at: number): AlertMemory {
  const {gap} = memory;
  const proof = gap.watch.proof;
  if (proof === undefined || at < proof.provenAt || at - proof.provenAt > renewalMs) return memory;
  return {...memory, watchedAt: at, gap: {...gap, watch: {...gap.watch, proof: {...proof, heldUntil: at}}}};
}

/** Notes that pgaf is watching. The note changes only every `everyMs`, because each change is written to disk. */
export function asWatched(memory: AlertMemory, at: number, everyMs: number): AlertMemory {
  const {watchedAt = at, unwatched} = memory;
  return {
    ...memory,
    watchedAt: at - watchedAt < everyMs ? watchedAt : at,
    unwatched: unwatched && {...unwatched, until: unwatched.until ?? at},
  };
}

export const warningsThread = 'warnings';

/** The thread of the messages about one topic of `alarms`. */
export function alarmThread(topic: string): string {
  return `alarm-${topic}`;
}

/** Whether the problem of an open message exists now. A thread stays open for a while after its problem has gone. */
export function isStanding({incident, since, troubles}: AlertMemory, thread: string, kind: Alert['kind']): boolean {
  if (thread === warningsThread)
    return Object.values(troubles).some(({told, goneAt}) => told === 'warning' && goneAt === undefined);
  if (thread !== incident?.thread || kind === 'better') return true;
  return incident.stage === 'degraded' ? !('well' in since) : 'no-proof' in since;
}

/** Whether the last alert has said that writes are down, or may be. The incident's next alert then states the outage. */
export function awaitsRecoveryAlert({incident}: AlertMemory): boolean {
  return incident?.stage === 'outage' || incident?.stage === 'unseen';
}
