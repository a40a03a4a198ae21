import type {symptoms, topics} from './topics.ts';

/** The explanation of a finding code. Commands are in backticks, and words in capitals are placeholders for a name or a number. */
export type ExplainedCode = {
  code: string;
  topic: keyof typeof topics;
  symptoms: readonly [keyof typeof symptoms, ...(keyof typeof symptoms)[]];
  /** A short title: what is wrong, or what the rule is about. */
  name: string;
  /** What is happening and why, in one to three sentences. */
  meaning: string;
  /** What the problem means for writes and for the data. */
  effect: string;
  /** What to do, in this order: what the console can do first, then commands for a shell. */
  whatToDo: readonly string[];
  /** Steps that a user may be tempted to take, and that make the problem worse. */
  avoid?: readonly string[];
};
