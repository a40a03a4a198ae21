import type {SshPrompter} from '../../ssh/ask.ts';
import type {KeyEvent} from '../../terminal/key-decoder.ts';
import {keyOf, typeInto} from '../keys/typing.ts';

/** An SSH prompt that only the user can answer: a host key to trust, a passphrase or a password. It covers the screen until it is answered. */
export type SshPrompt = {
  title: string;
  lines: readonly string[];
  /** A `secret` is typed without echo; a `choice` is answered by typing yes. */
  kind: 'secret' | 'text' | 'choice';
  typed: string;
  /** Delivers the answer; undefined means that the question was dismissed. */
  answer(value: string | undefined): void;
};

/** Handles a key in an open question. Calls `type` with the question and its updated text. */
export function answerByKey(question: SshPrompt, event: KeyEvent, type: (typed: SshPrompt) => void): void {
  const key = keyOf(event);
  if (key === 'escape') question.answer(undefined);
  else if (key === 'enter') question.answer(question.typed);
  else type({...question, typed: typeInto(question.typed, event)});
}

/** Returns a function that asks the user for a line of text. */
export function textQuestions(set: (more: {question: SshPrompt | undefined}, urgent: boolean) => void) {
  return (title: string, ...lines: readonly string[]) =>
    new Promise<string | undefined>(resolve => {
      const answer = (typed: string | undefined) => {
        set({question: undefined}, true);
        resolve(typed);
      };
      set({question: {title, lines, kind: 'text', typed: '', answer}}, true);
    });
}

/** Shows SSH prompts as questions in the console. Calls `show` with undefined after the answer. The SSH adapter asks one question at a time. */
export function askThroughStore(show: (question: SshPrompt | undefined) => void): SshPrompter {
  const ask = (question: Pick<SshPrompt, 'title' | 'lines' | 'kind'>): Promise<string | undefined> => {
    const {promise, resolve} = Promise.withResolvers<string | undefined>();
    const answer = (value: string | undefined) => {
      show(undefined);
      resolve(value);
    };
    show({...question, typed: '', answer});
    return promise;
  };
  return {
    passphrase: (keyFile, again) =>
      ask({title: 'Passphrase', lines: [...wrong(again), `of the key ${keyFile}`], kind: 'secret'}),
    password: (user, host, again) =>
      ask({title: 'Password', lines: [...wrong(again), `of ${user} on ${host}`], kind: 'secret'}),
    async keyboardInteractive({user, host, title, instructions, prompts}) {
      const answers: string[] = [];
      for (const prompt of prompts) {
        const lines = [`${host} asks ${user}`, title, instructions, prompt.text].filter(line => line.trim() !== '');
        const answer = await ask({title: 'Login', lines, kind: prompt.echo ? 'text' : 'secret'});
        if (answer === undefined) return undefined;
        answers.push(answer);
      }
      return answers;
    },
    async trustHostKey({host, keyType, fingerprint, otherKnownKeys, file}) {
      const lines = [
        `The ${keyType} host key of ${host} is not known:`,
        fingerprint,
        ...otherKnownKeys.map(key => `known for this host, but not offered: ${key}`),
        file === undefined ? 'It will be trusted until you quit.' : `It will be added to ${file}.`,
      ];
      const answer = await ask({title: 'Unknown host key', lines, kind: 'choice'});
      return answer === undefined ? undefined : answer.trim().toLowerCase() === 'yes';
    },
  };
}

function wrong(again: boolean): readonly string[] {
  return again ? ['That was wrong. Try again.'] : [];
}
