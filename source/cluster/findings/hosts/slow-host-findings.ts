import {duration} from '../../../text/duration.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {assessMachine} from '../../analysis/hosts/machines.ts';
import {silencesOf} from '../../analysis/hosts/slow-answers.ts';
import {isSilentForOthers} from '../../analysis/replication/writable.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, inspectionCommand} from '../../fixes/fix.ts';
import {loadOf} from '../../load/node-load.ts';
import {packetLossThreshold} from '../../load/packet-loss.ts';
import {type LateAnswer, longestDelaySeconds} from '../../readings/timing/delays.ts';
import {current, latest} from '../../sample.ts';
import type {HostSnapshot} from '../../snapshot.ts';

/** A first silence counts as a delay for this many seconds. */
const firstSilenceSeconds = 10;
/** A host is on time again after this many milliseconds, or after 1.5 times the longest gap between its delays if that is longer. */
const punctualMs = 60_000;
/** A source that has been silent for less than this is not worth a line. */
const noticeableSeconds = 3;

/** Reports hosts whose answers come late again and again, or whose silence is still as short as a delay. */
export function slowHostFindings(evidence: Evidence): readonly RuleFinding[] {
  return evidence.snapshot.hosts.flatMap((host): readonly RuleFinding[] => {
    const delays = repeatedDelays(host, evidence.now);
    const [longest] = delays.toSorted((one, other) => other.seconds - one.seconds);
    // TCP doubles its wait at each lost packet, so a short delay says nothing about the length of the next one.
    const wasLate = longest !== undefined || host.delays?.some(({at}) => evidence.now - at < punctualMs);
    const isLossy = (loadOf(host, evidence.now)?.resentPart ?? 0) >= packetLossThreshold;
    const patience = wasLate || isLossy ? longestDelaySeconds : firstSilenceSeconds;
    const silences = silencesOf(host, evidence).filter(({seconds}) => seconds >= noticeableSeconds);
    if (longest === undefined && silences.length === 0) return [];
    if (silences.some(({seconds}) => seconds > patience) || hasFailed(host, evidence)) return [];
    // A lost connection counts as a delay only on a host that is known to be late, and whose node still reports.
    const isExcused = longest !== undefined && !silences.some(({source}) => source === 'pg_autoctl');
    if (current(host.link) === undefined && !isExcused) return [];
    const busy = assessMachine(host, evidence)[0]?.cpuPercent ?? 0;
    return [
      {
        code: 'answers-late',
        severity: 'warning',
        node: evidence.nodeOn(host)?.name ?? null,
        hosts: [host.name],
        ...(longest === undefined && {isGuess: true}),
        title: `${host.name} responds slowly`,
        evidence: [
          longest === undefined
            ? `no answer for ${duration(Math.max(...silences.map(({seconds}) => seconds)))} from ${silences.map(({source}) => source).join(', ')}`
            : `${delays.length} responses were slow in the last minutes; the slowest, from ${longest.source}, took ${duration(longest.seconds)}`,
          ...(busy >= 90 ? [`its CPUs are ${Math.round(busy)} % busy`] : []),
        ],
        remedy: advice`Do not restart anything. If it stays, look at the network, and at the load, ${inspectionCommand(host.name, 'top -bn1 | head -n 15')}`,
      },
    ];
  });
}

/** The delays of a host, if it has had several and is not yet on time again. */
function repeatedDelays({delays = []}: HostSnapshot, now: number): readonly LateAnswer[] {
  const gaps = delays.slice(1).map(({at}, index) => at - (delays[index]?.at ?? at));
  const quietMs = now - (delays.at(-1)?.at ?? 0);
  // Two delays do not show that a third will follow.
  const expectedMs = gaps.length > 1 ? 1.5 * Math.max(...gaps) : 0;
  return gaps.length > 0 && quietMs < Math.max(punctualMs, expectedMs) ? delays : [];
}

/** Whether anything but silence shows a fault: the whole machine is gone, a container does not run, or the monitor sees PostgreSQL hang too. */
function hasFailed(host: HostSnapshot, {nodeOn}: Evidence): boolean {
  const node = nodeOn(host);
  if (node !== undefined && (node.gone !== null || (node.silent === 'postgres' && isSilentForOthers(node))))
    return true;
  const containers = latest(host.containers)?.value;
  const runs = (name: string) => containers?.some(each => each.name === name && each.state === 'running') === true;
  return [host.node, host.monitor, host.router].some(server => server !== undefined && !runs(server.container));
}
