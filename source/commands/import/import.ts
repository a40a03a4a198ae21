import type {Situation} from '../../actions/action.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {loadConfiguredCluster} from '../../config/load-cluster.ts';
import type {ClusterSelection} from '../../config/select-cluster.ts';
import {untilAborted} from '../../scheduling/timer.ts';
import type {Collector} from '../../watch/collector.ts';
import {answerMs} from '../../watch/settled.ts';
import {type ActionChoice, type ActOptions, act, actionStatus} from '../act/act.ts';
import type {ActRecord} from '../act/follow-action.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {printingTools} from '../io/printing-tools.ts';
import {problemLines} from '../io/problem-lines.ts';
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
  const tools = printingTools(io);
  const program = {file: options.config, readAgain: () => loadConfiguredCluster(options)};
  const choose = async (situation: () => Situation, collector: Collector): Promise<ActionChoice> => {
    await untilAborted(collector.settled(answerMs), io.signal);
    const preparing = {...tools, cluster, collector, situation, ask: io.ask, warn: tools.note};
    const proposed = await proposeImport(source.value, options, preparing, program);
    return proposed.ok
      ? {action: proposed.value}
      : {lines: problemLines(proposed.problem), status: actionStatus.refused};
  };
  return act(cluster, {choose}, {...options, isPrepared: true}, io, record);
}
