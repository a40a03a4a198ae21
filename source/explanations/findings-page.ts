/** The explanation of a code. Commands are in backticks, and words in capitals are placeholders for a name or a number. */
export type ExplainedCode = {
  code: string;
  /** A short title: what is wrong, or what the rule is about. */
  name: string;
  /** What is happening and why. */
  meaning: string;
  /** What the problem means for writes and for the data. */
  effect: string;
  whatToDo: readonly string[];
  /** Steps that make the problem worse. On the page, they begin with "Do not". */
  avoid: readonly string[];
};

export type CodeTopic = {title: string; codes: readonly ExplainedCode[]};

/** Follows the meaning of a code whose fix the key `!` starts. */
export const repairMark = ' **`!` repairs it.**';

/** The part of docs/findings.md that explains the codes. */
export function explainingPart(page: string): string {
  return /<!-- codes\b.*<!-- \/codes -->/s.exec(page)?.[0].replaceAll('\r\n', '\n') ?? '';
}

export function parseCodeTopics(page: string): readonly CodeTopic[] {
  return sections(explainingPart(page), /^## /m).map(({heading, body}) => ({
    title: heading,
    codes: sections(body, /^### /m).map(parseCode),
  }));
}

type PageSection = {heading: string; body: string};

function sections(text: string, start: RegExp): readonly PageSection[] {
  return text
    .split(start)
    .slice(1)
    .map(section => ({heading: section.slice(0, section.indexOf('\n')), body: section.slice(section.indexOf('\n'))}));
}

function parseCode({heading, body}: PageSection): ExplainedCode {
  const [, code = '', name = ''] = /^(\S+): (.*)/.exec(heading) ?? [];
  const [, meaning = '', effect = ''] = /^\s*(.*)\s+Effect: (.*)/.exec(body) ?? [];
  const steps = body.match(/(?<=^- ).*/gm) ?? [];
  const {whatToDo = [], avoid = []} = Object.groupBy(steps, step =>
    step.startsWith('Do not ') ? 'avoid' : 'whatToDo',
  );
  return {code, name, meaning: meaning.replace(repairMark, ''), effect, whatToDo, avoid};
}
