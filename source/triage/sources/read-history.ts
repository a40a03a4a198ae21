import type {AuditEntry} from '../../audit/audit-entries.ts';
import type {AuditHostLookup} from '../../audit/cluster-audit.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {observationsIn} from '../../recording/recording.ts';
import type {DamageListener} from '../../recording/recording-files.ts';
import type {ConnectivityTest} from '../connectivity.ts';
import {clocksOf} from '../timeline/clocks.ts';
import {type EventTimeline, eventTimelineOf} from '../timeline/event-timeline.ts';
import {recordedTimeline} from '../timeline/recorded-facts.ts';
import {namedRestarts, withRestarts} from '../timeline/restart-facts.ts';
import {readConnectivity} from './read-connectivity.ts';
import {type IncidentSources, readSources, type SourceOptions, type UnreadSource} from './read-sources.ts';

/** Everything that was read of an incident, and its timeline. */
export type IncidentHistory = IncidentSources & {
  story: EventTimeline;
  reach: readonly ConnectivityTest[];
  /** The timeline from a later moment on, built only from what happened since that moment. */
  storySince(moment: number): EventTimeline;
};

/** Reads the audit log from a time of the local clock on. With `hostOf`, it has the actions of other machines too. */
export type AuditReader = (since: number, hostOf?: AuditHostLookup) => Promise<Outcome<readonly AuditEntry[]>>;

/** Reads the lines that consoles on this machine have recorded from a given time on. The time is by the local clock. */
export type RecordingReader = (since: number, damaged?: DamageListener) => Iterable<string>;

type HistoryOptions = Omit<SourceOptions, 'audit'> & {
  audit: AuditReader;
  /** The time of the snapshot, if that is not now. */
  readAt?: number;
  recorded?: RecordingReader | undefined;
};

/** Reads what has happened to a cluster. What cannot be read is listed as missing. */
export async function readHistory(options: HistoryOptions): Promise<IncidentHistory> {
  const begin = options.clock.now() - options.seconds * 1000;
  const {readAt = options.clock.now()} = options;
  const damaged: UnreadSource[] = [];
  const lines = options.recorded?.(begin, (path, problem) => damaged.push({what: `the recording ${path}`, problem}));
  const observations = observationsIn(lines ?? []);
  const {snapshot} = options;
  const {facts, gaps, events, ...recorded} = recordedTimeline(observations, clocksOf(snapshot).ofThisMachine, {
    at: readAt,
    snapshot,
  });
  // While the monitor is down, only the recordings have its events.
  const withEvents = snapshot.events.length > 0 ? snapshot : {...snapshot, events};
  const audit = await options.audit(begin, options.host);
  const [read, reach] = await Promise.all([
    readSources({...options, snapshot: withEvents, audit: audit.ok ? audit.value : []}),
    readConnectivity(options),
  ]);
  const missing = [
    ...(audit.ok ? [] : [{what: 'what operators did', problem: audit.problem}]),
    ...read.missing,
    ...damaged,
  ];
  const restarts = namedRestarts(withRestarts(recorded.restarts, snapshot), snapshot, options.assessment.nodes);
  const storySince = (moment: number) =>
    eventTimelineOf({...read.sources, facts, gaps, restarts, hosts: snapshot.hosts}, moment);
  return {...read, reach, missing, storySince, story: storySince(read.since)};
}
