import {memoize} from '../../scheduling/memoize.ts';
import {duration} from '../../text/duration.ts';
import {type Evidence, isStoppedByHand} from '../analysis/evidence.ts';
import {type GroupNode, reports} from '../analysis/group.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {Found} from '../assessment.ts';
import {readLog} from '../remedies/exec-command.ts';
import {advice} from '../remedies/remedy.ts';
import type {ClusterEvent} from '../snapshot.ts';

/** What has happened lately and is over for the moment: nodes that come and go, and a network that was cut. Times are the monitor's clock. */
export function pastFindings(evidence: Evidence, {group}: GroupSituation): readonly Found[] {
  const {monitor, snapshot} = evidence;
  if (monitor?.current !== true) return [];
  const {time} = monitor;
  const all = troubledGroups(snapshot.events).get(group.number);
  if (all === undefined) return [];
  const lately = all.filter(event => time - event.at < rememberedMs && event.at <= time);
  const actions = timesOf(lately, 'user-initiated');
  return group.nodes.flatMap(node => {
    const events = lately.filter(event => event.nodeId === node.row?.id);
    return [...unsteady(node, events, actions, time), ...wasCutOff(node, events, time)];
  });
}

/** The events of each group in which the monitor has given up a node. Both findings need such an event. */
const troubledGroups = memoize((events: readonly ClusterEvent[]): ReadonlyMap<number, readonly ClusterEvent[]> => {
  const groups = [...Map.groupBy(events, event => event.group)];
  return new Map(groups.filter(([, own]) => own.some(({description}) => description.includes('became unhealthy'))));
});

const rememberedMs = 1_800_000;

/** Two outages of a node that are further apart than this are unrelated. */
const apartMs = 300_000;
/** A node is trusted again when it has been there for this long, or for one and a half times as long as it last lasted. Milliseconds. */
const steadyMs = 60_000;
/** An absence this soon after a switchover or a maintenance is a part of it. Milliseconds. */
const aftermathMs = 60_000;

function timesOf(events: readonly ClusterEvent[], words: string): readonly number[] {
  return events.filter(({description}) => description.includes(words)).map(({at}) => at);
}

function unsteady(
  node: GroupNode,
  events: readonly ClusterEvent[],
  actions: readonly number[],
  time: number,
): readonly Found[] {
  const stopped = stoppedSince(node);
  const found = timesOf(events, 'after it became unhealthy').filter(
    at => at < stopped && !actions.some(action => action <= at && at - action < aftermathMs),
  );
  // The monitor has not noted the present absence yet.
  const isHeld = Number.isFinite(stopped) || node.container?.state === 'paused';
  const isNoted = reports(node) && node.row?.health !== 'bad';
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
        ? advice`Find out why before it matters: ${readLog(node)}. Do not start a switchover until it has been steady for a while`
        : advice`If somebody stopped it on purpose, do nothing. Otherwise find out why: ${readLog(node)}`,
    },
  ];
}

/** When somebody stopped its container, if that is still stopped; else infinite. */
function stoppedSince({container, containerCurrent}: GroupNode): number {
  if (!containerCurrent || container === undefined || !isStoppedByHand(container)) return Number.POSITIVE_INFINITY;
  return container.finishedAt ?? 0;
}

/** After the start of a container the monitor may find PostgreSQL down for this long. Milliseconds. */
const startMs = 60_000;

/** The monitor could not connect to it several times while its container ran: nobody had stopped that. */
function isLostWhileItRan({container}: GroupNode, events: readonly ClusterEvent[], times: readonly number[]): boolean {
  const started = container?.startedAt;
  if (started === undefined) return false;
  const marks = timesOf(events, 'is marked as unhealthy');
  const lost = times.filter(at => at - started > startMs && marks.some(mark => Math.abs(at - mark) < startMs));
  return lost.length > 1;
}

/** The last times of the list, as far back as they follow each other closely. */
function lastSeries(times: readonly number[]): readonly number[] {
  const begin = times.findLastIndex((at, index) => index > 0 && at - (times[index - 1] ?? at) > apartMs);
  return times.slice(Math.max(0, begin));
}

/** The finding stays for this long after the network works again. Milliseconds. */
const toldMs = 600_000;

/** The monitor did not reach a node, and heard nothing from it, while its container ran: that was the network, or a paused container. */
function wasCutOff(node: GroupNode, events: readonly ClusterEvent[], time: number): readonly Found[] {
  const begin = events.findLastIndex(({description}) => description.includes('is marked as unhealthy'));
  const began = events[begin];
  const ended = events
    .slice(begin + 1)
    .find(({description}) => /^New state is reported by|is marked as healthy/.test(description));
  // A machine that has just come back may have lost its power: only its Docker shows whether the container ran on.
  const started = node.containerCurrent ? node.container?.startedAt : undefined;
  if (began === undefined || ended === undefined || started === undefined || started > began.at - startMs) return [];
  // PostgreSQL that was down is reported as such at once.
  const isReported = events.some(
    ({at, description}) => at > began.at - 30_000 && at < ended.at && /^New/.test(description),
  );
  // The monitor gives a node up only if the node has also stopped reporting. Otherwise only health checks have failed.
  const isGivenUp = events.some(
    ({at, description}) => at >= began.at && at <= ended.at && description.includes('became unhealthy'),
  );
  if (isReported || !isGivenUp || time - ended.at > toldMs || !reports(node)) return [];
  const seconds = (ended.at - began.at) / 1000;
  return [
    {
      code: 'was-cut-off',
      severity: 'info',
      node: node.name,
      title: `${node.name} was cut off for at least ${duration(seconds)}, until ${duration((time - ended.at) / 1000)} ago`,
      evidence: [
        `the monitor did not reach it from ${new Date(began.at).toISOString()} to ${new Date(ended.at).toISOString()}`,
        'its container was not restarted',
      ],
      remedy: `Look for the cause in the network of ${node.host?.name ?? 'its host'}: it may happen again. A paused container looks the same`,
    },
  ];
}
