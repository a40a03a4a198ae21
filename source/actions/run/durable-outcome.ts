import {current} from '../../cluster/sample.ts';
import {untilAborted} from '../../scheduling/timer.ts';
import {fewNames} from '../../text/words.ts';
import type {Action, ActionOutcome} from '../action.ts';
import type {ActionAdapters, RunSignals} from './action-adapters.ts';

/** Syncs the connected hosts after an action that writes files, also those without a step: their pg_autoctl has reacted to it. */
export async function durableOutcome(
  {writesFiles, changesNothing}: Action,
  outcome: ActionOutcome,
  {sync, situation}: ActionAdapters,
  {leave = new AbortController().signal}: RunSignals,
  waitFor: (what: string) => void,
): Promise<ActionOutcome> {
  if (sync === undefined || !writesFiles || changesNothing || outcome.kind === 'refused' || leave.aborted)
    return outcome;
  waitFor('the VMs to write their files to disk');
  const hosts = situation().snapshot.hosts.flatMap(({name, link}) => (current(link) === undefined ? [] : name));
  const synced = await Promise.all(hosts.map(host => untilAborted(sync(host), leave)));
  const late = hosts.filter((_, index) => synced[index] !== true);
  if (late.length === 0 || outcome.kind !== 'done') return outcome;
  const warning = `A power failure could still lose new files on ${fewNames(late)}: run \`sync\` there.`;
  return {...outcome, message: `${outcome.message}\n${warning}`};
}
