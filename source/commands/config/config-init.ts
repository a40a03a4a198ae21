import {rm} from 'node:fs/promises';
import path from 'node:path';
import {withPackages} from '../../bootstrap/files/built-image.ts';
import {configurationText} from '../../config/configuration-text.ts';
import {type LoadOptions, loadConfiguration} from '../../config/load-configuration.ts';
import {localText, secretsBeside} from '../../config/shared/local-file.ts';
import type {ReadableConfiguration} from '../../config/shared/stored-configuration.ts';
import {stateFolder} from '../../config/state-files.ts';
import {askForHosts, type HostDiscovery, hostDrafts} from '../../init/ask-hosts.ts';
import {askForMonitor} from '../../init/ask-monitor.ts';
import {askForUnseenNodes} from '../../init/ask-nodes.ts';
import type {DiscoveredHost} from '../../init/discovered-host.ts';
import {ownLogins} from '../../init/fetch-configuration.ts';
import {archiveAdvice} from '../../init/new-cluster/archive.ts';
import {clusterOf, type NewClusterChoices, usualChoices} from '../../init/new-cluster/choices.ts';
import {
  askForOutsideCopy,
  type FetchInstaller,
  startFetching,
  whyNotHere,
} from '../../init/new-cluster/outside-copy.ts';
import {askForReceiver, type TestAlertSender} from '../../init/new-cluster/receiver.ts';
import {review} from '../../init/new-cluster/review.ts';
import {DialogAbort, type Questionnaire, questions} from '../../init/questions.ts';
import {readCluster} from '../../init/read-back.ts';
import {reusedConnections} from '../../init/reused-connections.ts';
import {readAnswers, saveAnswers, type WizardAnswers, writeAnswers} from '../../init/saved-answers.ts';
import {writeConfiguration} from '../../init/write-configuration.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import type {LineDialog} from '../../terminal/line-dialog.ts';
import {safeLine} from '../../text/safe-line.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {checkCluster, checkStatus} from './config-check.ts';

/** The dependencies of `config init`: the locations of files, and the functions that find and test hosts. */
export type InitEnvironment = HostDiscovery & {
  load: LoadOptions;
  sendTest: TestAlertSender;
  /** Undefined on a machine without a scheduler. */
  installFetch: FetchInstaller | undefined;
  /** The dialog with the user; undefined when standard input is not a terminal. */
  dialog: LineDialog | undefined;
};

/** The usual exit status of a program that was interrupted by ctrl-C. */
const interruptedStatus = 130;

/**
 * `pgaf config init`: asks for the cluster and its hosts, tries to reach each and looks for its containers, writes a commented file
 * that only its owner can read, then checks it, unless the cluster is still to be created. Exit status: that of the check; 64 without a
 * terminal, 130 after ctrl-C, 1 when the file could not be written. After ctrl-C the next start proposes the same answers.
 */
export async function configInit(
  io: Pick<CommandIo, 'stdout' | 'stderr'>,
  environment: InitEnvironment,
): Promise<number> {
  const {dialog, load} = environment;
  if (dialog === undefined) {
    io.stderr(
      'pgaf: config init asks questions, but standard input is not a terminal\n  -> over ssh use `ssh -t`; or copy config/cluster.example.yaml and edit it\n',
    );
    return usageStatus;
  }
  const kept = reusedConnections(environment.adapters);
  const ask = questions(dialog);
  const answersFile = path.join(stateFolder(load.environment), 'config-init.json');
  const answers = await readAnswers(answersFile);
  let isWritten = false;
  try {
    await offerAnswers(ask, answers);
    const written = await dialogue(ask, answers, {...environment, adapters: kept.adapters});
    if (!written.ok) {
      io.stderr(`pgaf: ${safeLine(written.problem.message)}\n`);
      return 1;
    }
    isWritten = true;
    await rm(answersFile, {force: true});
    const {file, next} = written.value;
    if (next !== undefined) {
      dialog.say(`\nwritten to ${file}\n${next}\n`);
      return 0;
    }
    dialog.say(`\nwritten to ${file}; now every connection is tried, as \`pgaf config check\` does\n`);
    const configuration = await loadConfiguration({...load, file});
    if (!configuration.ok) {
      io.stderr(`pgaf: ${safeLine(configuration.problem.message)}\n`);
      return 1;
    }
    const connectionTests = [];
    for (const cluster of configuration.value.clusters)
      connectionTests.push(...(await ask.during(checkCluster(cluster, io, kept.adapters))));
    return checkStatus(connectionTests);
  } catch (error) {
    if (!(error instanceof DialogAbort)) throw error;
    io.stderr(`\n${isWritten ? 'interrupted; the configuration is written' : await keep(answersFile, answers)}\n`);
    return interruptedStatus;
  } finally {
    dialog.close();
    await kept.close();
  }
}

