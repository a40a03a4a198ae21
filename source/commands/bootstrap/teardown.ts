import type {Action} from '../../actions/action.ts';
import {confirmationOf, openAction, refusalReason, refusedRun} from '../../actions/run/action-run.ts';
import {newestAnywhere} from '../../backup/tasks/every-backup.ts';
import {leftLines, type SurvivingCopies, teardown} from '../../bootstrap/changes/teardown.ts';
import type {DesiredCluster} from '../../bootstrap/files/desired-cluster.ts';
import {type ClusterRemains, remainsOn} from '../../bootstrap/survey/host/remains.ts';
import {archivingPrimary} from '../../cluster/readings/backups/archiving-primary.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {bad} from '../../outcome/outcome.ts';
import {readArchiveBackups} from '../../postgres/archive-backups.ts';
import {jsonText} from '../../text/json.ts';
import type {Collector} from '../../watch/collector.ts';
import {currentSituation} from '../../watch/situation.ts';
import {actionStatus} from '../act/act.ts';
import {actionDocument} from '../act/action-document.ts';
import {outcomeLine, shownPlanLines} from '../act/action-text.ts';
import {type ActRecord, followAction} from '../act/follow-action.ts';
import {fetchTimerRemoval} from '../backup/fetch-timer.ts';
import {unreachableStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {confirmOnTerminal} from '../io/confirm-on-terminal.ts';
import {thisMachine} from '../serve/install-service.ts';

type TeardownOptions = {
  plan: boolean;
  details?: boolean;
  yes: boolean;
  force: boolean;
  readOnly: boolean;
  json: boolean;
};

const {done, failed, refused} = actionStatus;

/** What a teardown needs: the configured cluster, and the connections to its hosts. */
type TeardownWork = {
  cluster: DesiredCluster;
  configuration: ClusterConfiguration;
  collector: Collector;
  record: ActRecord;
};

/**
 * `pgaf teardown CLUSTER`: shows what would be deleted, asks for `CLUSTER/teardown` on the terminal (`--yes` takes the name on the command
 * line), and deletes the cluster. The exit status is 1 when something remains on an unreachable host.
 */
export async function teardownCommand(
  {cluster, configuration, collector, record}: TeardownWork,
  options: TeardownOptions,
  io: CommandIo,
): Promise<number> {
  const say = (lines: readonly string[]) => io.stderr(lines.map(line => `${line}\n`).join(''));
  const {action, remains} = await proposeTeardown({cluster, configuration, collector}, io.signal);
  const isAway = remains.some(({unreachable}) => unreachable !== undefined);
  if (remains.every(({unreachable}) => unreachable !== undefined)) {
    say(leftLines(cluster, remains));
    return unreachableStatus;
  }
  const situation = currentSituation(configuration, collector);
  const identity = action.identity(situation());
  const opened = openAction(action, situation(), options.force);
  const refuse = (reason: string) => {
    record.record(refusedRun(opened, `${reason}; nothing was changed`));
    return refused;
  };
  if (options.json && options.plan) io.stdout(`${jsonText(actionDocument(opened), 2)}\n`);
  if (opened.plan.steps.length === 0) {
    say([...leftLines(cluster, remains), `Nothing to do: nothing else is left of ${cluster.name}.`]);
    return isAway ? failed : done;
  }
  say([
    ...shownPlanLines(opened, situation(), options.details === true || options.json),
    ...leftLines(cluster, remains),
  ]);
  const reason = refusalReason(opened);
  if (reason !== undefined) {
    say(['Refused. Nothing was changed.']);
    return options.plan ? refused : refuse(reason);
  }
  if (options.plan) return done;
  if (options.readOnly) {
    say(['pgaf: read-only: nothing was changed']);
    return refuse('read-only');
  }
  const answer = options.yes ? 'yes' : await confirmOnTerminal(confirmationOf(opened, situation().snapshot.cluster));
  if (answer === 'nobody') {
    say(['pgaf: cannot ask for confirmation without a terminal: use --yes. Nothing was changed.']);
    return refused;
  }
  if (answer === 'no') {
    say(['Not confirmed. Nothing was changed.']);
    return refuse('it was not confirmed');
  }
  if (io.signal.aborted) {
    say(['Interrupted. Nothing was changed.']);
    return refuse('it was interrupted');
  }
  const run = await followAction(opened, identity, situation, collector, record, io);
  if (options.json) io.stdout(`${jsonText(actionDocument(run), 2)}\n`);
  say([...outcomeLine(run), ...leftLines(cluster, await remainsOf({cluster, configuration, collector}))]);
  const status = actionStatus[run.outcome?.kind ?? 'unknown'];
  return status === done && isAway ? failed : status;
}

/** Looks at what the hosts have of a cluster, and returns the action that deletes it. */
export async function proposeTeardown(
  work: Omit<TeardownWork, 'record'>,
  signal: AbortSignal,
): Promise<{action: Action; remains: readonly ClusterRemains[]}> {
  const {cluster, configuration, collector} = work;
  const remains = await remainsOf(work);
  const copies = await readCopies(cluster, configuration, collector, signal);
  const {name, source} = configuration;
  const removeTimer =
    source && fetchTimerRemoval({name, file: source.file}, thisMachine(new URL('cli.js', import.meta.url)));
  return {remains, action: teardown(cluster, remains, copies, removeTimer)};
}

function remainsOf({
  cluster,
  configuration,
  collector,
}: Omit<TeardownWork, 'record'>): Promise<readonly ClusterRemains[]> {
  return Promise.all(configuration.hosts.map(host => remainsOn(cluster, host, collector.host(host.name))));
}

async function readCopies(
  {settings}: DesiredCluster,
  configuration: ClusterConfiguration,
  collector: Collector,
  signal: AbortSignal,
): Promise<SurvivingCopies> {
  const backup = await newestAnywhere(configuration, collector.host);
  const primary = configuration.hosts.find(({name}) => name === archivingPrimary(collector.snapshot())?.name);
  const connection = primary && collector.host(primary.name);
  if (primary?.node !== undefined && connection !== undefined)
    return {backup, archive: await readArchiveBackups(connection, primary.docker, primary.node, signal)};
  const isConfigured =
    settings.hasArchive === true ||
    ('archive_mode' in settings.parameters && settings.parameters.archive_mode !== 'off');
  return {backup, archive: isConfigured ? bad('not-connected', 'no primary that archives answers') : undefined};
}
