import {outagesInForce} from '../../cluster/analysis/hosts/planned-outage.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {typedWord} from '../../text/quoting.ts';
import type {Action, ActionOutcome, Situation, Step, SubActionRunner} from '../action.ts';
import {available} from '../checks/availability.ts';
import {locateServer} from '../checks/cluster-facts.ts';
import {outageBegin} from '../maintenance/outage.ts';
import {outageEnd} from '../maintenance/outage-end.ts';
import {byExitStatus} from '../run/by-exit-status.ts';
import {isReadyAfterReboot, type Machine, rebootGuards, rebootOf} from './reboot.ts';

export const loginShell = ['sh', '-c', 'exec "$SHELL" -l'];

/** What the user wants after the shell. */
export type AfterPatch = 'reboot' | 'return' | 'stay';

/** A planned outage of one VM, in which `patch` gives the user `loginShell` there. `server` is its node, or the monitor if it has none. */
export function patchAction(
  {server, host}: Pick<Machine, 'server' | 'host'>,
  patch: () => Promise<Outcome<AfterPatch>>,
): Action {
  const begin = outageBegin.of({node: server});
  const {undo: _undo, ...common} = {...begin, kind: {...outageBegin, help: ''}};
  const isBegun = ({snapshot}: Situation) => outagesInForce(snapshot).some(each => each.server === server);
  const toEnd = `:outage end ${typedWord(server)}`;
  let wish: AfterPatch = 'stay';
  const shell: Step = {
    kind: 'function',
    host: host.name,
    argv: loginShell,
    title: `open a shell on ${host.name}`,
    async work() {
      const answer = await patch();
      if (answer.ok) wish = answer.value;
      return answer.ok ? good(undefined) : answer;
    },
  };
  const stepwise = {
    confirmation: server,
    usualSeconds: 60,
    budgetSeconds: Number.POSITIVE_INFINITY,
    isStepwise: true,
  } as const;
  const part = (step: Step): Action => ({
    ...common,
    available: () => available,
    preflight: () => [],
    plan: () => ({...stepwise, meaning: [], steps: [step]}),
    verify: (_before, _now, results) => byExitStatus(results),
    identity: () => '',
  });
  // The user may have rebooted the VM, or restarted Docker.
  const wait: Step = {
    kind: 'wait',
    host: host.name,
    title: `wait for ${server}`,
    deadlineSeconds: 600,
    until: (_before, now) =>
      locateServer(now, server)?.inspected?.state === 'exited'
        ? {state: 'done', message: 'the end of the outage starts it'}
        : isReadyAfterReboot(now, server),
  };

  async function conduct({perform, situation, signal}: SubActionRunner): Promise<ActionOutcome> {
    const begun = isBegun(situation()) ? undefined : await perform(begin);
    if (begun !== undefined && begun.kind !== 'done') return begun;
    const stays = `${host.name} stays out of service: ${toEnd} returns it`;
    const parts = [
      () => part(shell),
      () => (wish === 'reboot' ? rebootOf(common, {server, host}) : part(wait)),
      () => outageEnd.of({node: server}),
    ];
    for (const next of parts) {
      const {kind, message} = await perform(next());
      if (kind !== 'done') return {kind: 'failed', message: `${message}; ${stays}`};
      if (wish === 'stay' || signal.aborted) return {kind: 'done', message: stays};
    }
    return {kind: 'done', message: `${host.name} ${wish === 'reboot' ? 'has rebooted, and ' : ''}is in service again`};
  }

  return {
    ...common,
    title: `Patch or reboot of ${host.name}`,
    preflight: now => [
      ...(isBegun(now) ? [] : begin.preflight(now)),
      ...rebootGuards([locateServer(now, server)?.host ?? host]),
    ],
    plan(now) {
      const {meaning, steps} = isBegun(now) ? {meaning: [], steps: []} : begin.plan(now);
      return {
        ...stepwise,
        meaning: [
          // The last two say how to go on without this action.
          ...meaning.slice(0, -2),
          `you get a shell on ${host.name}; after it, pgaf asks whether to reboot`,
          `then ${host.name} returns to service. After an interruption: ${toEnd}`,
        ],
        steps: [...steps, shell],
      };
    },
    conduct,
  };
}