async function offerAnswers(ask: Questionnaire, answers: WizardAnswers): Promise<void> {
  if (answers.size === 0) return;
  const isWanted = await ask.yes('The last `pgaf config init` was interrupted. Propose its answers again?', true);
  if (!isWanted) answers.clear();
}

/** Saves the answers for the next `pgaf config init`, and returns the message about the interruption. */
async function keep(file: string, answers: WizardAnswers): Promise<string> {
  const isKept = answers.size > 0 && writeAnswers(file, answers);
  return `interrupted; no configuration was written${isKept ? '. The next `pgaf config init` proposes your answers again' : ''}`;
}

/** The configuration file that was written. `next` says what to type for a cluster that does not exist yet. */
type InitResult = {file: string; next?: string};

async function dialogue(
  plain: Questionnaire,
  answers: WizardAnswers,
  environment: InitEnvironment,
): Promise<Outcome<InitResult>> {
  const ask = saveAnswers(plain, answers);
  ask.say('Press Enter to accept the answer in brackets. ctrl-C stops and writes nothing.\n\n');
  const cluster = await ask.text('Name of the cluster', 'orders', answer =>
    answer === '' ? 'expected a name' : undefined,
  );
  const environmentName = await ask.text(
    'Environment (in production you confirm a change by typing a name)',
    'production',
  );
  const about = {name: cluster, environment: environmentName};
  const usualFile = environment.load.file ?? './pgaf.yaml';
  let outside: Pick<NewClusterChoices, 'receiver' | 'archive' | 'isFetched'> | undefined;
  for (;;) {
    const hosts = await askForHosts(saveAnswers(plain, answers), cluster, environment);
    const keeper = hosts.at(-1);
    if (keeper?.stored !== undefined) return writeFetched(plain, keeper, keeper.stored, environment);
    if (!(await isForNewCluster(ask, hosts))) return describeCluster({ask, plain}, about, hosts, environment);
    const obstacle = whyNotHere(hosts, environment.installFetch);
    outside ??= {
      receiver: await askForReceiver(plain, environment.sendTest, cluster),
      ...(await askForOutsideCopy(ask, obstacle)),
    };
    // The hosts may have changed since that answer.
    if (outside.isFetched && obstacle !== undefined)
      outside = {...outside, ...(await askForOutsideCopy(ask, obstacle))};
    const usual = usualChoices({...about, ...outside, whyNotHere: obstacle, hosts, file: usualFile});
    const {end, choices} = await review(plain, answers, usual, environment.sendTest);
    if (end === 'accepted') return writeNewCluster(plain, choices, environment);
    if (end === 'declined') return describeCluster({ask, plain}, choices, hosts, environment);
    outside = {receiver: choices.receiver, archive: choices.archive, isFetched: choices.isFetched};
  }
}

/** Whether the hosts should get a new cluster. That is the default only if pgaf has seen that all of them are bare. */
async function isForNewCluster(ask: Questionnaire, hosts: readonly DiscoveredHost[]): Promise<boolean> {
  if (!isBare(hosts)) return false;
  const unseen = hosts.filter(({containers}) => containers === undefined).map(({name}) => name);
  const which = unseen.length === 0 ? 'These hosts' : `pgaf could not look at ${unseen.join(' and ')}. The other hosts`;
  ask.say(`\n${which} have no containers of pg_auto_failover.\n\`pgaf bootstrap\` can create the cluster.\n`);
  return unseen.length === 0 || ask.yes('Create a new cluster here?', false);
}

