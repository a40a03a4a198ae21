import {closestWord} from '../../config/parsing/closest-word.ts';
import {type ErrorExplanation, explainError} from '../../explanations/error-texts.ts';
import {codeNamed, explainedCodes} from '../../explanations/explained-codes.ts';
import {codeListLines, explanationLines} from '../../explanations/explanation.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {PromptCommand} from './prompt.ts';

/** The `:explain CODE` command: shows what a finding's code means and what to do. Without a code, it lists all codes. */
export const explainCommand: PromptCommand = {
  name: 'explain',
  parameters: '[CODE|TEXT...]',
  help: 'explain a code such as R05, or an error message',
  complete: before => (before.length === 0 ? explainedCodes().map(({code}) => code) : []),
  run(words) {
    if (words.length === 0) return good({page: {title: 'Codes', lines: codeListLines()}});
    const page = explanationPage(words.join(' '), ':explain');
    return page.ok ? good({page: page.value}) : page;
  },
};

/** The explanation of one finding code, or of an error message. `command` is the command that lists all codes, for the error message. */
export function explanationPage(typed: string, command: string): Outcome<{title: string; lines: readonly string[]}> {
  const isText = /\s/.test(typed.trim());
  const code = codeNamed(typed);
  const {explanations, isGuess} = code === undefined ? explainError(typed) : {explanations: [code], isGuess: false};
  const [best, ...others] = explanations;
  // One unknown word is more likely a mistyped code.
  if (best !== undefined && (isText || !isGuess)) {
    const more = others.slice(0, 5).map(each => `-  ${'code' in each ? `${command} ` : ''}${titleOf(each)}`);
    const lines = [
      ...(isGuess ? ['pgaf knows no such message. This one only shares some of its words.', ''] : []),
      ...explanationLines(best),
      ...(more.length === 0 ? [] : ['', 'It can also be', ...more]),
    ];
    return good({title: isGuess ? `A guess: ${titleOf(best)}` : titleOf(best), lines});
  }
  if (isText)
    return bad('configuration', 'pgaf knows no such message', {
      remedy: 'paste its SQLSTATE too, or look at the cluster itself: pgaf triage',
    });
  const near = nearCodes(typed);
  const fix = near.length === 0 ? `${command} lists the codes` : `did you mean ${near.join(', ')}?`;
  return bad('configuration', `there is no code ${typed}`, {remedy: fix});
}

function titleOf(explanation: ErrorExplanation): string {
  return 'code' in explanation ? `${explanation.code}: ${explanation.name}` : explanation.name;
}

/** Suggestions for an unknown code: the codes that contain the typed word, or else the closest spelling. */
function nearCodes(typed: string): readonly string[] {
  const codes = explainedCodes().map(({code}) => code);
  const having = codes.filter(code => code.toLowerCase().includes(typed.toLowerCase()));
  const closest = closestWord(typed, codes);
  return having.length > 0 ? having.slice(0, 10) : closest === undefined ? [] : [closest];
}
