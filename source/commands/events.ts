import {formatLsn} from '../cluster/lsn.ts';
import {current, problemOf} from '../cluster/sample.ts';
import type {ClusterEvent} from '../cluster/servers/monitor-reading.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {bad} from '../outcome/outcome.ts';
import {jsonText} from '../text/json.ts';
import {safeLine} from '../text/safe-line.ts';
import {collect} from '../watch/collect.ts';
import {unreachableStatus} from './command-line/exit-status.ts';
import type {CommandIo} from './io/command-io.ts';
import {problemLines} from './io/problem-lines.ts';

/** `pgaf events`: prints the monitor's last events, oldest first, and with `follow` also new ones. Exits with 69 when the monitor is unreachable. */
export async function events(
  cluster: ClusterConfiguration,
  options: {count: number; follow: boolean; json: boolean; readOnly: boolean; timeout: number},
  io: CommandIo,
): Promise<number> {
  const collector = collect(cluster, {now: Date.now, random: Math.random, ask: io.ask, readOnly: options.readOnly});
  let printed = 0;
  const print = (count: number) => {
    const fresh = collector.snapshot().events.filter(event => event.id > printed);
    for (const event of fresh.slice(-count)) io.stdout(`${options.json ? eventJson(event) : eventText(event)}\n`);
    printed = fresh.at(-1)?.id ?? printed;
  };
  try {
    await collector.settled(options.timeout * 1000, ({monitor}) => current(monitor) !== undefined);
    const {monitor, hosts} = collector.snapshot();
    if (monitor === undefined || 'error' in monitor) {
      const link = hosts.find(host => host.monitor !== undefined)?.link;
      const problem = problemOf(monitor) ?? problemOf(link) ?? bad('timeout', 'no answer yet').problem;
      const lines = problemLines({...problem, message: `the monitor cannot be read: ${problem.message}`});
      io.stderr(`${lines.join('\n')}\n`);
      if (!options.follow) return unreachableStatus;
    }
    print(options.count);
    if (options.follow) {
      const unsubscribe = collector.subscribe(() => print(Number.POSITIVE_INFINITY));
      while (!io.signal.aborted) await io.sleep(60_000);
      unsubscribe();
    }
    return 0;
  } finally {
    await collector.close();
  }
}

function eventText(event: ClusterEvent): string {
  const time = new Date(event.at).toISOString().replace('T', ' ').slice(0, 23);
  const states = safeLine(`${event.reportedState} -> ${event.assignedState}`);
  return `${time}Z  ${safeLine(event.nodeName).padEnd(12)} ${states.padEnd(34)} ${safeLine(event.description)}`;
}

/** Formats an event as one line of JSON, with the column names of `pgautofailover.event`. */
function eventJson(event: ClusterEvent): string {
  return jsonText({
    eventid: event.id,
    eventtime: new Date(event.at).toISOString(),
    groupid: event.group,
    nodeid: event.nodeId,
    nodename: event.nodeName,
    reportedstate: event.reportedState,
    goalstate: event.assignedState,
    reportedtli: event.timeline,
    reportedlsn: event.lsn === undefined ? null : formatLsn(event.lsn),
    candidatepriority: event.candidatePriority,
    replicationquorum: event.replicationQuorum,
    description: event.description,
  });
}
