import type {Finding} from '../../cluster/assessment.ts';
import {paragraph} from '../../terminal/paragraph.ts';
import {textWidth} from '../../terminal/span.ts';

/** Rows that the parts of a finding may take: its title, its evidence, and what to do. */
const details = {
  title: {title: 1, evidence: false, remedy: 0},
  wrapped: {title: 2, evidence: false, remedy: 0},
  brief: {title: 2, evidence: false, remedy: 3},
  /** Every word of what to do. */
  act: {title: 2, evidence: false, remedy: Number.POSITIVE_INFINITY},
  full: {title: 2, evidence: true, remedy: 3},
  whole: {title: Number.POSITIVE_INFINITY, evidence: true, remedy: Number.POSITIVE_INFINITY},
} satisfies Record<string, {title: number; evidence: boolean; remedy: number}>;

type Detail = keyof typeof details;

/** What shows of a finding. `note` follows its title: the code, and how many findings it stands for. */
export type FindingLayout = {
  finding: Finding;
  title: readonly string[];
  note: string;
  evidence: readonly string[];
  remedy: readonly string[];
};

/** Where the words of a finding begin. */
export const findingIndent = 4;

/** One finding with a part of what there is to say. `alike` others of its kind are only counted. */
export function layOutFinding(finding: Finding, columns: number, name: Detail, alike = 0): FindingLayout {
  const detail = details[name];
  const room = columns - findingIndent;
  const code = `  ${finding.code}`;
  const count = alike === 0 ? '' : `  and ${alike} more of this kind`;
  const [titleRoom, titleRows] = [room - 1 - count.length, alike === 0 ? detail.title : 1];
  const wide = paragraph(finding.title, titleRoom, titleRows);
  const hasRoom = textWidth(`${wide.at(-1)}${code}`) <= titleRoom;
  // `:explain R05` needs the code, so the title makes room for it. A code that is a phrase says no more than the title.
  const isShort = finding.code.length <= 3;
  const hasEvidence = detail.evidence && finding.severity !== 'info' && alike === 0;
  return {
    finding,
    title: hasRoom || !isShort ? wide : paragraph(finding.title, titleRoom - code.length, titleRows),
    note: `${hasRoom || isShort ? code : ''}${count}`,
    evidence: hasEvidence ? finding.evidence.flatMap(line => paragraph(line, room, 2)) : [],
    remedy: finding.remedy === '' ? [] : paragraph(`do: ${finding.remedy}`, room, detail.remedy),
  };
}

export function heightOf(layouts: readonly FindingLayout[]): number {
  return layouts.reduce((sum, {title, evidence, remedy}) => sum + title.length + evidence.length + remedy.length, 0);
}

/** The findings that fit, and a line that counts the others. */
export type FindingList = {shown: readonly FindingLayout[]; rest?: string | undefined};

/** From the richest to the leanest: how much shows of the worst finding, and of the others. */
const attempts: ReadonlyArray<readonly [first: Detail, others: Detail]> = [
  ['whole', 'full'],
  ['whole', 'brief'],
  ['whole', 'title'],
  ['act', 'title'],
  ['brief', 'title'],
  ['wrapped', 'title'],
];

/**
 * The findings, worst first, in at most `height` rows: all in full if there is room, else the worst in full and the others by their titles, else
 * one of each kind. What to do about the worst stays longest.
 */
export function fittingFindings(findings: readonly Finding[], columns: number, height: number): FindingList {
  for (const [first, others] of findings.length > height ? [] : attempts) {
    const shown = findings.map((finding, index) => layOutFinding(finding, columns, index === 0 ? first : others));
    if (heightOf(shown) <= height) return {shown};
  }
  return oneOfEachKind(findings, columns, height);
}

/** Rows for every word of what to do about the worst finding, and for the titles of the others. */
export function leastHeight([worst, ...others]: readonly Finding[], columns: number): number {
  return worst === undefined ? 1 : heightOf([layOutFinding(worst, columns, 'act')]) + others.length;
}

/** The chosen finding in full, among the titles of those around it. */
export function findingsAround(
  findings: readonly Finding[],
  chosen: number,
  columns: number,
  height: number,
): FindingList {
  const finding = findings[chosen];
  if (finding === undefined) return {shown: []};
  const room = Math.max(1, height - Math.min(findings.length - 1, 3));
  const own =
    (['whole', 'act', 'brief', 'wrapped'] as const)
      .map(detail => layOutFinding(finding, columns, detail))
      .find(layout => heightOf([layout]) <= room) ?? layOutFinding(finding, columns, 'title');
  const [others, free] = [findings.length - 1, height - heightOf([own])];
  const count = others <= free ? others : Math.max(0, free - 1);
  const from = Math.max(0, Math.min(chosen - Math.floor(count / 2), others - count));
  return {
    shown: findings
      .slice(from, from + count + 1)
      .map(each => (each === finding ? own : layOutFinding(each, columns, 'title'))),
    rest: count < others && free > 0 ? `… ${others - count} more, j and k go through them` : undefined,
  };
}

/** The worst finding of each kind stands for all of that kind. */
function oneOfEachKind(findings: readonly Finding[], columns: number, height: number): FindingList {
  const kinds = [...Map.groupBy(findings, ({severity, code}) => `${severity} ${code}`).values()];
  const layOut = (alike: readonly Finding[], detail: Detail) =>
    alike.slice(0, 1).map(worst => layOutFinding(worst, columns, detail, alike.length - 1));
  const worst =
    (['whole', 'act', 'brief'] as const)
      .map(detail => layOut(kinds[0] ?? [], detail))
      .find(layouts => heightOf(layouts) < height) ?? [];
  const room = height - heightOf(worst);
  const others = kinds.slice(worst.length);
  const titled = others.slice(0, others.length <= room ? room : Math.max(1 - worst.length, room - 1));
  const rest = others.slice(titled.length).flat().length;
  return {
    shown: [...worst, ...titled.flatMap(alike => layOut(alike, 'title'))],
    rest: rest > 0 && titled.length < room ? `+${rest} more` : undefined,
  };
}