async function writeNewCluster(
  ask: Questionnaire,
  choices: NewClusterChoices,
  {load, installFetch}: InitEnvironment,
): Promise<Outcome<InitResult>> {
  const {name, environment, image, archive, receiver} = choices;
  const backup = archive === undefined ? choices.backup : {...choices.backup, archive};
  const {hosts, monitor, bootstrap} = clusterOf(choices);
  const draft = {name, environment, image, bootstrap, backup, hosts: hostDrafts(hosts, monitor)};
  const filesAt = (file: string) => {
    // These addresses are secrets, so each gets a file of its own.
    const secrets = Object.entries({receiver: receiver?.secret, heartbeat: receiver?.heartbeat});
    const named = `./${path.basename(file)}`;
    const notify = receiver && {kind: receiver.kind, file: `${named}.receiver`};
    return {
      text: configurationText({...draft, notify, heartbeatFile: receiver?.heartbeat && `${named}.heartbeat`}),
      beside: secrets.flatMap(([ending, secret]) => (secret ? {file: `${file}.${ending}`, text: `${secret}\n`} : [])),
    };
  };
  const file = await writeConfiguration(ask, filesAt, load, choices.file);
  if (!file.ok) return file;
  const fetches = choices.isFetched && backup !== undefined && bootstrap.watch === true && installFetch !== undefined;
  const cluster = {name, file: file.value};
  const served = [...(receiver === undefined ? [] : ['the alerts']), ...(backup === undefined ? [] : ['the backups'])];
  const next = [
    ...(fetches ? [await startFetching(ask, installFetch, cluster)] : []),
    '`pgaf bootstrap --plan` shows what it would create',
    ...(archive === undefined ? [] : archiveAdvice(archive)),
    ...(served.length === 0 || bootstrap.watch
      ? []
      : [`After the bootstrap, \`pgaf serve --install\` starts ${served.join(' and ')}.`]),
  ];
  return good({file: file.value, next: next.join('\n')});
}

/** Shows the configuration that a VM keeps, and writes it with the logins of this machine. */
async function writeFetched(
  ask: Questionnaire,
  host: DiscoveredHost,
  stored: ReadableConfiguration,
  environment: InitEnvironment,
): Promise<Outcome<InitResult>> {
  const logins = await ask.during(ownLogins(stored, host, environment));
  const filesAt = (file: string) => {
    const {fileOf, beside} = secretsBeside(file, stored);
    return {beside, text: localText(stored, ({name}) => logins.get(name) ?? {}, fileOf)};
  };
  const {shared, serial, revisions} = stored;
  const lines = [
    ...filesAt(environment.load.file ?? 'pgaf.yaml').text.split('\n'),
    `This is the configuration of ${shared.name}: serial ${serial}, by ${revisions.at(-1)?.author}.`,
    ...shared.actions.map(({name, argv}) => `Its action ${name} runs on the VMs: ${argv.join(' ')}`),
  ];
  ask.say(`\n${lines.map(safeLine).join('\n')}\n`);
  const file = await writeConfiguration(ask, filesAt, environment.load);
  return file.ok ? good({file: file.value}) : file;
}

/** Asks the rest about a cluster that exists, and writes its configuration. `plain` asks without the saved answers. */
async function describeCluster(
  {ask, plain}: {ask: Questionnaire; plain: Questionnaire},
  {name, environment: environmentName}: {name: string; environment: string},
  hosts: readonly DiscoveredHost[],
  environment: InitEnvironment,
): Promise<Outcome<InitResult>> {
  const found = await askForCluster(ask, hosts);
  const drafts = hostDrafts(found.hosts, found.monitor);
  const read = await ask.during(readCluster(found.hosts, drafts, found.monitor, environment.adapters));
  if (read !== undefined)
    ask.say(`\n\`pgaf bootstrap\` created this cluster as ${safeLine(read.name)}: the file gets its settings.\n`);
  const text = configurationText({name, environment: environmentName, image: found.image, hosts: drafts, ...read});
  ask.say(`\n${text}\n`);
  // An earlier "yes" must not become the default for overwriting a file.
  const file = await writeConfiguration(plain, () => ({text}), environment.load);
  return file.ok ? good({file: file.value}) : file;
}

/** Whether at least one host was inspected, and no host has containers of pg_auto_failover. */
function isBare(hosts: readonly DiscoveredHost[]): boolean {
  return (
    hosts.some(({containers}) => containers !== undefined) &&
    hosts.every(({containers = []}) => containers.length === 0)
  );
}

/** Asks the remaining questions about an existing cluster: the data nodes that were not detected, and the monitor. */
async function askForCluster(ask: Questionnaire, found: readonly DiscoveredHost[]) {
  const hosts = await askForUnseenNodes(ask, found);
  const monitor = await askForMonitor(ask, hosts);
  const chosen = hosts.flatMap(({containers = [], nodes}) =>
    containers.filter(each => nodes.some(({container}) => container === each.name)),
  );
  return {hosts, monitor, image: chosen[0]?.image && withPackages(chosen[0].image, [])};
}
