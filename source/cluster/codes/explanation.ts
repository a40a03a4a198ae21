import {codeTopics} from './codes.ts';
import type {ExplainedCode} from './explained-code.ts';

/**
 * Formats the explanation of a code for a terminal, one paragraph per line. Two spaces after a dash keep the text in one column. Lines that begin
 * with a space are commands. The caller must not wrap those lines, so that the user can copy them.
 */
export function explanationLines({meaning, effect, whatToDo, avoid = []}: ExplainedCode): readonly string[] {
  const isTyped = [...whatToDo, ...avoid].some(step => step.includes('`:'));
  return [
    meaning,
    '',
    'For writes and data',
    ...stepLines(effect),
    '',
    'What to do',
    ...whatToDo.flatMap(stepLines),
    ...(avoid.length === 0 ? [] : ['', 'What not to do', ...avoid.flatMap(stepLines)]),
    ...(isTyped ? ['', colonNote] : []),
  ];
}

const colonNote = 'Words after a colon are typed in the console. In a shell, write pgaf in place of the colon.';

/** A command of this length is printed on a line of its own. */
const longCommand = 60;

function stepLines(step: string): readonly string[] {
  const [, words = '', command = ''] = /^(.*): `([^`]+)`$/.exec(step) ?? [];
  const lines = command.length > longCommand ? [`-  ${words}:`, `   ${command}`] : [`-  ${step}`];
  return lines.map(line => line.replaceAll('`', ''));
}

/** Every code with its name, by topic. */
export function codeListLines(): readonly string[] {
  const width = Math.max(...codeTopics.flatMap(({codes}) => codes.map(({code}) => code.length)));
  return codeTopics.flatMap(({title, codes}, index) => [
    ...(index === 0 ? [] : ['']),
    title,
    ...codes.map(({code, name}) => `${code.padEnd(width)}  ${name}`),
  ]);
}
