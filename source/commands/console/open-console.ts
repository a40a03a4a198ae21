import type {ClusterConfiguration, ConsoleSettings} from '../../config/configuration.ts';
import {loadConfiguredCluster} from '../../config/load-cluster.ts';
import type {OpenedCluster, OpenedConfiguration} from '../../config/load-configuration.ts';
import {locationsOfProcess, openConfiguration} from '../../config/load-configuration.ts';
import {selectCluster, withSelection} from '../../config/select-cluster.ts';
import {stateFolder} from '../../config/state-files.ts';
import type {PromptCommand} from '../../console/prompt/prompt.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {recordingFolder} from '../../recording/recording-files.ts';
import {auditWriter} from '../audit/audit-writer.ts';
import type {CommandFlags} from '../command-line/arguments.ts';
import {configPromptCommand} from '../config/config-command.ts';
import {keepCompiledCode} from '../io/keep-compiled-code.ts';
import {withNamesOfNow} from '../target/load-cluster.ts';
import {kindsWithKeys} from './cluster-kinds.ts';
import {type ConsoleOptions, consoleCommand} from './console.ts';
import {currentAlerting} from './current-alerting.ts';

/**
 * `pgaf` without a command: opens the console of the selected cluster, or the list of clusters if the file has several and none is named. A returned
 * problem is a configuration error.
 */
export async function consoleOfFile(flags: CommandFlags): Promise<Outcome<number>> {
  const opened = await openClusters(flags);
  if (!opened.ok) return opened;
  keepCompiledCode('console');
  const {file, clusters, console: settings} = opened.value;
  if (flags.cluster === undefined && clusters.length > 1) {
    const wrong = clusters.map(({configuration}) => optionsOf(configuration, flags, settings)).find(({ok}) => !ok);
    if (wrong?.ok === false) return wrong;
    const {clustersCommand} = await import('./clusters-console.ts');
    return good(await clustersCommand(clusters, cluster => optionsOf(cluster, flags, settings), {...flags, settings}));
  }
  const chosen = selectCluster({file, clusters: clusters.map(({configuration}) => configuration)}, flags);
  if (!chosen.ok) return chosen;
  const {name} = chosen.value;
  const cluster = await clusters.find(({configuration}) => configuration.name === name)?.withHosts('all');
  if (cluster?.ok !== true) return cluster ?? bad('internal', `the configuration no longer has the cluster ${name}`);
  const named = await withNamesOfNow(cluster.value, 'watch');
  if (!named.ok) return named;
  const options = optionsOf(named.value, flags, settings);
  return options.ok ? good(await consoleCommand(named.value, options.value)) : options;
}

/** Loads every cluster of the configuration, and applies the command-line flags to each. */
export async function openClusters(flags: CommandFlags): Promise<Outcome<OpenedConfiguration>> {
  const opened = await openConfiguration(locationsOfProcess(flags.config));
  if (!opened.ok) return opened;
  return good({...opened.value, clusters: opened.value.clusters.map(cluster => withFlags(cluster, flags))});
}

function withFlags({configuration, withHosts}: OpenedCluster, flags: CommandFlags): OpenedCluster {
  return {
    configuration: withSelection(configuration, flags),
    async withHosts(wanted) {
      const cluster = await withHosts(wanted);
      return cluster.ok ? good(withSelection(cluster.value, flags)) : cluster;
    },
  };
}

/** Returns the options for opening the console of a cluster. Fails when its actions or the custom keys clash. */
function optionsOf(
  cluster: ClusterConfiguration,
  {readOnly, color, logFile, config, formation}: CommandFlags,
  settings: ConsoleSettings,
): Outcome<ConsoleOptions & {commands: readonly PromptCommand[]}> {
  const found = kindsWithKeys(cluster, settings);
  if (!found.ok) return found;
  const {kinds, keys} = found.value;
  return good({
    recordings: recordingFolder(stateFolder(process.env), cluster.name),
    commands: [configPromptCommand(cluster, config)],
    alerting: currentAlerting(cluster, locationsOfProcess(config)),
    file: config,
    readAgain: text => loadConfiguredCluster({config, formation, cluster: cluster.name}, text),
    readOnly,
    color,
    logFile,
    settings: {...settings, keys},
    kinds,
    ...auditWriter(cluster, process.env),
  });
}
