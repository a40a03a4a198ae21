import type {Action, ActionKind, Check, FunctionStep, Plan, Situation, Step} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {fixToResume} from '../../actions/run/early-end.ts';
import {isNothingCreated} from '../../cluster/verdict/nothing-created.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {actionSteps} from '../apply/action-steps.ts';
import {type BootstrapContext, type HostInspection, inspectEveryHost} from '../apply/inspect-hosts.ts';
import type {HostCheck} from '../checks/host-check.ts';
import {portsCheckId} from '../checks/port-checks.ts';
import type {BootstrapPlan} from '../plan/plan.ts';
import {type BootstrapStep, titleOf} from '../plan/step.ts';
import {withPlannedNodes} from '../survey/read-back.ts';
import {bootstrapAction} from './bootstrap-action.ts';

export const bootstrapKind: Omit<ActionKind, 'of'> = {
  id: 'bootstrap',
  usage: 'bootstrap',
  title: 'Bootstrap',
  help: 'create what the configuration describes',
  tier: 'service',
};

/** The action that carries out a plan, and what is known about it after it has run. */
export type PlanAction = {
  action: Action;
  /** The part of the configuration that is not in effect yet. */
  left(): BootstrapPlan;
  /** The survey of the hosts with which the action has ended. */
  lastSurvey(): HostInspection | undefined;
  /** Whether the registry has refused the image of the cluster. Nothing was changed then. */
  isPullRefused(): boolean;
};

/** Decides about the steps that could be planned only once the nodes were running. */
type LateStepApproval = (rest: BootstrapPlan) => Promise<Outcome<unknown>>;

const lateKinds: readonly BootstrapStep['kind'][] = ['setting', 'server', 'application', 'database', 'router', 'guard'];

/** Carries out a plan in two passes, because the settings of a node can be read only after the node exists. */
export function planAction(
  work: BootstrapContext,
  {cluster, plan, checks, surveys}: HostInspection,
  title: string,
  agrees: LateStepApproval,
): PlanAction {
  let left = plan;
  let lastSurvey: HostInspection | undefined;
  let isPullRefused = false;
  const configuration = withPlannedNodes(work.configuration, cluster);

  const checkAgain = (title: string, then: (found: HostInspection) => ReturnType<FunctionStep['work']>): Step => ({
    kind: 'function',
    host: cluster.monitor.host,
    title,
    async work(tools) {
      const found = await inspectEveryHost({...work, configuration}, tools);
      if (!found.ok) return found;
      left = found.value.plan;
      const further = await then(found.value);
      lastSurvey = further.ok && further.value?.length === 0 ? found.value : undefined;
      return further;
    },
  });

  /** Another firewall may close the same ports. */
  async function portsAreOpen(found: HostInspection): Promise<Outcome<readonly Step[]>> {
    const closed = found.checks.find(({id, result}) => id === portsCheckId && result === 'fail');
    const missing = found.plan.steps.find(({kind}) => kind === 'firewall');
    if (closed !== undefined)
      return bad('configuration', `ufw has the rules, but on ${closed.host}, ${closed.fault}`, {
        remedy: 'open these ports in the firewall of your provider',
      });
    return missing === undefined
      ? good([])
      : bad('command-failed', `ufw on ${missing.host} does not list the new rules`);
  }

  async function secondPass({plan: found}: HostInspection): Promise<Outcome<readonly Step[]>> {
    const steps = found.steps.filter(({kind}) => lateKinds.includes(kind));
    if (steps.length === 0) return good([]);
    const agreed = await agrees({...found, steps});
    if (!agreed.ok) return bad('cancelled', agreed.problem.message, {remedy: fixToResume});
    // Parameters that were just set may wait for a restart.
    const last = steps.some(({kind}) => kind === 'server')
      ? [checkAgain('check what is left', async () => good([]))]
      : [];
    return good([...actionSteps(cluster, steps, work), ...last]);
  }

  const pulls = plan.steps.filter(step => step.kind === 'pull' && step.image === cluster.image).map(titleOf);
  const noticingRefusal = (step: Step): Step => {
    if (step.kind !== 'function' || !pulls.includes(step.title ?? '')) return step;
    return {
      ...step,
      async work(...given) {
        const pulled = await step.work(...given);
        isPullRefused = !pulled.ok && surveys.every(({registry}) => registry?.kind !== 'has-it');
        return pulled;
      },
    };
  };

  const early = plan.steps.filter(step => step.kind !== 'setting' && (step.kind !== 'router' || step.isEarly));
  const rules = early.filter(({kind}) => kind === 'firewall').length;
  const portTest = rules === 0 ? [] : [checkAgain('try the ports again', portsAreOpen)];
  const steps = [
    // A plan begins with its rules.
    ...actionSteps(cluster, early, work)
      .map(noticingRefusal)
      .toSpliced(rules, 0, ...portTest),
    checkAgain('read the settings of the nodes', secondPass),
  ];
  const action = bootstrapAction(
    bootstrapKind,
    {
      available: mayChange,
      preflight: () => checks.map(withItsHost),
      plan: situation => stepwisePlan(situation, cluster.name, steps),
      done: () =>
        `${cluster.nodes.length === 1 ? '1 node and its' : `${cluster.nodes.length} nodes and their`} monitor are up`,
    },
    title,
  );
  return {
    action,
    left: () => ({...left, notes: plan.notes ?? []}),
    lastSurvey: () => (configuration === work.configuration ? lastSurvey : undefined),
    isPullRefused: () => isPullRefused,
  };
}

/** The average of a default bootstrap on the lab. */
const secondsPerStep = 3;

/** A copy of an image or of a database takes as long as it takes, so only the steps have deadlines. */
export function stepwisePlan({snapshot, assessment}: Situation, name: string, steps: readonly Step[]): Plan {
  return {
    meaning: [],
    steps,
    confirmation: name,
    usualSeconds: secondsPerStep * steps.length,
    budgetSeconds: Number.POSITIVE_INFINITY,
    isStepwise: true,
    ...((isNothingCreated(snapshot) || assessment.verdict.isCreated === false) && {createsCluster: true}),
  };
}

function withItsHost({host, ...check}: HostCheck): Check {
  const {title, fault} = check;
  return {...check, title: `${host}: ${title}`, ...(fault && {fault: `${host}: ${fault}`}), absolute: true};
}
