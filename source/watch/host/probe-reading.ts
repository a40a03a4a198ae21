import {probePlans} from '../../cluster/analysis/nodes/probe-plans.ts';
import type {NodeProbes, ProbePlan} from '../../cluster/readings/machine/node-probes.ts';
import {latest} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {runInContainer} from '../../docker/container-command.ts';
import {parseProbes, probeArgv} from '../../postgres/node-probes.ts';
import {poll} from '../../scheduling/poller.ts';
import {type HostReading, nodeOn, type ReadingContext} from './host-reading.ts';

/** A restart or a switchover is over before the first probe. A command that reads once only waits until the other nodes have answered. */
const patienceMs = {watching: 8000, once: 1500};
const deadlineMs = 10_000;
/** The pause after a probe that has failed, after one that has passed, and after one that hung, as it does on a dead disk. */
const restMs = {failed: 5000, passed: 20_000, hung: 300_000};
const planMs = 1000;

/** Returns the plan of a host. A console plans for all hosts once a second, because each of them asks at every reading. */
export function probePlanner(
  snapshot: () => Snapshot,
  {now, once}: {now(): number; once?: boolean | undefined},
): ReadingContext['probePlan'] {
  let known: {at: number; plans: ReadonlyMap<string, ProbePlan>} | undefined;
  return host => {
    if (known === undefined || once === true || Math.abs(now() - known.at) >= planMs)
      known = {at: now(), plans: probePlans(snapshot())};
    return known.plans.get(host);
  };
}

/** Tries the basics in the container of a node, while its group has a node that is unwell. */
export const nodeProbes: HostReading = {
  isWanted: place => nodeOn(place) !== undefined,
  start(place) {
    const node = nodeOn(place);
    if (node === undefined) return undefined;
    const {host, clock, once, seen, report} = place;
    let since: number | undefined;
    /** The only probe of a command that reads once. */
    let single: Promise<void> | undefined;
    const isDue = () => since !== undefined && clock.now() - since >= patienceMs[once ? 'once' : 'watching'];
    const poller = poll<NodeProbes | 'hung' | undefined>({
      now: clock.now,
      isWanted: () => !once && isDue(),
      async read(signal) {
        const plan = place.probePlan(host.name);
        if (plan === undefined || (!plan.triesWrite && plan.peers.length === 0)) return undefined;
        const owner = latest(seen()?.containers)?.value.find(({name}) => name === node.container)?.owner;
        const ran = await runInContainer(node, probeArgv(plan), {owner, deadlineMs, signal});
        if (ran.ok) return parseProbes(plan, ran.value.stdout);
        return ran.problem.kind === 'timeout' && plan.triesWrite ? 'hung' : undefined;
      },
      restMs(probes) {
        if (probes === 'hung') return restMs.hung;
        return probes?.writeError !== undefined || probes?.peers[0] !== undefined ? restMs.failed : restMs.passed;
      },
      deliver(value) {
        if (value === undefined || value === 'hung' || (!once && since === undefined)) return;
        report({probes: {value, at: clock.now(), source: `${node.container}@${host.name}`}});
      },
    });
    return {
      see() {
        since = place.probePlan(host.name) === undefined ? undefined : (since ?? clock.now());
        if (!once && since === undefined && seen()?.probes !== undefined) report({probes: undefined});
        if (once && isDue()) single ??= poller.readAgain();
        poller.see();
      },
      async probe() {
        if (once && place.probePlan(host.name) !== undefined) single ??= poller.readAgain();
        await single;
      },
      close: poller.close,
    };
  },
};
