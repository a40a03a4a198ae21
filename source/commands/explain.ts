import {explanationPage} from '../console/prompt/explain-command.ts';
import {codeNamed} from '../explanations/explained-codes.ts';
import {codeListLines} from '../explanations/explanation.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import {wrapAfter} from '../terminal/width.ts';
import {safeLine} from '../text/safe-line.ts';
import {asTypedInShell} from './io/shell-words.ts';

/** The widest line of an explanation. Wider lines are tiring to read. */
const mostColumns = 100;

/** The text of `pgaf explain`: the explanation of each given finding code or of an error message, or the list of all codes. */
export function explain(codes: readonly string[], columns = mostColumns): Outcome<string> {
  if (codes.length === 0) return good(codeListLines().join('\n'));
  const pages: string[] = [];
  // The words of a message need no quotes.
  for (const code of codes.some(each => /^r\d+$/i.test(each) && codeNamed(each)) || codes.every(codeNamed)
    ? codes
    : [codes.join(' ')]) {
    const page = explanationPage(code, 'pgaf explain');
    if (!page.ok) return page;
    const {title, lines} = page.value;
    pages.push(
      [title, '', ...lines.flatMap(line => wrapped(asTypedInShell(line), Math.min(columns, mostColumns)))].join('\n'),
    );
  }
  return good(pages.join('\n\n'));
}

function wrapped(line: string, columns: number): readonly string[] {
  if (line.startsWith(' ')) return [line];
  const dash = /^- +/.exec(line)?.[0] ?? '';
  return wrapAfter(dash, safeLine(line.slice(dash.length)), columns);
}
