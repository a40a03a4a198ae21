import type {Check} from '../action.ts';

/** What a person reads when a check does not pass: what is wrong, and what to do about it. */
type Wrong = Pick<Check, 'fault' | 'remedy' | 'statement'>;

/** Creates a check that passes or fails. */
export function check(id: string, passes: boolean, title: string, evidence: string, wrong: Wrong = {}): Check {
  return {id, result: passes ? 'pass' : 'fail', title, evidence, ...(passes ? {} : wrong)};
}

/** Creates a check that passes or warns. */
export function warning(id: string, passes: boolean, title: string, evidence: string, wrong: Wrong = {}): Check {
  return {id, result: passes ? 'pass' : 'warn', title, evidence, ...(passes ? {} : wrong)};
}

/** Sorts checks: failures first, then warnings. */
export function worstChecksFirst(checks: readonly Check[]): readonly Check[] {
  const order = {fail: 0, warn: 1, pass: 2};
  return checks.toSorted((a, b) => order[a.result] - order[b.result]);
}

export const confirmingLosses = 'To accept this loss, add --force.';

/** The checks that still count once the user has confirmed the losses. */
export function withoutLosses<Each extends Pick<Check, 'isLoss'>>(checks: readonly Each[]): readonly Each[] {
  return checks.filter(({isLoss}) => isLoss !== true);
}

/** Whether checks have failed, and each of them only asks to confirm a loss. */
export function failsOnlyForLosses(checks: readonly Pick<Check, 'result' | 'isLoss'>[]): boolean {
  const failed = checks.filter(({result}) => result === 'fail');
  return failed.length > 0 && withoutLosses(failed).length === 0;
}

/** Formats a check as a sentence that states what holds or what is wrong. Every output of a check uses this sentence. */
export function checkSentence({result, title, evidence, fault}: Omit<Check, 'id'>): string {
  if (result === 'pass') return evidence === '' ? title : `${title}: ${evidence}`;
  return fault ?? `required: ${title}; found: ${evidence}`;
}

/** A check and its fix as one sentence, for a place that has only one line. */
export function checkWithFix(check: Omit<Check, 'id'>): string {
  return check.remedy === undefined ? checkSentence(check) : `${checkSentence(check)}; ${check.remedy}`;
}
