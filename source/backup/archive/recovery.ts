import type {StepTools} from '../../actions/action.ts';
import {formatLsn} from '../../cluster/lsn.ts';
import type {Recovery} from './stanza.ts';

/** Copies a backup out of the archive, and prints a line for each file. */
export const fetchFunction = `fetch() { folder=$1 label=$2; shift 2
  backrest --pg1-path="$folder" --set="$label" --process-max=2 --log-level-console=detail "$@" restore
}`;

/** The lines of postgresql.conf that end a recovery at its target. */
export function targetLines(
  {timeline, target}: Pick<Recovery, 'target'> & {timeline: number | 'latest'},
  action: 'promote' | 'shutdown' = 'promote',
): string {
  const stop =
    'time' in target
      ? `recovery_target_time = '${new Date(target.time).toISOString().replace('T', ' ').replace('Z', '+00')}'`
      : `recovery_target_lsn = '${formatLsn('before' in target ? target.before : target.after)}'`;
  return [
    stop,
    `recovery_target_inclusive = ${'before' in target ? 'off' : 'on'}`,
    `recovery_target_timeline = '${timeline}'`,
    `recovery_target_action = ${action}`,
  ].join('\n');
}

/** Turns the lines of pgBackRest and of a recovery into progress. */
export function progressReader(
  {label, bytes: totalBytes}: {label: string; bytes: number},
  {note, transferred}: Pick<StepTools, 'note' | 'transferred'>,
): (line: string) => void {
  let isReplaying = false;
  return line => {
    const percent = /, ([\d.]+)%\)/.exec(line)?.[1];
    if (percent !== undefined)
      transferred({what: label, bytes: Math.round((totalBytes * Number(percent)) / 100), totalBytes});
    if (isReplaying || !line.includes('restore command end')) return;
    isReplaying = true;
    note('replaying the WAL of the archive');
  };
}
