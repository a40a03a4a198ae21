import type {Action} from '../../actions/action.ts';
import {noChoices} from '../../bootstrap/files/choices.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {configureImage} from '../../config/configured-image.ts';
import {loadConfiguration, locationsOfProcess} from '../../config/load-configuration.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {proposeUpgrade, type UpgradeRequest} from '../../upgrade/propose-upgrade.ts';
import type {UpgradeContext} from '../../upgrade/upgrade-context.ts';
import {type ActOptions, act, preparedBy} from '../act/act.ts';
import type {ActRecord} from '../act/follow-action.ts';
import {adaptersOn, bootstrapContextFor} from '../bootstrap/bootstrap-context.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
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
  const asked = preparedBy(preparing => prepareUpgrade(order.value, preparing, options.config), cluster, io);
  return act(cluster, asked, options, io, record);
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
