import type {Finding} from '../../../cluster/assessment.ts';
import {lastFetchedAt} from '../../../cluster/readings/backups/outside-copy.ts';
import type {AlertInput, RuleResult} from '../alert-input.ts';
import type {AlertMemory} from '../memory.ts';
import {causeLines, findingTitle} from '../wording.ts';

const chores: readonly Finding['code'][] = ['old-image', 'support-ends', 'no-checksums', 'no-outside-copy'];
/** A chore does not compete with the messages of an incident. */
const calmSeconds = 3600;
/** By then, an image that was renewed after the last message is old again. */
const againMs = 120 * 24 * 3_600_000;

/** One quiet message for each note that comes only with time, because nobody opens the console of a cluster that works. */
export function choreRule(memory: AlertMemory, {assessed, at, lasted}: AlertInput): RuleResult | undefined {
  // A timer that works again may stop again.
  const {'no-outside-copy': toldAt, ...others} = memory.chores ?? {};
  if (toldAt !== undefined && assessed.now - (lastFetchedAt(assessed.snapshot) ?? 0) < 24 * 3_600_000)
    return {memory: {...memory, chores: others}};
  if (!lasted('well', calmSeconds)) return undefined;
  const due = assessed.assessment.findings.find(
    ({code}) => chores.includes(code) && at - (memory.chores?.[code] ?? Number.NEGATIVE_INFINITY) >= againMs,
  );
  if (due === undefined) return undefined;
  const [{code}, title] = [due, findingTitle(due)];
  return {
    memory: {...memory, chores: {...memory.chores, [code]: at}},
    draft: {
      thread: `chore-${code}`,
      kind: 'reminder',
      urgency: 'quiet',
      isOpen: false,
      title,
      lines: causeLines([due], 'Cause', title),
    },
  };
}
