import {randomBytes} from 'node:crypto';
import {checkSentence} from '../../actions/checks/check.ts';
import type {ActionRun} from '../../actions/run/action-run.ts';
import {operatorName} from '../../audit/operator.ts';
import {type BootstrapRecord, recordSteps} from '../../bootstrap/apply/bootstrap-record.ts';
import {
  type BootstrapWork,
  type Following,
  type Inspection,
  inspectHosts,
  whileLocked,
} from '../../bootstrap/apply/run.ts';
import {rotationIsUnderWay} from '../../bootstrap/checks/rotation-checks.ts';
import {givenOptions} from '../../bootstrap/files/choices.ts';
import {type DesiredCluster, desiredCluster, hostsOf} from '../../bootstrap/files/desired-cluster.ts';
import {makeSecrets} from '../../bootstrap/files/secrets.ts';
import type {BootstrapPlan} from '../../bootstrap/plan/plan.ts';
import {nothingToDo, refusedLine, shortPlanLines, wrongLines} from '../../bootstrap/plan/plan-text.ts';
import {withoutSecrets} from '../../bootstrap/plan/step.ts';
import {notServing} from '../../bootstrap/survey/membership.ts';
import {restoreWork} from '../../cluster/planned-work.ts';
import {good} from '../../cluster/problem.ts';
import {current} from '../../cluster/sample.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {ownDocker} from '../../docker/own-docker.ts';
import {jsonText} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import {fewNames} from '../../text/words.ts';
import {collect} from '../../watch/collect.ts';
import type {Collector} from '../../watch/collector.ts';
import {answerMs} from '../../watch/settled.ts';
import {currentSituation} from '../../watch/situation.ts';
import {actionStatus} from '../act/act.ts';
import {actionDocument} from '../act/action-document.ts';
import {alsoActs} from '../act/follow-action.ts';
import {newestKnown} from '../backup/newest-backup.ts';
import {configurationStatus, unreachableStatus, usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {confirmOnTerminal} from '../io/confirm-on-terminal.ts';
import {complain} from '../io/endings.ts';
import {apply} from './bootstrap-apply.ts';
import {type BootstrapChange, changesOf, makeChanges, openChange, openForgetting, run} from './bootstrap-changes.ts';
import {bootstrapLines} from './bootstrap-text.ts';
import {type BootstrapOptions, type BootstrapRecords, restoring, type Work} from './bootstrap-work.ts';
import {readNewPassword} from './new-password.ts';
import {teardownCommand} from './teardown.ts';

const {done, refused} = actionStatus;

/**
 * `pgaf bootstrap`: checks the hosts, shows the plan, asks, and carries it out; with `--rolling` it also replaces containers that run,
 * with `--rotate-passwords` it changes the passwords, with `--ssl` it turns encryption on. Exit statuses: 0 done or nothing to do, 1 failed
 * on the way (the same command resumes), 4 refused (by a check, by another console, or not confirmed) with nothing changed.
 */
export async function bootstrap(
  configuration: ClusterConfiguration,
  options: BootstrapOptions,
  {stderr, ...others}: CommandIo,
  record: BootstrapRecords,
): Promise<number> {
  // Sanitize all output, because every line may contain text from the hosts or the monitor.
  const plain = (write: (text: string) => void) => (text: string) => write(text.split('\n').map(safeLine).join('\n'));
  const io: CommandIo = {...others, stderr: plain(stderr)};
  // With --plan, the plan goes to standard output, so that it can be piped.
  const print = options.plan && !options.json ? plain(io.stdout) : io.stderr;
  const mistake = optionsMistake(options);
  if (mistake !== undefined) return complain({kind: 'configuration', message: mistake}, usageStatus, io);
  const desired = desiredCluster(configuration);
  if (!desired.ok) return complain(desired.problem, configurationStatus, io);
  const cluster = desired.value;
  const {readOnly, teardown} = options;
  if (cluster.misfit !== undefined && teardown !== undefined) return complain(cluster.misfit, configurationStatus, io);
  const fresh = makeSecrets(randomBytes);
  const {applicationPassword: source, database} = options;
  const applicationPassword =
    source === undefined
      ? good(options.keepPassword === true ? ('kept' as const) : ('rotated' as const))
      : await readNewPassword(cluster.settings, {source, database}, makeSecrets(randomBytes).applicationPassword);
  if (!applicationPassword.ok) return complain(applicationPassword.problem, usageStatus, io);
  const collector = collect(configuration, {now: Date.now, random: Math.random, ask: io.ask, readOnly});
  const {changeAddresses, rolling, removeAccess = false} = options;
  const adapters: BootstrapWork['adapters'] = {
    host: collector.host,
    snapshot: collector.snapshot,
    subscribe: listener => collector.subscribe(listener),
    ownDocker: ownDocker(process.env),
    lastBackup: () => newestKnown(configuration),
    random: randomBytes,
    now: Date.now,
    elapsed: () => performance.now(),
    record: record.recordBootstrap,
  };
  const work: Work = {
    cluster,
    configuration,
    collector,
    fresh,
    record,
    applicationPassword: applicationPassword.value,
    choices: {changeAddresses, rolling, removeAccess},
    adapters,
  };
  const releases: (() => Promise<void>)[] = [];
  try {
    io.stderr(`Connecting to ${fewNames(hostsOf(cluster))}\n`);
    await collector.settled(answerMs);
    if (teardown !== undefined) return await teardownCommand(work, {...options, teardown}, io);
    io.stderr('Checking Docker, ports, disks, memory, clocks and the network between the hosts\n');
    const inspected = await inspectHosts(work, options);
    if (inspected.misfit !== undefined) return complain(inspected.misfit, configurationStatus, io);
    const restored =
      options.restore === undefined
        ? good(inspected)
        : await restoring(work, inspected, options.restore, options.keepPassword, {
            atEnd: release => releases.push(release),
            warn: line => io.stderr(`${line}\n`),
          });
    if (!restored.ok) return complain(restored.problem, configurationStatus, io);
    const found = restored.value;
    const {surveys, plan, checks} = found;
    const forgetting = openForgetting(work, surveys, options.replace);
    const opened = changesOf(options).flatMap(change => {
      const run = openChange(work, found, change);
      return run === undefined ? [] : [{change, run}];
    });
    // Keep --rolling even if no container is outdated yet: parameters that the plan sets may need a restart.
    const asked = changesOf(options).filter(each => each === 'rolling' || opened.some(({change}) => change === each));
    const changes = opened.map(({run}) => run);
    const actions = [...(forgetting === undefined ? [] : [forgetting]), ...changes];
    if (options.json) {
      const document = {checks, plan: {...plan, steps: plan.steps.map(withoutSecrets)}};
      const forgotten = forgetting === undefined ? {} : {forgetting: actionDocument(forgetting)};
      io.stdout(`${jsonText({...document, ...forgotten, changes: changes.map(actionDocument)}, 2)}\n`);
    } else {
      const situation = currentSituation(configuration, collector)();
      print(
        `${bootstrapLines({cluster, checks, plan, forgetting, changes}, situation, options.details === true).join('\n')}\n`,
      );
    }
    const allChecks: BootstrapRecord['checks'] = [...checks, ...actions.flatMap(each => each.checks)];
    const what = {options: givenOptions(options), forced: options.force, checks: allChecks, steps: plan.steps};
    const refuse = (reason: string) => {
      if (!options.plan) recordSteps(what, record.recordBootstrap, Date.now).refuse(reason);
      return refused;
    };
    const refusals = allChecks.filter(check => check.result === 'fail');
    const [first] = refusals;
    if (first !== undefined) print(`\n${[...wrongLines(refusals), refusedLine(refusals)].join('\n')}\n`);
    if (surveys.every(survey => survey.unreachable !== undefined)) return unreachableStatus;
    if (first !== undefined)
      return refuse(`${first.host === undefined ? '' : `${first.host}: `}${checkSentence(first)}`);
    const nothing = plan.steps.length === 0 && actions.length === 0;
    const coming = notServing(cluster, current(collector.snapshot().monitor)).map(({container}) => container);
    if (nothing && coming.length === 0) {
      print(`${nothingToDo(plan)}\n`);
      return done;
    }
    if (nothing)
      print(`Nothing to create. ${coming.join(' and ')} ${coming.length === 1 ? 'is' : 'are'} not ready yet.\n`);
    if (options.plan) return done;
    const moved = found.others.map(({container}) => container).filter(each => coming.includes(each));
    if (nothing && moved.length > 0) {
      io.stderr('Waiting does not help before the new address is registered: `pgaf bootstrap --change-addresses`.\n');
      return refuse(`${moved.join(' and ')} has another address`);
    }
    if (readOnly && !nothing) {
      io.stderr('pgaf: read-only: nothing was changed\n');
      return refuse('read-only');
    }
    if (!options.yes && !nothing) {
      const answer = await confirmed(cluster, io);
      if (answer === 'nobody') return refused;
      if (answer === 'no') return refuse('it was not confirmed');
    }
    // A read-only bootstrap only waits for the nodes, so it needs no lock.
    const lock = readOnly
      ? undefined
      : await collector.lock(operatorName(record.operator), workName(options), by => io.stderr(`${alsoActs(by)}\n`));
    const refuseLocked = (reason: string) => {
      const message = `${reason}; nothing was changed`;
      const remedy = 'wait until it has finished, or use --force';
      return complain({kind: 'cancelled', message, remedy}, refuse(reason), io);
    };
    const agrees = async (rest: BootstrapPlan) => {
      if (!nothing || rest.steps.length === 0) return true;
      io.stderr(`The nodes are up. More changes are needed:\n${shortPlanLines(rest).join('\n')}\n`);
      return !readOnly && (options.yes || (await confirmed(cluster, io)) === 'yes');
    };
    return await whileLocked(lock, options.force, refuseLocked, () =>
      make({...work, collector: withItsLock(collector)}, found, {forgetting, asked}, options, agrees, io),
    );
  } finally {
    for (const release of releases) await release();
    await collector.close();
  }
}

function optionsMistake(options: BootstrapOptions): string | undefined {
  const {keepPassword = false, restore, rotatePasswords, applicationPassword, database} = options;
  if (keepPassword && applicationPassword !== undefined)
    return '--keep-password and --application-password contradict each other';
  if (keepPassword && restore === undefined && !rotatePasswords)
    return '--keep-password needs --restore BACKUP or --rotate-passwords';
  return database !== undefined && applicationPassword === undefined
    ? '--database needs --application-password'
    : undefined;
}

/** Carries out what was confirmed: first the removal of a lost registration, then the plan, then the changes. Each is checked again when it is its turn. */
async function make(
  work: Work,
  found: Inspection,
  {forgetting, asked}: {forgetting: ActionRun | undefined; asked: readonly BootstrapChange[]},
  options: BootstrapOptions,
  agrees: Following['agrees'],
  io: CommandIo,
): Promise<number> {
  if (forgetting !== undefined) {
    const status = await run(work, forgetting, io);
    if (status !== done) return status;
  }
  // These two changes run before the plan: a node without its new password never gets ready, and a standby cannot have lower limits than its primary.
  const first = asked.filter(
    change => change === 'lowering' || (change === 'rotation' && rotationIsUnderWay(found.surveys)),
  );
  let status = await makeChanges(work, first, io);
  if (status !== done) return status;
  status = await apply(work, first.length === 0 ? found : await inspectHosts(work), options, agrees, io);
  const others = asked.filter(change => !first.includes(change));
  return status === done ? await makeChanges(work, others, io) : status;
}

/** The name of a bootstrap in the messages of `pgaf serve`. */
function workName(options: BootstrapOptions): string {
  return options.restore === undefined ? ['Bootstrap', ...givenOptions(options)].join(' --') : restoreWork;
}

/** Turns locking off for the actions of a bootstrap, because the bootstrap already holds the lock. */
function withItsLock(collector: Collector): Collector {
  return {...collector, lock: () => Promise.resolve({kind: 'unknown', release: () => undefined})};
}

async function confirmed(cluster: DesiredCluster, io: CommandIo): ReturnType<typeof confirmOnTerminal> {
  const answer = await confirmOnTerminal(cluster.name);
  if (answer === 'nobody')
    io.stderr('pgaf: cannot ask for confirmation without a terminal: use --yes. Nothing was changed.\n');
  if (answer === 'no') io.stderr('Not confirmed. Nothing was changed.\n');
  return answer;
}
