import {codeNamed, explainedCodes} from '../../cluster/codes/codes.ts';
import {codeListLines, explanationLines} from '../../cluster/codes/explanation.ts';
import {closestWord} from '../../config/parsing/closest-word.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {PromptCommand} from './prompt.ts';

/** The `:explain CODE` command: shows what a finding's code means and what to do. Without a code, it lists all codes. */
export const explainCommand: PromptCommand = {
  name: 'explain',
  parameters: '[CODE]',
  help: 'explain a code such as R05: what it means, and what to do',
  complete: before => (before.length === 0 ? explainedCodes.map(({code}) => code) : []),
  run([code]) {
    if (code === undefined) return good({page: {title: 'Codes', lines: codeListLines()}});
    const page = explanationPage(code, ':explain');
    return page.ok ? good({page: page.value}) : page;
  },
};

/** The explanation of one finding code. `command` is the command that lists all codes, for the error message. */
export function explanationPage(typed: string, command: string): Outcome<{title: string; lines: readonly string[]}> {
  const code = codeNamed(typed);
  if (code !== undefined) return good({title: `${code.code}: ${code.name}`, lines: explanationLines(code)});
  const near = nearCodes(typed);
  const remedy = near.length === 0 ? `${command} lists the codes` : `did you mean ${near.join(', ')}?`;
  return bad('configuration', `there is no code ${typed}`, {remedy});
}

/** Suggestions for an unknown code: the codes that contain the typed word, or else the closest spelling. */
function nearCodes(typed: string): readonly string[] {
  const codes = explainedCodes.map(({code}) => code);
  const having = codes.filter(code => code.toLowerCase().includes(typed.toLowerCase()));
  const closest = closestWord(typed, codes);
  return having.length > 0 ? having.slice(0, 10) : closest === undefined ? [] : [closest];
}
