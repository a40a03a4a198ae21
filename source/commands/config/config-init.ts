import {constants} from 'node:fs';
import {access, rm} from 'node:fs/promises';
import path from 'node:path';
import {good, type Outcome} from '../../cluster/problem.ts';
import {configurationText} from '../../config/configuration-text.ts';
import {personalConfiguration} from '../../config/find-configuration.ts';
import {type LoadOptions, loadConfiguration} from '../../config/load-configuration.ts';
import {replaceFile, stateFolder} from '../../config/own-files.ts';
import {parseConfiguration} from '../../config/parsing/parse-configuration.ts';
import {safeLine} from '../../text/safe-line.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import type {LineDialog} from '../io/dialog.ts';
import {checkCluster, checkStatus} from './config-check.ts';
import type {FoundHost} from './found-host.ts';
import {askForBootstrap} from './init-bootstrap.ts';
import {askForHosts, type HostDiscovery, hostDrafts} from './init-hosts.ts';
import {askForMonitor} from './init-monitor.ts';
import {askForUnseenNodes} from './init-nodes.ts';
import {readCluster} from './init-read-back.ts';
import {type Answers, keepAnswers, readAnswers, writeAnswers} from './kept-answers.ts';
import {keptConnections} from './kept-connections.ts';
import {DialogEnded, type Questions, questions} from './questions.ts';

/** The dependencies of `config init`: the locations of files, and the functions that find and test hosts. */
export type InitEnvironment = HostDiscovery & {
  load: LoadOptions;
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
  const kept = keptConnections(environment.adapters);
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
    const {file, isNew} = written.value;
    if (isNew) {
      dialog.say(`\nwritten to ${file}; \`pgaf bootstrap --plan\` shows what it would create\n`);
      return 0;
    }
    dialog.say(`\nwritten to ${file}; now every connection is tried, as \`pgaf config check\` does\n`);
    const configuration = await loadConfiguration({...load, file});
    if (!configuration.ok) {
      io.stderr(`pgaf: ${safeLine(configuration.problem.message)}\n`);
      return 1;
    }
    const trials = [];
    for (const cluster of configuration.value.clusters)
      trials.push(...(await ask.during(checkCluster(cluster, io, kept.adapters))));
    return checkStatus(trials);
  } catch (error) {
    if (!(error instanceof DialogEnded)) throw error;
    io.stderr(`\n${isWritten ? 'interrupted; the configuration is written' : await keep(answersFile, answers)}\n`);
    return interruptedStatus;
  } finally {
    dialog.close();
    await kept.close();
  }
}

async function offerAnswers(ask: Questions, answers: Answers): Promise<void> {
  if (answers.size === 0) return;
  const isWanted = await ask.yes('The last `pgaf config init` was interrupted. Propose its answers again?', true);
  if (!isWanted) answers.clear();
}

/** Saves the answers for the next `pgaf config init`, and returns the message about the interruption. */
async function keep(file: string, answers: Answers): Promise<string> {
  const isKept = answers.size > 0 && writeAnswers(file, answers);
  return `interrupted; no configuration was written${isKept ? '. The next `pgaf config init` proposes your answers again' : ''}`;
}

/** The configuration file that was written. `isNew` means that its cluster does not exist yet. */
type Written = {file: string; isNew: boolean};

async function dialogue(plain: Questions, answers: Answers, environment: InitEnvironment): Promise<Outcome<Written>> {
  const ask = keepAnswers(plain, answers);
  ask.say('Press Enter to accept the answer in brackets. ctrl-C stops and writes nothing.\n\n');
  const cluster = await ask.text('Name of the cluster', 'orders', answer =>
    answer === '' ? 'expected a name' : undefined,
  );
  const environmentName = await ask.text(
    'Environment (in production you confirm a change by typing a name)',
    'production',
  );
  const hosts = await askForHosts(ask, cluster, environment);
  const created = isBare(hosts) ? await askForBootstrap(ask, cluster, hosts) : undefined;
  const found = created ?? (await askForCluster(ask, cluster, hosts));
  const drafts = hostDrafts(found.hosts, found.monitor);
  const read = created
    ? undefined
    : await ask.during(readCluster(found.hosts, drafts, found.monitor, environment.adapters));
  if (read !== undefined)
    ask.say(`\n\`pgaf bootstrap\` created this cluster as ${safeLine(read.name)}: the file gets its settings.\n`);
  const text = configurationText({
    ...{name: found.name, environment: environmentName, image: found.image},
    ...{hosts: drafts, bootstrap: created?.bootstrap},
    ...read,
  });
  ask.say(`\n${text}\n`);
  // Use the questions without saved answers here: an earlier "yes" must not become the default for overwriting a file.
  const file = await writeConfiguration(plain, text, environment.load);
  return file.ok ? good({file: file.value, isNew: created !== undefined}) : file;
}

/** Whether at least one host was inspected, and no host has containers of pg_auto_failover. */
function isBare(hosts: readonly FoundHost[]): boolean {
  return (
    hosts.some(({containers}) => containers !== undefined) &&
    hosts.every(({containers = []}) => containers.length === 0)
  );
}

/** Asks the remaining questions about an existing cluster: the data nodes that were not detected, and the monitor. */
async function askForCluster(ask: Questions, name: string, found: readonly FoundHost[]) {
  const hosts = await askForUnseenNodes(ask, found);
  const monitor = await askForMonitor(ask, hosts);
  const chosen = hosts.flatMap(({containers = [], nodes}) =>
    containers.filter(each => nodes.some(({container}) => container === each.name)),
  );
  return {name, hosts, monitor, image: chosen[0]?.image};
}

/** Asks for a file name, and writes the configuration there. Returns the name. */
async function writeConfiguration(ask: Questions, text: string, load: LoadOptions): Promise<Outcome<string>> {
  const sane = parseConfiguration(text, 'the new file');
  if (!sane.ok) return sane;
  for (;;) {
    const answer = await ask.text(
      `Write this to (${personalConfiguration(load)} works from every folder)`,
      load.file ?? './pgaf.yaml',
    );
    const file = path.resolve(load.workingDirectory, answer.replace(/^~(?=\/|$)/, load.homeDirectory));
    if ((await exists(file)) && !(await ask.yes(`${file} exists already. Overwrite it?`, false))) continue;
    const outcome = replaceFile(file, text);
    if (outcome === undefined) return good(file);
    ask.say(`  ${file} cannot be written: ${safeLine(outcome)}\n`);
  }
}

async function exists(file: string): Promise<boolean> {
  return access(file, constants.F_OK).then(
    () => true,
    () => false,
  );
}
