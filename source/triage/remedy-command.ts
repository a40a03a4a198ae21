import type {Action, ActionKind, Situation} from '../actions/action.ts';
import {allOf, available, mayChange, unavailable} from '../actions/checks/availability.ts';
import {check} from '../actions/checks/check.ts';
import {byExitStatus} from '../actions/run/by-exit-status.ts';
import type {CommandMove} from '../cluster/remedies/remedy.ts';
import {current} from '../cluster/sample.ts';

/** Turns a remedy's command line into an action, which is shown in full, confirmed, run unchanged and recorded. `remedy` is the remedy's text. */
export function commandAction({host, line}: CommandMove, remedy: string): Action | undefined {
  if (host === undefined) return undefined;
  // Compare the host too, because containers on several hosts may have the same name and therefore the same command.
  const stands = ({assessment}: Situation) =>
    assessment.findings.some(({moves = []}) =>
      moves.some(move => move.kind === 'command' && move.use === 'now' && move.host === host && move.line === line),
    );
  const kind: ActionKind = {
    id: 'host-command',
    usage: 'remedy',
    title: 'Command on a host',
    help: 'run the command that the first finding names',
    tier: 'service',
    of: () => action,
  };
  const action: Action = {
    kind,
    tier: kind.tier,
    request: {},
    title: `Command on ${host}`,
    available: situation =>
      allOf(mayChange(situation), isReached(situation, host) ? available : unavailable(`${host} is not reachable`)),
    preflight: situation => [
      check('finding', stands(situation), 'a finding names this command', 'read just now', {
        fault: 'no finding names this command any more',
      }),
    ],
    plan: () => ({
      meaning: [remedy],
      steps: [{host, argv: ['sh', '-c', line]}],
      confirmation: host,
      usualSeconds: 5,
      budgetSeconds: 120,
    }),
    verify: (_before, _now, steps) => byExitStatus(steps),
    identity: ({snapshot}) =>
      JSON.stringify(current(snapshot.hosts.find(({name}) => name === host)?.containers)?.map(({id}) => id)),
  };
  return action;
}

/** Whether a host is reachable. The findings count too, because the SSH connection to a machine that is gone looks open for some seconds. */
function isReached({snapshot, assessment}: Situation, host: string): boolean {
  const node = assessment.nodes.find(each => each.host === host)?.name;
  const isGone = assessment.findings.some(finding => finding.code === 'host-unreachable' && finding.node === node);
  return !isGone && current(snapshot.hosts.find(({name}) => name === host)?.link) !== undefined;
}
