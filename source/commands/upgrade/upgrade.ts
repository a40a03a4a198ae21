import type {Action, Situation} from '../../actions/action.ts';
import {noChoices} from '../../bootstrap/files/choices.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {configureImage} from '../../config/configured-image.ts';
import {loadConfiguration, locationsOfProcess} from '../../config/load-configuration.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {untilAborted} from '../../scheduling/timer.ts';
import {proposeUpgrade, type UpgradeRequest} from '../../upgrade/propose-upgrade.ts';
import type {UpgradeContext} from '../../upgrade/upgrade-context.ts';
import type {Collector} from '../../watch/collector.ts';
import {answerMs} from '../../watch/settled.ts';
import {type ActionChoice, type ActOptions, act, actionStatus} from '../act/act.ts';
import type {ActRecord} from '../act/follow-action.ts';
import {adaptersOn, bootstrapContextFor} from '../bootstrap/bootstrap-context.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {printingTools} from '../io/printing-tools.ts';
import {problemLines} from '../io/problem-lines.ts';
import {reportProblem} from '../io/report-problem.ts';
import {type UpgradeFlags, upgradeRequestOf} from './upgrade-request.ts';

/** `pgaf upgrade`: rehearses, runs, continues, or takes back an upgrade, or deletes its old data. */
export async function upgrade(
  cluster: ClusterConfiguration,
  options: ActOptions & UpgradeFlags & {config?: string | undefined},
  io: CommandIo,
  record: ActRecord,
): Promise<number> {
  const order = upgradeRequestOf(options);
  if (!order.ok) return reportProblem(order.problem, usageStatus, io);
  const choose = async (situation: () => Situation, collector: Collector): Promise<ActionChoice> => {
    await untilAborted(collector.settled(answerMs), io.signal);
    const tools = printingTools(io);
    const proposed = await prepareUpgrade(
      order.value,
      {cluster, collector, situation, ...tools, warn: tools.note, ask: io.ask},
      options.config,
    );
    return proposed.ok
      ? {action: proposed.value}
      : {lines: problemLines(proposed.problem), status: actionStatus.refused};
  };
  return act(cluster, {choose}, options, io, record);
}

/** `config` is the file that the user has named. */
export function prepareUpgrade(
  order: UpgradeRequest,
  preparing: PreparationContext,
  config: string | undefined,
): Promise<Outcome<Action>> {
  const {cluster, collector, situation, ask, warn} = preparing;
  const work: UpgradeContext = {
    configuration: cluster,
    collector,
    situation,
    ask,
    async bootstrapWork(configuration) {
      const unconnected = await bootstrapContextFor(configuration, noChoices, warn);
      return unconnected.ok
        ? good({...unconnected.value, adapters: adaptersOn(configuration, collector)})
        : unconnected;
    },
    async configureImage(image) {
      const loaded = await loadConfiguration(locationsOfProcess(config));
      return configureImage(loaded.ok ? loaded.value : {file: 'the configuration', clusters: []}, cluster.name, image);
    },
  };
  return proposeUpgrade(work, order, preparing);
}
