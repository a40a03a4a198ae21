import type {Action} from '../../actions/action.ts';
import {inspectWithProgress} from '../../bootstrap/apply/inspect-hosts.ts';
import {withNewAddressNote} from '../../bootstrap/changes/new-address.ts';
import {resuming} from '../../bootstrap/changes/noted-work.ts';
import type {PasswordChangeContext} from '../../bootstrap/changes/requested-changes.ts';
import type {ConfirmedBootstrap} from '../../bootstrap/changes/run-bootstrap.ts';
import {type BootstrapProposal, proposeBootstrap, wholeBootstrap} from '../../bootstrap/changes/whole-bootstrap.ts';
import {type ChangeRequest, commandOf} from '../../bootstrap/files/change-request.ts';
import {proposeReadmission} from '../../bootstrap/recovery/readmit.ts';
import {proposeRecovery} from '../../bootstrap/recovery/recover.ts';
import {proposeMonitorRenewal} from '../../bootstrap/recovery/renew-monitor.ts';
import {survivingMembers} from '../../bootstrap/recovery/surviving-members.ts';
import {editConfiguration} from '../../config/edit-configuration.ts';
import {loadConfiguration, locationsOfProcess} from '../../config/load-configuration.ts';
import {withMonitorMoved} from '../../config/moved-monitor.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {adaptersOn, type UnconnectedBootstrap} from './bootstrap-context.ts';
import {offerNewerFile} from './newer-file.ts';
import {proposeTeardown} from './teardown.ts';

/** What a change needs of the program that runs it. */
export type ChangeEnvironment = {
  /** The configuration file that the user has named. */
  file?: string | undefined;
  skipsFirstBackup?: boolean;
  adaptersOn?: typeof adaptersOn;
};

/** The one action that the user confirms. `bootstrap` has its plan, unless it is a teardown or concerns a lost VM. */
export type ProposedChange = {action: Action; bootstrap?: BootstrapProposal};

/**
 * The way from a request to its action, for the shell and the console alike. It changes nothing. The action has every check that can run before the
 * change, and its plan is all that may run.
 */
export async function proposeChange(
  unconnected: UnconnectedBootstrap,
  preparing: PreparationContext,
  environment: ChangeEnvironment,
  confirmation: Pick<ConfirmedBootstrap, 'forced' | 'wasRead' | 'confirmMore'> = {forced: false, wasRead: true},
): Promise<Outcome<ProposedChange>> {
  const {configuration, choices} = unconnected;
  const {collector, situation, warn} = preparing;
  const whole = {...unconnected, adapters: (environment.adaptersOn ?? adaptersOn)(configuration, collector)};
  const request = auditedRequest(choices);
  const own = await actionWithoutPlan(whole, preparing, environment);
  if (own !== undefined) return good({action: {...withNewAddressNote(own, whole), request}});
  const work = resuming(survivingMembers(whole));
  const found = await inspectWithProgress(work, preparing);
  if (!found.ok) return found;
  if (found.value.misfit !== undefined) return {ok: false, problem: found.value.misfit};
  await offerNewerFile(configuration, found.value, warn);
  const bootstrap = proposeBootstrap(work, found.value, situation());
  const backupAsks = environment.skipsFirstBackup ? undefined : preparing.ask;
  const action = wholeBootstrap(bootstrap, {...confirmation, warn, backupAsks});
  return good({action: {...withNewAddressNote(action, whole), request}, bootstrap});
}

/** The action of a request that does not begin with the plan of the configuration; undefined for any other. */
async function actionWithoutPlan(
  work: PasswordChangeContext,
  preparing: PreparationContext,
  {file}: ChangeEnvironment,
): Promise<Action | undefined> {
  const {choices, cluster} = work;
  switch (choices.verb) {
    case 'teardown':
      return proposeTeardown(work, preparing);
    case 'recover': {
      const configureMonitor = (host: string) => writeMonitorHost(file, cluster.name, host);
      return proposeRecovery(work, {vmIsOff: choices.vmIsOff === true, configureMonitor}, preparing.signal);
    }
    case 'move-monitor':
    case 'rebuild-monitor':
      return proposeMonitorRenewal(work, preparing);
    case 'replace-node':
      return proposeReadmission(work, choices.node, preparing);
    default:
      return undefined;
  }
}

async function writeMonitorHost(named: string | undefined, name: string, host: string): Promise<string> {
  const loaded = await loadConfiguration(locationsOfProcess(named));
  const {file = 'the configuration', clusters = []} = loaded.ok ? loaded.value : {};
  const from = clusters.find(each => each.name === name)?.hosts.find(({monitor}) => monitor !== undefined)?.name;
  return from !== undefined && editConfiguration(file, text => withMonitorMoved(text, name, from, host))
    ? `${file} has the monitor on ${host} now.`
    : `Still to do: give \`monitor\` to ${host} in ${file}.`;
}

/** A request as its command line, and as the options of the audit log. Reports know a restore by its option `restore BACKUP`. */
export function auditedRequest(request: ChangeRequest): Action['request'] {
  const {operand, options, at} = commandOf(request);
  const flags = [...options, ...(request.verb === 'recover' && request.vmIsOff ? ['vm-is-off'] : [])];
  const target = request.verb === 'teardown' ? request.cluster : 'source' in request ? 'SOURCE' : operand;
  return {
    words: [request.verb, target ?? [], flags.map(each => `--${each}`), at === undefined ? [] : ['--at', at]].flat(),
    options: [request.verb === 'restore' ? `restore ${operand}` : [], at === undefined ? [] : `at ${at}`, flags].flat(),
  };
}
