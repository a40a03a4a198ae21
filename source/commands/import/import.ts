import type {ClusterConfiguration} from '../../config/configuration.ts';
import {loadConfiguredCluster} from '../../config/load-cluster.ts';
import type {ClusterSelection} from '../../config/select-cluster.ts';
import {type ActOptions, act, preparedBy} from '../act/act.ts';
import type {ActRecord} from '../act/follow-action.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {reportProblem} from '../io/report-problem.ts';
import {findSource, type ImportWords, proposeImport} from './propose-import.ts';

type ImportOptions = ActOptions & ImportWords & ClusterSelection & {config?: string | undefined};

/** `pgaf import SOURCE`: rehearses the import, shows its plan, and runs it. */
export async function importCommand(
  cluster: ClusterConfiguration,
  typed: string | undefined,
  options: ImportOptions,
  io: CommandIo,
  record: ActRecord,
): Promise<number> {
  const source = await findSource(typed);
  if (!source.ok) return reportProblem(source.problem, usageStatus, io);
  const program = {file: options.config, readAgain: (text?: string) => loadConfiguredCluster(options, text)};
  const asked = preparedBy(preparing => proposeImport(source.value, options, preparing, program), cluster, io);
  return act(cluster, asked, {...options, isPrepared: true}, io, record);
}
