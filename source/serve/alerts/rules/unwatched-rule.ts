import {workingWatchers} from '../../../cluster/readings/containers/watcher-reading.ts';
import {current, problemOf} from '../../../cluster/sample.ts';
import {togetherMs} from '../../../cluster/writes/track-outages.ts';
import {duration} from '../../../text/duration.ts';
import {utcText} from '../../../text/utc-text.ts';
import type {AlertDraft} from '../alert.ts';
import type {AlertInput, RuleResult} from '../alert-input.ts';
import {primariesOf} from '../conditions.ts';
import {type AlertMemory, awaitsRecoveryAlert} from '../memory.ts';
import {restartLines, restartsSince, steadyTime} from '../restarts.ts';
import {asLine, effectLine, formatOutage} from '../wording.ts';
import {unreportedOutages, withOutagesReported} from '../write-gap.ts';

type Period = {from: number; until: number};

/** A handover, an update or a restart of pgaf takes less time. It is reported only if the whole cluster was down. */
const ordinaryMs = 5 * 60_000;
/** Docker starts a watcher and the containers beside it within this time. */
const besideMs = 10_000;
/** How long to wait for a host that has not answered yet. An open incident must not end before that. */
const answerSeconds = 8;

/** Reports a time in which no pgaf watched. It waits until writes work, because only then is the outage known. */
export function unwatchedRule(memory: AlertMemory, moment: AlertInput): RuleResult | undefined {
  const {unwatched, gap, incident} = memory;
  const {assessed, at, lasted} = moment;
  const {hosts} = assessed.snapshot;
  if (unwatched === undefined || gap.watch.open !== undefined) return undefined;
  const hasAnswers = hosts.every(({link, containers}) => (containers ?? problemOf(link)) !== undefined);
  const isProven = (gap.watch.proof?.provenAt ?? at) > (unwatched.until ?? at) - besideMs;
  if (!lasted('writes', hasAnswers && isProven ? 0 : answerSeconds)) return undefined;
  const {from, until = at} = unwatched;
  const wasDown = haveAllRestarted({from, until}, moment);
  const hasOtherLeader = workingWatchers(hosts).filter(({lead}) => lead !== undefined).length > 1;
  if (!wasDown && (until - from < ordinaryMs || hasOtherLeader)) return {memory: {...memory, unwatched: undefined}};

  const {seconds, words, moved} = formatOutage(unreportedOutages(gap), moment, memory.primary);
  const isUneventful = seconds === 0 && moved.length === 0;
  const time = (steady: number) => utcText(assessed.now - (at - steady));
  const hindsight = [
    `Nobody watched from ${time(from)} to ${time(until)}.`,
    ...(wasDown ? downLines(from, moment) : []),
  ];
  if (incident !== undefined && awaitsRecoveryAlert(memory))
    return {memory: {...memory, unwatched: undefined, incident: {...incident, hindsight}}};
  const draft: AlertDraft = {
    thread: `unwatched-${new Date(assessed.now).toISOString()}`,
    kind: 'missed',
    urgency: isUneventful ? 'quiet' : 'normal',
    isOpen: false,
    title: wasDown ? 'the whole cluster was down, and is back' : `not monitored for ${duration((until - from) / 1000)}`,
    lines: [
      effectLine(assessed),
      ...words.map(asLine),
      ...moved,
      ...hindsight,
      ...(isUneventful ? ['pgaf has found no sign of a failover in that time.'] : []),
    ],
    secondsWithoutWrites: seconds,
  };
  return {memory: {...withOutagesReported(memory), unwatched: undefined, primary: primariesOf(assessed)}, draft};
}

/** This looks at the containers, because an ordinary election restarts PostgreSQL on every node. */
function haveAllRestarted({from, until}: Period, moment: AlertInput): boolean {
  const starts = moment.assessed.snapshot.hosts.flatMap(({node, monitor, containers}) =>
    (current(containers) ?? [])
      .filter(({name, state}) => state === 'running' && [node?.container, monitor?.container].includes(name))
      .map(({startedAt = 0}) => steadyTime(startedAt, moment)),
  );
  const first = Math.min(...starts);
  // Containers that all start later were restarted while pgaf watched, as by `pgaf recover`.
  if (first > until + besideMs && !haveAllBooted(from, moment)) return false;
  return starts.length > 0 && first > from && starts.every(start => start > until || start - first <= togetherMs);
}

function haveAllBooted(since: number, moment: AlertInput): boolean {
  const boots = moment.assessed.snapshot.hosts.flatMap(({boot}) => current(boot) ?? []);
  return boots.length > 0 && boots.every(({at}) => steadyTime(at, moment) > since);
}

function downLines(from: number, moment: AlertInput): readonly string[] {
  const orderly = restartsSince(from, moment).filter(({kind}) => kind !== 'boot');
  const guess = haveAllBooted(from, moment)
    ? 'Cause: all VMs lost power or were rebooted.'
    : 'Cause: all containers were stopped, as by a power failure or a restart of Docker.';
  return [
    ...(orderly.length === moment.assessed.snapshot.hosts.length ? [] : [guess]),
    ...restartLines(orderly),
    'What to do: check that the application has reconnected. `pgaf triage --details` shows the timeline.',
  ];
}
