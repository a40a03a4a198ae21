import type {Action, ActionKind, Situation} from '../actions/action.ts';
import {allOf, available, mayChange, unavailable} from '../actions/checks/availability.ts';
import {check, warning} from '../actions/checks/check.ts';
import {byExitStatus} from '../actions/run/by-exit-status.ts';
import type {Finding} from '../cluster/assessment.ts';
import type {CommandFixStep, FixStep} from '../cluster/fixes/fix.ts';
import {current} from '../cluster/sample.ts';
import {verifiedRepair} from './verified-repair.ts';

/**
 * Turns a fix's command line into an action, which is shown in full, confirmed, run unchanged and recorded. A command that is right in one case
 * only gets the strictest confirmation, because the person decides there whether the case holds.
 */
export function commandAction({host, line, use}: FixStep & CommandFixStep, finding: Finding): Action | undefined {
  if (host === undefined) return undefined;
  // Compare the host too, because containers on several hosts may have the same name and therefore the same command.
  const stands = ({assessment}: Situation) =>
    assessment.findings.some(({moves = []}) =>
      moves.some(move => move.kind === 'command' && move.use === use && move.host === host && move.line === line),
    );
  const kind: ActionKind = {
    id: 'host-command',
    usage: 'remedy',
    title: 'Command on a host',
    help: 'run the command that the first finding names',
    tier: use === 'case' ? 'destructive' : 'service',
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
      ...(use === 'case' ? [yourDecision] : []),
    ],
    plan: () => ({
      meaning: [finding.title, finding.remedy],
      steps: [{kind: 'command', host, argv: ['sh', '-c', line]}],
      confirmation: host,
      usualSeconds: 5,
      budgetSeconds: 120,
    }),
    verify: (_before, _now, steps) => byExitStatus(steps),
    identity: ({snapshot}) =>
      JSON.stringify(current(snapshot.hosts.find(({name}) => name === host)?.containers)?.map(({id}) => id)),
  };
  return verifiedRepair(action, finding);
}

const yourDecision = warning('decision', false, 'the command is right in every case', 'its finding names a condition', {
  fault: 'pgaf cannot tell whether the condition above holds: you decide that',
});

/** Whether a host is reachable. The findings count too, because the SSH connection to a machine that is gone looks open for some seconds. */
function isReached({snapshot, assessment}: Situation, host: string): boolean {
  const node = assessment.nodes.find(each => each.host === host)?.name;
  const isGone = assessment.findings.some(finding => finding.code === 'host-unreachable' && finding.node === node);
  return !isGone && current(snapshot.hosts.find(({name}) => name === host)?.link) !== undefined;
}
