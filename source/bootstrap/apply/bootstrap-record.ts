import type {Check, StepResult} from '../../actions/action.ts';
import {good, type Outcome} from '../../cluster/problem.ts';
import type {BootstrapStep} from '../plan/step.ts';
import {titleOf} from '../plan/step.ts';

/** The audit record of a bootstrap that is running, has ended or was refused. Times are in ms. */
export type BootstrapRecord = {
  /** The command-line options that were given, without dashes: `rebuild-monitor`. */
  options: readonly string[];
  /** The bootstrap continues even if the audit log cannot be written, or another console holds the lock. */
  forced: boolean;
  /** The checks of the hosts, and of the actions that the options requested. */
  checks: readonly (Check & {host?: string})[];
  steps: readonly {step: BootstrapStep; state: StepResult['state']}[];
  startedAt: number;
  ended?: {at: number; how: {kind: 'done'} | {kind: 'failed' | 'refused'; message: string}};
};

/**
 * Records a bootstrap in the audit log before its first step and at its end. A bootstrap without steps is not recorded. A refused bootstrap is
 * recorded once, with or without steps.
 */
export function recordSteps(
  {steps, ...what}: Pick<BootstrapRecord, 'options' | 'forced' | 'checks'> & {steps: readonly BootstrapStep[]},
  write: (record: BootstrapRecord) => Outcome<void>,
  now: () => number,
): {
  begin(): Outcome<void>;
  /** Records the state of a step. The step may be one that was planned only after the start. */
  note(step: BootstrapStep, state: StepResult['state']): void;
  end(outcome: Outcome<void>): Outcome<void>;
  refuse(reason: string): Outcome<void>;
} {
  let record: BootstrapRecord = {...what, startedAt: now(), steps: steps.map(step => ({step, state: 'waiting'}))};
  const writeIt = () => (steps.length === 0 ? good(undefined) : write(record));
  return {
    begin: writeIt,
    note(step, state) {
      const others = record.steps.filter(each => titleOf(each.step) !== titleOf(step));
      record = {...record, steps: [...others, {step, state}]};
    },
    end(outcome) {
      const how = outcome.ok ? {kind: 'done' as const} : {kind: 'failed' as const, message: outcome.problem.message};
      record = {...record, ended: {at: now(), how}};
      return writeIt();
    },
    refuse: reason =>
      write({...record, ended: {at: now(), how: {kind: 'refused', message: `${reason}; nothing was changed`}}}),
  };
}
