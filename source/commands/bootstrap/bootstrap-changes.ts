import {randomBytes} from 'node:crypto';
import type {Action} from '../../actions/action.ts';
import {monitorOf} from '../../actions/checks/cluster-facts.ts';
import {drop} from '../../actions/members/drop.ts';
import {type ActionRun, openAction} from '../../actions/run/action-run.ts';
import {resumes} from '../../bootstrap/apply/adapters.ts';
import {type Inspection, inspectHosts} from '../../bootstrap/apply/run.ts';
import {applicationPasswordChange} from '../../bootstrap/changes/application-password.ts';
import {encryptionChange, leftToEncrypt} from '../../bootstrap/changes/encryption-change.ts';
import {lowering} from '../../bootstrap/changes/lowering.ts';
import {rollingChange} from '../../bootstrap/changes/rolling-change.ts';
import {isFinishing, rotation} from '../../bootstrap/changes/rotation.ts';
import {asEncryptedNow} from '../../bootstrap/survey/encryption.ts';
import type {HostSurvey} from '../../bootstrap/survey/host/facts.ts';
import {loweredParameters} from '../../bootstrap/survey/lowered-parameters.ts';
import {lostNodes} from '../../bootstrap/survey/membership.ts';
import {current} from '../../cluster/sample.ts';
import {currentSituation} from '../../watch/situation.ts';
import {actionStatus} from '../act/act.ts';
import {outcomeLine} from '../act/action-text.ts';
import {followAction} from '../act/follow-action.ts';
import type {CommandIo} from '../io/command-io.ts';
import {complain} from '../io/endings.ts';
import {sayConnection} from './bootstrap-apply.ts';
import type {BootstrapOptions, Work} from './bootstrap-work.ts';

const {done, failed} = actionStatus;

/** The action that removes the registration of a node whose data is gone; undefined when there is none. */
export function openForgetting(
  {cluster, configuration, collector}: Work,
  surveys: readonly HostSurvey[],
  replace: string | undefined,
): ActionRun | undefined {
  const situation = currentSituation(configuration, collector)();
  const lost = lostNodes(cluster, surveys, monitorOf(situation)).find(node => node.container === replace);
  return lost === undefined ? undefined : openAction(drop.of({node: lost.container, options: ['lost']}), situation);
}

/** Runs an action that was confirmed with the bootstrap. */
export async function run({configuration, collector, record}: Work, opened: ActionRun, io: CommandIo): Promise<number> {
  if (io.signal.aborted)
    return complain({kind: 'cancelled', message: 'it was interrupted', remedy: resumes}, failed, io);
  const situation = currentSituation(configuration, collector);
  const ran = await followAction(opened, opened.action.identity(situation()), situation, collector, record, io);
  io.stderr(`${outcomeLine(ran).join('\n')}\n`);
  return actionStatus[ran.outcome?.kind ?? 'unknown'];
}

/** Changes of a running cluster. Each is an action, with its checks, its lock and its entry in the audit log. */
export type BootstrapChange = 'rotation' | 'password' | 'lowering' | 'rolling' | 'encryption';

/** The changes that the options ask for. Encryption comes after new containers, because it needs the certificates that they mount. */
export function changesOf({
  rolling,
  rotatePasswords,
  applicationPassword,
  ssl,
}: BootstrapOptions): readonly BootstrapChange[] {
  return [
    ...(rotatePasswords ? (['rotation'] as const) : []),
    ...(applicationPassword === undefined ? [] : (['password'] as const)),
    ...(rolling ? (['lowering', 'rolling'] as const) : []),
    ...(ssl ? (['encryption'] as const) : []),
  ];
}

/** Prepares the action for a change, with its checks, from the current state of the cluster; undefined when there is nothing to change. */
export function openChange(
  work: Work,
  {cluster, surveys, plan}: Inspection,
  change: BootstrapChange,
): ActionRun | undefined {
  const {configuration, collector, fresh, applicationPassword} = work;
  if (change === 'rolling' && plan.renewals.length === 0) return undefined;
  const {monitor} = collector.snapshot();
  if (change === 'lowering' && loweredParameters(cluster, surveys, current(monitor)).length === 0) return undefined;
  if (change === 'rotation' && isFinishing(surveys)) return undefined;
  if (change === 'encryption' && leftToEncrypt(cluster, surveys).length === 0) return undefined;
  const now = asEncryptedNow(cluster, surveys);
  const actionOf: Record<BootstrapChange, () => Action | undefined> = {
    rolling: () => rollingChange(cluster, plan.renewals, surveys),
    rotation: () => rotation(now, surveys, fresh, randomBytes, {keepsApplications: applicationPassword !== 'rotated'}),
    password: () =>
      typeof applicationPassword === 'string'
        ? undefined
        : applicationPasswordChange(now, applicationPassword, randomBytes),
    lowering: () => lowering(cluster, surveys),
    encryption: () => encryptionChange(cluster, surveys),
  };
  const action = actionOf[change]();
  return action && openAction(action, currentSituation(configuration, collector)());
}

export async function makeChanges(work: Work, changes: readonly BootstrapChange[], io: CommandIo): Promise<number> {
  for (const change of changes) {
    const status = await makeChange(work, change, io);
    if (status !== done) return status;
  }
  return done;
}

/** Inspects the hosts again, carries out a change, then checks that the change is complete. */
async function makeChange(work: Work, change: BootstrapChange, io: CommandIo): Promise<number> {
  const opened = openChange(work, await inspectHosts(work), change);
  if (opened === undefined) return done;
  const status = await run(work, opened, io);
  if (status !== done || (change !== 'rolling' && change !== 'encryption')) return status;
  const {plan, surveys, cluster} = await inspectHosts(work);
  const left =
    change === 'rolling'
      ? plan.renewals.map(({container, reason}) => `${container} (${reason})`).join(', ')
      : leftToEncrypt(cluster, surveys)
          .map(each => each.container)
          .join(', ');
  if (left === '' && change === 'encryption') await sayConnection(work, io);
  if (left === '') return done;
  return complain(
    {kind: 'internal', message: `still different from the configuration: ${left}`, remedy: resumes},
    failed,
    io,
  );
}
