import {primaryOf} from '../../actions/checks/cluster-facts.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {nodeOf} from '../survey/membership.ts';
import type {BootstrapPlan} from './plan.ts';
import {planSentences} from './plan-sentences.ts';
import type {ContainerRecreation} from './renewals.ts';
import type {BootstrapStep} from './step.ts';

function startedBy({steps}: BootstrapPlan): readonly string[] {
  return steps.flatMap(step => (step.kind === 'container' ? [step.container] : []));
}

/** The remaining steps that the confirmed plan did not show. Steps that concern a container which that plan started do not count. */
export function unconfirmedSteps(shown: BootstrapPlan, rest: BootstrapPlan): readonly BootstrapStep[] {
  const started = startedBy(shown);
  const sentences = new Set(shown.steps.flatMap(step => planSentences({steps: [step]})));
  return rest.steps.filter(step => {
    // Match settings by their new value only: the old value could not be read before the monitor was running.
    if (
      step.kind === 'setting' &&
      shown.steps.some(each => each.kind === 'setting' && each.what === step.what && each.to === step.to)
    )
      return false;
    const isOfStarted = 'argv' in step && step.argv.some(word => started.includes(word));
    return !isOfStarted && !planSentences({steps: [step]}).every(sentence => sentences.has(sentence));
  });
}

/** A plan, and the monitor's reading at its time. */
type PlanAt = {plan: BootstrapPlan; monitor: MonitorReading | undefined};

/**
 * The containers that have to be recreated now, although the confirmed plan did not say so. A node that has become the primary since is among them,
 * unless a switchover was shown. A node that the plan has started in maintenance is not, because its PostgreSQL is down.
 */
export function unconfirmedRenewals(shown: PlanAt, now: PlanAt): readonly ContainerRecreation[] {
  const isNamed = (name: string | undefined) => shown.plan.renewals.some(({container}) => container === name);
  const [before, primary] = [shown, now].map(({monitor}) => monitor && primaryOf(monitor)?.name);
  const isResting = (name: string) =>
    startedBy(shown.plan).includes(name) && nodeOf(now.monitor, name)?.assignedState === 'maintenance';
  return now.plan.renewals.filter(({container}) =>
    container === primary ? !(isNamed(container) && isNamed(before)) : !isNamed(container) && !isResting(container),
  );
}
