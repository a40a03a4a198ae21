import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {marksOf} from '../charts/marks.ts';
import {clusterClock} from '../cluster-clock.ts';
import {loadOf, type SuspectChange} from '../load/node-load.ts';
import {massCommands, namesTableOf} from '../load/statement-text.ts';

/** What a node has seen change, with its start and the changes of the primary. */
export function changesOn(
  {snapshot, now}: Evidence,
  {name, postgres, host}: NodeEvidence,
): readonly (SuspectChange & {isOfPrimary?: true})[] {
  const aheadMs = clusterClock(snapshot, now) - now;
  return [
    ...(postgres === undefined
      ? []
      : [{at: now - (postgres.serverTime - postgres.startedAt), words: `${name} started`}]),
    ...marksOf([], snapshot).map(mark => ({
      at: mark.at - aheadMs,
      words: `a ${mark.name} began`,
      isOfPrimary: true as const,
    })),
    ...(loadOf(host, now)?.changes ?? []),
  ];
}

/** These make no other statement slower. */
export const harmlessCommands: readonly string[] = ['CREATE TABLE', 'CREATE INDEX', 'VACUUM', ...massCommands];

/** The parameters of the planner apply to every table. */
const plannerChange = /^alter system (?:re)?set (?:enable_\w+|\w+_cost|work_mem|jit|plan_cache_mode)\b/i;

/** Whether a command may have changed the plan of a statement: it names one of its tables, or a parameter of the planner. */
export function mayAffect({text = ''}: SuspectChange, statement: string): boolean {
  return text !== statement && (plannerChange.test(text) || touchesTableOf(text, statement));
}

/** The last such command, unless it is harmless. */
export function commandBehind(changes: readonly SuspectChange[], statement: string): string | undefined {
  return changes.findLast(
    each => each.command && !harmlessCommands.includes(each.command) && mayAffect(each, statement),
  )?.command;
}

/** A change counts if it came at most this long before its effect. The time of both is known only to some seconds. */
export const [beforeMs, afterMs] = [300_000, 10_000];

/** These change no table's rows, columns or privileges. */
const maintenance: readonly string[] = ['ANALYZE', 'VACUUM', 'CLUSTER', 'REINDEX'];

/** The last DDL or mass change before an error began that names an object of the error or of its statement. */
export function commandBefore(
  changes: readonly SuspectChange[],
  beganAt: number,
  error: string,
  statement = '',
): SuspectChange | undefined {
  const before = changes.filter(
    ({at, command}) =>
      command !== undefined && !maintenance.includes(command) && at > beganAt - beforeMs && at < beganAt + afterMs,
  );
  const quoted = (error.match(/"[^"]+"/g) ?? []).map(name => ` from ${name}`).join('');
  return before.findLast(
    ({text = ''}) => touchesTableOf(text, statement + quoted) || namesRoutineOrParameter(text, `${error} ${statement}`),
  );
}

/** An error names a function with its arguments, and a parameter often in words, as `statement timeout`. */
function namesRoutineOrParameter(text: string, failure: string): boolean {
  const words = ` ${failure.toLowerCase().replaceAll(/[^\w(]+|_/g, ' ')} `;
  const [, routine, parameter] =
    /^(?:\w+(?: or replace)? (?:function|procedure) (?:if exists )?(?:\S+?\.)?"?(\w+)|alter system (?:re)?set (\w+))/i.exec(
      text,
    ) ?? [];
  const name = routine === undefined ? parameter && `${parameter} ` : `${routine}(`;
  return name !== undefined && words.includes(` ${name.toLowerCase().replaceAll('_', ' ')}`);
}

/** ` since a DROP INDEX`, or nothing without a command. */
export function formatSince(command: string | undefined): string {
  return command === undefined ? '' : ` since ${/^[AU]/.test(command) ? 'an' : 'a'} ${command}`;
}

/** The name of an index usually contains that of its table. Any other command has to name the table itself. */
function touchesTableOf(text: string, statement: string): boolean {
  if (/^(?:\w+ index|reindex)\b/i.test(text)) return namesTableOf(text, statement);
  return namesTableOf(text.replaceAll('_', ''), statement.replaceAll('_', ''));
}
