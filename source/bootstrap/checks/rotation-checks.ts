import {type BootstrapChoices, rebuildsMonitor} from '../files/choices.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {keptSecrets} from '../files/secrets.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {failedCheck, type HostCheck} from './host-check.ts';

/**
 * Checks that the passwords can be changed now, and refuses other changes while a password change is unfinished. A lost monitor has to be rebuilt
 * first, because a password change needs a monitor that knows the nodes.
 */
export function rotationChecks(
  {settings, monitor}: DesiredCluster,
  surveys: readonly HostSurvey[],
  choices: BootstrapChoices,
  monitorIsLost: boolean,
): readonly HostCheck[] {
  const refuse = (title: string, fault: string, fix: string) => [
    failedCheck(monitor.host, 'rotation', title, fault, fix),
  ];
  const rotatePasswords = choices.verb === 'change-passwords';
  const isUnderWay = rotationIsUnfinished(surveys);
  const first = `\`pgaf rebuild-monitor\` first${isUnderWay ? ', which restores the passwords that the nodes had' : ''}; then \`pgaf change-passwords\``;
  if (rotatePasswords && settings.authentication === 'trust')
    return refuse(
      'the cluster has no passwords to change',
      'the cluster has no passwords to change: `bootstrap.authentication` is trust',
      'nothing has to be done',
    );
  if (rotatePasswords && monitorIsLost)
    return refuse(
      'the passwords cannot be changed without a monitor',
      'the monitor is lost: the passwords cannot be changed without it',
      first,
    );
  if (!isUnderWay || rotatePasswords || (rebuildsMonitor(choices) && monitorIsLost)) return [];
  return refuse(
    'a change of the passwords is not finished',
    'a change of the passwords was interrupted',
    monitorIsLost ? `${first} resumes it` : '`pgaf change-passwords` resumes it',
  );
}

/** Whether a rotation was interrupted, so that roles, keepers and hosts may have different passwords. */
export function rotationIsUnfinished(surveys: readonly HostSurvey[]): boolean {
  return keptSecrets(surveys.map(survey => survey.secrets))?.next !== undefined;
}
