import type {StatementError} from '../cluster/codes/statement-errors.ts';
import type {ErrorExplanation} from './error-texts.ts';
import {codeTopics, explainedCodes} from './explained-codes.ts';
import type {ExplainedCode} from './findings-page.ts';

/**
 * Formats the explanation of a code for a terminal, one paragraph per line. Two spaces after a dash keep the text in one column. Lines that begin
 * with a space are commands. The caller must not wrap those lines, so that the user can copy them.
 */
export function explanationLines(explanation: ErrorExplanation): readonly string[] {
  const {
    meaning,
    effect,
    whatToDo,
    avoid = [],
  }: ExplanationText = 'advice' in explanation ? ofStatement(explanation) : explanation;
  const isTyped = [...whatToDo, ...avoid].some(step => /[` ]:[a-z]/.test(step));
  return [
    meaning,
    ...(effect === undefined ? [] : ['', 'For writes and data', ...stepLines(effect)]),
    '',
    'What to do',
    ...whatToDo.flatMap(stepLines),
    ...(avoid.length === 0 ? [] : ['', 'What not to do', ...avoid.flatMap(stepLines)]),
    ...(isTyped ? ['', colonNote] : []),
  ];
}

type ExplanationText = Pick<ExplainedCode, 'meaning' | 'whatToDo'> & Partial<Pick<ExplainedCode, 'effect' | 'avoid'>>;

function ofStatement({states, advice}: StatementError): ExplanationText {
  const known = Object.entries(states).map(([state, name]) => `${state} (${name})`);
  return {
    meaning: `PostgreSQL has refused the statement, with the SQLSTATE ${known.join(' or ')}. A switchover does not help.`,
    whatToDo: [advice, 'While it keeps failing, see the statement and its fix: `pgaf triage`'],
  };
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
  const width = Math.max(...explainedCodes().map(({code}) => code.length));
  return codeTopics().flatMap(({title, codes}, index) => [
    ...(index === 0 ? [] : ['']),
    title,
    ...codes.map(({code, name}) => `${code.padEnd(width)}  ${name}`),
  ]);
}
