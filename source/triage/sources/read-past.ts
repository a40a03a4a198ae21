import type {AuditEntry} from '../../audit/audit-entries.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {type Observation, ObservationReader} from '../../recording/recording.ts';
import type {DamageListener} from '../../recording/recording-files.ts';
import type {Reach} from '../reach.ts';
import {clocksOf} from '../story/clocks.ts';
import {lockStory} from '../story/lock-story.ts';
import {type Story, storyOf} from '../story/story.ts';
import {type WriteGap, writeGapsOf} from '../story/write-gaps.ts';
import {readReach} from './read-reach.ts';
import {type Missing, type ReadOptions, type ReadSources, readSources} from './read-sources.ts';

/** Everything that was read of an incident, and its story. */
export type Past = ReadSources & {
  story: Story;
  reach: readonly Reach[];
  gaps: readonly WriteGap[];
  /** The story from a later moment on, built only from what happened since that moment. */
  storySince(moment: number): Story;
};

/** Reads the local audit log from a given time on. The time is by the local clock. */
export type ReadAudit = (since: number) => Promise<Outcome<readonly AuditEntry[]>>;

/** Reads the lines that consoles on this machine have recorded from a given time on. The time is by the local clock. */
export type ReadRecorded = (since: number, damaged?: DamageListener) => readonly string[];

type PastOptions = Omit<ReadOptions, 'audit'> & {
  audit: ReadAudit;
  recorded?: ReadRecorded | undefined;
};

/** Reads what has happened to a cluster. What cannot be read is listed as missing. */
export async function readPast(options: PastOptions): Promise<Past> {
  const begin = options.clock.now() - options.seconds * 1000;
  const readAt = options.clock.now();
  const reader = new ObservationReader();
  const damaged: Missing[] = [];
  const lines = options.recorded?.(begin, (path, problem) => damaged.push({what: `the recording ${path}`, problem}));
  const recorded = (lines ?? []).flatMap(line => reader.read(line) ?? []);
  const audit = await options.audit(begin);
  const [read, reach] = await Promise.all([
    readSources({...options, snapshot: withEvents(options.snapshot, recorded), audit: audit.ok ? audit.value : []}),
    readReach(options),
  ]);
  const {ofThisMachine} = clocksOf(options.snapshot);
  const observations = recorded.map(({at, snapshot}) => ({at: ofThisMachine(at), snapshot}));
  const facts = lockStory(recorded).map(line => ({...line, at: ofThisMachine(line.at)}));
  const missing = [
    ...(audit.ok ? [] : [{what: 'what operators did', problem: audit.problem}]),
    ...read.missing,
    ...damaged,
  ];
  const gaps = writeGapsOf([...recorded, {at: readAt, snapshot: options.snapshot}], ofThisMachine);
  const storySince = (moment: number) =>
    storyOf({...read.sources, observations, facts, gaps, hosts: options.snapshot.hosts}, moment);
  return {...read, reach, missing, gaps, storySince, story: storySince(read.since)};
}

/** If the snapshot has no events, as when the monitor is down, takes the events from the last recorded observation. */
function withEvents(snapshot: Snapshot, recorded: readonly Observation[]): Snapshot {
  if (snapshot.events.length > 0) return snapshot;
  return {...snapshot, events: recorded.at(-1)?.snapshot.events ?? []};
}
