import {readFileSync} from 'node:fs';
import {type CodeTopic, type ExplainedCode, parseCodeTopics} from './findings-page.ts';

/** The build puts the explanations of docs/findings.md into the bundle. */
declare const PGAF_EXPLANATIONS: string | undefined;

let topics: readonly CodeTopic[] | undefined;

/** Every code that can appear on a screen or in JSON, by topic. The page is parsed at the first call, which a healthy console never makes. */
export function codeTopics(): readonly CodeTopic[] {
  topics ??= parseCodeTopics(
    typeof PGAF_EXPLANATIONS === 'undefined'
      ? readFileSync(new URL('../../docs/findings.md', import.meta.url), 'utf8')
      : PGAF_EXPLANATIONS,
  );
  return topics;
}

export function explainedCodes(): readonly ExplainedCode[] {
  return codeTopics().flatMap(({codes}) => codes);
}

/** Finds the finding code that the user typed, ignoring case. `r5` means R05. */
export function codeNamed(typed: string): ExplainedCode | undefined {
  const word = typed.trim().toLowerCase();
  const number = /^r?(\d{1,2})$/.exec(word)?.[1];
  const wanted = number === undefined ? word : `r${number.padStart(2, '0')}`;
  return explainedCodes().find(({code}) => code.toLowerCase() === wanted);
}
