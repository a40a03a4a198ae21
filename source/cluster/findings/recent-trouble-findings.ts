import {memoize} from '../../scheduling/memoize.ts';
import {duration} from '../../text/duration.ts';
import {type Evidence, isStoppedByHand} from '../analysis/evidence.ts';
import {type GroupNode, isReporting} from '../analysis/group.ts';
import {outagesInForce} from '../analysis/hosts/planned-outage.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {RuleFinding} from '../assessment.ts';
import {readLogFix} from '../fixes/exec-command.ts';
import {advice} from '../fixes/fix.ts';
import {clusterNoteOf} from '../readings/notes/cluster-note.ts';
import type {ClusterEvent} from '../servers/monitor-reading.ts';

/** Reports recent trouble that is over for now: nodes that fail repeatedly, and a network that was cut. Times use the monitor's clock. */
export function recentTroubleFindings(evidence: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  const {monitor, snapshot} = evidence;
  if (monitor?.current !== true) return [];
  const {time} = monitor;
  const all = troubledGroups(snapshot.events).get(group.number);
  if (all === undefined) return [];
  const lately = all.filter(event => time - event.at < rememberedMs && event.at <= time);
  const actions = timesOf(lately, 'user-initiated');
  const outages = [
    ...outagesInForce(snapshot),
    ...clusterNoteOf(snapshot).outages.filter(({until}) => until !== undefined),
  ];
  return group.nodes.flatMap(node => {
    const {from = 0, until = time} = outages.find(({server}) => server === node.name) ?? {until: 0};
    const events = lately.filter(({nodeId, at}) => nodeId === node.row?.id && (at < from || at > until));
    return [...unsteady(node, events, actions, time), ...wasCutOff(node, events, time)];
  });
}

/** The events by group, only for the groups in which the monitor has marked a node as unhealthy. The findings about the past need such an event. */
const troubledGroups = memoize((events: readonly ClusterEvent[]): ReadonlyMap<number, readonly ClusterEvent[]> => {
  const groups = [...Map.groupBy(events, event => event.group)];
  return new Map(groups.filter(([, own]) => own.some(({description}) => description.includes('became unhealthy'))));
});

const rememberedMs = 1_800_000;

/** Two outages of a node that are further apart than this are unrelated. */
const apartMs = 300_000;
/** A node counts as steady again after this many milliseconds, or after 1.5 times the longest gap between its outages if that is longer. */
const steadyMs = 60_000;
/** An outage within this many milliseconds after a switchover or a maintenance counts as part of that action. */
const aftermathMs = 60_000;

function timesOf(events: readonly ClusterEvent[], words: string): readonly number[] {
  return events.filter(({description}) => description.includes(words)).map(({at}) => at);
}

function unsteady(
  node: GroupNode,
  events: readonly ClusterEvent[],
  actions: readonly number[],
  time: number,
): readonly RuleFinding[] {
  const stopped = stoppedSince(node);
  const found = timesOf(events, 'after it became unhealthy').filter(
    at => at < stopped && !actions.some(action => action <= at && at - action < aftermathMs),
  );
  // Count a current outage too, even if the monitor has not recorded an event for it yet.
  const isHeld = Number.isFinite(stopped) || node.container?.state === 'paused';
  const isNoted = isReporting(node) && node.row?.health !== 'bad';
  const isAway = !isNoted && !isHeld && node.row?.assignedState === 'secondary';
  const times = lastSeries(isAway ? [...found, time] : found);
  const [first, last] = [times[0], times.at(-1)];
  if (first === undefined || last === undefined || times.length < 2) return [];
  const gaps = times.slice(1).map((at, index) => at - (times[index] ?? at));
  if (time - last > Math.max(steadyMs, Math.max(...gaps) * 1.5)) return [];
  const isRestarted = (node.container?.startedAt ?? Number.NEGATIVE_INFINITY) > first - apartMs;
  const isFault = (isRestarted && (node.container?.restarts ?? 0) > 0) || isLostWhileItRan(node, events, times);
  return [
    {
      code: 'unsteady',
      severity: isFault ? 'warning' : 'info',
      node: node.name,
      title: `${node.name} ${isRestarted ? 'stopped' : 'was away'} ${times.length} times in ${Math.ceil((last - first + 1) / 60_000)} min`,
      evidence: [
        ...times.slice(-5).map(at => `the monitor found it unhealthy ${duration((time - at) / 1000)} ago`),
        ...(isFault ? [] : ['Docker and the monitor do not show whether somebody stopped it']),
      ],
      remedy: isFault
        ? advice`Find the cause before the next failover: ${readLogFix(node)}. Do not start a switchover until it has been steady for a while`
        : advice`If somebody stopped it on purpose, do nothing. Otherwise find out why: ${readLogFix(node)}`,
    },
  ];
}

