import {carryOut, type Following, type Inspection} from '../../bootstrap/apply/run.ts';
import {givenOptions} from '../../bootstrap/files/choices.ts';
import {laterSentences} from '../../bootstrap/plan/plan-sentences.ts';
import {jsonText} from '../../text/json.ts';
import {actionStatus} from '../act/act.ts';
import {connectLines} from '../connect.ts';
import type {CommandIo} from '../io/command-io.ts';
import {complain} from '../io/endings.ts';
import type {BootstrapOptions, Work} from './bootstrap-work.ts';

const {done, failed, refused} = actionStatus;

/** Carries out the bootstrap plan, and prints its progress. */
export async function apply(
  work: Work,
  found: Inspection,
  {json, force, ...choices}: BootstrapOptions,
  agrees: Following['agrees'],
  io: CommandIo,
): Promise<number> {
  const startedAt = performance.now();
  const say: Following['say'] = (line, progress) => {
    const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
    io.stderr(`${seconds.padStart(6)} s  ${line}\n`);
    // With --json, each progress message after the plan is one JSON document on its own line.
    if (json)
      io.stdout(
        `${jsonText({seconds: Number(seconds), text: line.trim(), ...(progress && 'bytes' in progress && {progress})})}\n`,
      );
  };
  const warn = (text: string) => io.stderr(`pgaf: ${text}\n`);
  const what = {options: givenOptions(choices), forced: force};
  const end = await carryOut(work, found, what, {say, agrees, warn, signal: io.signal});
  if (end.kind !== 'done') return complain(end.problem, end.kind === 'refused' ? refused : failed, io);
  await sayConnection(work, io);
  // With --rolling, do not list outdated containers as still to do, because they are recreated next.
  const left = laterSentences(choices.rolling ? {...end.left, renewals: [], drift: []} : end.left);
  if (left.length > 0) io.stderr(`\nStill to do:\n${left.map(sentence => `  -  ${sentence}\n`).join('')}`);
  return done;
}

export async function sayConnection({configuration, collector}: Work, io: CommandIo): Promise<void> {
  io.stderr(`\n${(await connectLines(configuration, collector)).join('\n')}\n`);
}
