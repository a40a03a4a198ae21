import type {ClusterConfiguration} from '../../config/configuration.ts';
import {safeLine} from '../../text/safe-line.ts';
import {possibleActions} from '../../triage/possible-actions.ts';
import {triageDocument} from '../../triage/triage-document.ts';
import {actionLines, pastLines, verdictLines} from '../../triage/triage-text.ts';
import {witnessesOf} from '../../triage/witnesses.ts';
import {exitStatus, unreachableStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {asTypedInShell} from '../io/shell-words.ts';
import {withIncident} from './incident.ts';

/** The past is worth a few seconds, and what a host says later is left out. */
const pastMs = 6000;

/** A person reads no more than this in the night; `--json` and the report have everything. */
const mostLines = 25;

/**
 * `pgaf triage`: whether the application can write, what is wrong, what to do and what not; then what everybody says, and what has happened in
 * the last `seconds`. Changes nothing. The exit status is that of `pgaf status`.
 */
export function triage(
  cluster: ClusterConfiguration,
  options: {json: boolean; readOnly: boolean; timeout: number; seconds: number},
  io: CommandIo,
): Promise<number> {
  return withIncident(cluster, options, io, async ({snapshot, assessment, now, docker, isReached, past}) => {
    const print = (lines: readonly string[]) => io.stdout(`${asTypedInShell(lines.map(safeLine).join('\n'))}\n`);
    const actions = possibleActions({snapshot, assessment, now, docker});
    // Whoever was asleep a minute ago reads this while the rest is fetched.
    if (!options.json) print([...verdictLines(snapshot, assessment, now), ...actionLines(actions, 'pgaf ')]);
    const read = await past(options.seconds, pastMs);
    const {story, keepers, missing, reach, now: clock} = read;
    const witnesses = witnessesOf(snapshot, assessment, keepers);
    if (options.json) {
      const document = triageDocument({snapshot, assessment, now, actions, witnesses, story, missing, reach});
      io.stdout(`${JSON.stringify(document, null, 2)}\n`);
    } else
      print(pastLines(witnesses, read, {now: clock, seconds: options.seconds, most: mostLines, columns: io.columns}));
    return isReached ? exitStatus(assessment.verdict.level) : unreachableStatus;
  });
}