/** When somebody stopped the node's container, if the container is still stopped. Otherwise infinity. */
function stoppedSince({container, containerCurrent}: GroupNode): number {
  if (!containerCurrent || container === undefined || !isStoppedByHand(container)) return Number.POSITIVE_INFINITY;
  return container.finishedAt ?? 0;
}

/** For this many milliseconds after a container has started, the monitor may still find its PostgreSQL down. */
const startMs = 60_000;

/** Whether the monitor lost the node several times while its container kept running. A manual stop cannot explain that. */
function isLostWhileItRan({container}: GroupNode, events: readonly ClusterEvent[], times: readonly number[]): boolean {
  const started = container?.startedAt;
  if (started === undefined) return false;
  const marks = timesOf(events, 'is marked as unhealthy');
  const lost = times.filter(at => at - started > startMs && marks.some(mark => Math.abs(at - mark) < startMs));
  return lost.length > 1;
}

/** The last series of times in the list in which neighbours are at most `apartMs` apart. */
function lastSeries(times: readonly number[]): readonly number[] {
  const begin = times.findLastIndex((at, index) => index > 0 && at - (times[index - 1] ?? at) > apartMs);
  return times.slice(Math.max(0, begin));
}

/** The finding about a cut network stays for this many milliseconds after the network works again. */
const reportedForMs = 600_000;

/** Reports a node that was unreachable and silent while its container kept running. The network was cut, or the container was paused. */
function wasCutOff(node: GroupNode, events: readonly ClusterEvent[], time: number): readonly RuleFinding[] {
  const begin = events.findLastIndex(({description}) => description.includes('is marked as unhealthy'));
  const began = events[begin];
  const ended = events
    .slice(begin + 1)
    .find(({description}) => /^New state is reported by|is marked as healthy/.test(description));
  // A machine that has just come back may have lost power. Only Docker's start time shows whether the container kept running.
  const started = node.containerCurrent ? node.container?.startedAt : undefined;
  if (began === undefined || ended === undefined || started === undefined || started > began.at - startMs) return [];
  // If only PostgreSQL had been down, pg_autoctl would have reported that at once.
  const isReported = events.some(
    ({at, description}) => at > began.at - 30_000 && at < ended.at && /^New/.test(description),
  );
  // The monitor gives a node up only if the node has also stopped reporting. Otherwise only health checks have failed.
  const isGivenUp = events.some(
    ({at, description}) => at >= began.at && at <= ended.at && description.includes('became unhealthy'),
  );
  if (isReported || !isGivenUp || time - ended.at > reportedForMs || !isReporting(node)) return [];
  const seconds = (ended.at - began.at) / 1000;
  return [
    {
      code: 'was-cut-off',
      severity: 'info',
      node: node.name,
      title: `${node.name} was isolated for at least ${duration(seconds)}, until ${duration((time - ended.at) / 1000)} ago`,
      evidence: [
        `the monitor did not reach it from ${new Date(began.at).toISOString()} to ${new Date(ended.at).toISOString()}`,
        'its container was not restarted',
      ],
      remedy: `Look for the cause in the network of ${node.host?.name ?? 'its host'}: it may happen again. A paused container or a slow stop of PostgreSQL looks the same`,
    },
  ];
}
