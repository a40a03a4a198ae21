import {readFile} from 'node:fs/promises';
import * as z from 'zod';
import {replaceFile} from '../config/state-files.ts';
import {parseJson} from '../text/json.ts';
import {isPort, type Questionnaire} from './questions.ts';

/** The answers of a dialog, keyed by question. Passwords are asked elsewhere and are never stored here. */
export type WizardAnswers = Map<string, string>;

const schema = z.array(z.tuple([z.string(), z.string()]));

/** Reads the answers that an interrupted dialog saved. Returns no answers when the file cannot be read. */
export async function readAnswers(file: string): Promise<WizardAnswers> {
  return new Map(schema.safeParse(parseJson(await readFile(file, 'utf8').catch(() => ''))).data);
}

/** Saves the answers in a file that only its owner can read. Returns false when that fails. */
export function writeAnswers(file: string, answers: WizardAnswers): boolean {
  return replaceFile(file, JSON.stringify([...answers])) === undefined;
}

/** Wraps the questions, so that earlier answers become the defaults. Every new answer is added to `answers`. */
export function saveAnswers(ask: Questionnaire, answers: WizardAnswers): Questionnaire {
  const asked = new Map<string, number>();
  // The key includes a counter, because a question repeats when two hosts have containers with the same name.
  const keyOf = (label: string) => {
    const count = (asked.get(label) ?? 0) + 1;
    asked.set(label, count);
    return `${label.trim()} (${count})`;
  };
  return {
    ...ask,
    async text(label, standard, wrong = () => undefined) {
      const key = keyOf(label);
      const earlier = answers.get(key);
      const isUsable = earlier !== undefined && wrong(earlier) === undefined;
      const answer = await ask.text(label, isUsable ? earlier : standard, wrong);
      answers.set(key, answer);
      return answer;
    },
    async number(label, standard) {
      const key = keyOf(label);
      const earlier = answers.get(key) ?? '';
      const answer = await ask.number(label, isPort(earlier) ? Number(earlier) : standard);
      answers.set(key, String(answer));
      return answer;
    },
    async yes(label, standard) {
      const key = keyOf(label);
      const earlier = answers.get(key);
      const answer = await ask.yes(label, earlier === undefined ? standard : earlier === 'yes');
      answers.set(key, answer ? 'yes' : 'no');
      return answer;
    },
  };
}
