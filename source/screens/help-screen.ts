import {unavailable} from '../console/actions/bound-action.ts';
import {fittingLines, type TypedFilter} from '../console/filters/line-filter.ts';
import type {Binding} from '../console/keys/binding.ts';
import {logCommandHelp} from '../console/log/log-command-help.ts';
import type {ConsoleState, Screen} from '../console/store.ts';
import {fitWords} from './fit-words.ts';
import {keyLabel} from './footer.ts';
import {blankRow, painted, paragraph, type Row, spread, visibleRows} from './row.ts';

type HelpView = Pick<
  ConsoleState,
  'snapshot' | 'assessment' | 'now' | 'selectedNode' | 'kinds' | 'bindings' | 'screens'
>;

type Section = {title: string; has(binding: Binding): boolean};

const isOfLog = ({screens}: Binding) => screens.every(screen => screen === 'log');
const ofGroup = (title: string, group: Binding['group']): Section => ({
  title,
  has: binding => binding.group === group && !isOfLog(binding),
});
const logSection: Section = {title: 'IN THE LOG', has: isOfLog};
const sections: readonly Section[] = [
  ofGroup('LOOK', 'look'),
  ofGroup('CHANGE THE CLUSTER', 'change'),
  logSection,
  ofGroup('MOVE', 'move'),
  ofGroup('GENERAL', 'general'),
];

/** The keys of the screen that the person comes from stand first. */
function sectionsFor({screens}: HelpView): readonly Section[] {
  const isFromLog = screens.at(-2)?.name === 'log';
  return isFromLog ? [logSection, ...sections.filter(section => section !== logSection)] : sections;
}
const keyWidth = 24;

type Legend = ReadonlyArray<readonly [mark: string, meaning: string]>;

/** Saved logs are of no host. */
function typedInLog({snapshot}: HelpView): Legend {
  const {at, save, ...ofHosts} = logCommandHelp;
  const commands = Object.entries(snapshot.hosts.length === 0 ? {at, save} : {at, ...ofHosts, save});
  return commands.map(([name, {parameters, help}]) => [`:${name} ${parameters}`, help]);
}

/** What the marks on the screens mean, for who meets one for the first time. */
const legend: Legend = [
  ['?', 'not known, which does not mean 0'],
  ['~ 12 kB', 'lag according to the monitor: older and less exact than from the node'],
  ['<5 s', 'the node has just reported to the monitor: a healthy node does so once a second'],
  ['14 s!', 'the last report of the node is this old'],
  ['4!', 'not the timeline of the primary: the node needs pg_rewind or a new copy'],
  ['a → b', 'the node reports state a, and the monitor has assigned b; in a narrow window only: → b'],
  ['ok rw', 'pgaf reaches the node, and it accepts writes'],
  ['RW TOO', 'accepts writes although another node is the primary: stop this node'],
  ['which node?', 'pgaf does not know yet which node this container is, and changes nothing in it'],
  ['underlined', 'changed in the last seconds'],
];

const logMarks: Legend = [
  ['+3', 'the entry has 3 more lines, which enter shows'],
  ['late', 'the line was received after newer ones'],
  ['repeated 72', '72 lines say the same as an event of the monitor, and are left out'],
];

/** Every key that fits the filter in its section, those that do nothing now with the reason; scrolled, at most `height` rows. */
export function helpRows(
  view: HelpView,
  {scroll, filter}: Screen & {name: 'help'},
  columns: number,
  height: number,
): {rows: readonly Row[]; limit: number} {
  const content = [
    ...sectionsFor(view).flatMap(section => [
      ...sectionRows(view, section, filter, columns),
      ...(section === logSection ? logLegends(view, filter, columns) : []),
    ]),
    ...legendRows('MARKS', legend, filter, columns),
  ];
  return helpPage(content, {scroll, filter}, columns, height);
}

/** The part of a help that is scrolled to, below a title that names the filter and counts what is below. */
export function helpPage(
  content: readonly Row[],
  {scroll, filter}: {scroll: number; filter: TypedFilter | undefined},
  columns: number,
  height: number,
): {rows: readonly Row[]; limit: number} {
  const {rows, scroll: at, limit} = visibleRows(content, Math.max(0, height - 2), scroll);
  const below = content.length - at - rows.length;
  const title = spread(
    [
      ...[{text: ' '}, painted('Keys', 'bold')],
      ...(filter === undefined || filter.text === '' ? [] : [painted(`  that ${fitWords(filter)}`, 'dim')]),
    ],
    below > 0 ? [painted(`${below} more below `, 'dim')] : [],
    columns,
  );
  return {rows: [title, blankRow, ...rows].slice(0, height), limit};
}

function sectionRows(
  view: HelpView,
  {title, has}: Section,
  filter: TypedFilter | undefined,
  columns: number,
): readonly Row[] {
  const all = view.bindings.filter(has);
  const members = fittingLines(all, filter, binding => `${keysText(binding)}  ${wordsOf(view, binding)}`);
  if (members.length === 0) return [];
  return [[painted(` ${title}`, 'dim')], ...members.flatMap(binding => bindingRows(view, binding, columns)), blankRow];
}

function bindingRows(view: HelpView, binding: Binding, columns: number): readonly Row[] {
  const isAvailable = unavailable(binding, view) === undefined;
  return paragraph(wordsOf(view, binding), columns - keyWidth - 3).map((text, index): Row => {
    const key = `   ${(index === 0 ? keysText(binding) : '').padEnd(keyWidth)}`;
    return isAvailable ? [painted(key, 'bold'), {text}] : [painted(key + text, 'dim')];
  });
}

export function keysText({keys}: Pick<Binding, 'keys'>): string {
  return keys.map(keyLabel).join(' ');
}

function wordsOf(view: HelpView, binding: Binding): string {
  const reason = unavailable(binding, view);
  return `${binding.title}${whereText(binding)}${reason === undefined ? '' : ` (not now: ${reason})`}`;
}

/** A key that works on one or two screens only says so. */
function whereText(binding: Binding): string {
  const {screens} = binding;
  return screens.length <= 2 && !screens.includes('cluster') && !isOfLog(binding)
    ? `, on the ${screens.join(' and the ')} screen`
    : '';
}

function logLegends(view: HelpView, filter: TypedFilter | undefined, columns: number): readonly Row[] {
  return [
    legendRows('TYPE IN THE LOG', typedInLog(view), filter, columns),
    legendRows('MARKS IN THE LOG', logMarks, filter, columns),
  ].flatMap(rows => (rows.length === 0 ? [] : [...rows, blankRow]));
}

function legendRows(title: string, all: Legend, filter: TypedFilter | undefined, columns: number): readonly Row[] {
  const marks = fittingLines(all, filter, ([mark, meaning]) => `${mark}  ${meaning}`);
  if (marks.length === 0) return [];
  return [[painted(` ${title}`, 'dim')], ...marks.flatMap(([mark, meaning]) => keyRows(mark, meaning, columns))];
}

/** A key or a mark, and beside it what it means. A long meaning continues in its column. */
export function keyRows(key: string, meaning: string, columns: number): readonly Row[] {
  return paragraph(meaning, columns - keyWidth - 3).map(
    (text, index): Row => [painted(`   ${(index === 0 ? key : '').padEnd(keyWidth)}`, 'bold'), {text}],
  );
}
