import {cutAtWord} from '../../terminal/paragraph.ts';
import {type Span, textWidth} from '../../terminal/span.ts';
import {padEnd, truncate} from '../../terminal/width.ts';
import {safeLine} from '../../text/safe-line.ts';
import {counted} from '../../text/words.ts';
import {type MapInput, type VmBox, vmBoxes} from './vm-boxes.ts';

const boxWidths = {least: 24, most: 36};

type MapLine = readonly Span[];

/** Draws the VMs as boxes. If they fit side by side, an arrow above them shows where writes go, and a line below them where WAL goes. */
export function mapLines(input: MapInput, columns: number): readonly MapLine[] {
  const boxes = vmBoxes(input);
  const perRow = Math.max(1, Math.min(boxes.length, Math.floor((columns + 1) / (boxWidths.least + 1))));
  const width = Math.min(boxWidths.most, Math.floor((columns + 1) / perRow) - 1);
  const isOneRow = perRow === boxes.length && boxes.filter(({wal}) => wal === 'source').length <= 1;
  const rows = Array.from({length: Math.ceil(boxes.length / perRow)}, (_, row) =>
    boxes.slice(row * perRow, (row + 1) * perRow),
  );
  const writes = input.assessment.verdict.writable;
  const drawn = rows.flatMap(row => sideBySide(row.map(box => boxLines(box, width, writes))));
  const caption = writesCaption(input);
  if (!isOneRow) return [[caption], ...walList(boxes), ...drawn];
  const source = boxes.findIndex(({wal}) => wal === 'source');
  const middle = source === -1 ? 0 : centerOf(source, width) - Math.floor(textWidth(caption.text) / 2);
  const indent = Math.max(0, Math.min(middle, columns - textWidth(caption.text)));
  return [[{text: ' '.repeat(indent)}, caption], ...drawn, ...walLines(boxes, width)];
}

function centerOf(index: number, width: number): number {
  return index * (width + 1) + Math.floor(width / 2);
}

function writesCaption({assessment: {verdict, nodes}}: MapInput): Span {
  if (verdict.writable === false) return {text: 'the application cannot write', tone: 'danger'};
  if (verdict.writable === null) return {text: 'whether the application can write is not known', tone: 'warning'};
  const clients = nodes.find(({name}) => name === verdict.primary)?.clients;
  return {
    text: `writes: ${[verdict.commits ?? 'possible', clients && counted(clients.used, 'client')].filter(Boolean).join(', ')}`,
  };
}

function boxLines({name, lines, footer, wal}: VmBox, width: number, writes: boolean | null): readonly MapLine[] {
  const inner = Math.max(0, width - 4);
  const center = Math.floor(width / 2);
  const dim = (text: string): Span => ({text, tone: 'dim'});
  const rule = (count: number) => '─'.repeat(Math.max(0, count));
  const title = ` ${truncate(safeLine(name), Math.max(1, inner - 3))} `;
  const column = Math.max(center, 2 + textWidth(title));
  const arrow: Span =
    writes === true ? {text: '▼', tone: 'accent'} : {text: writes === null ? '?' : '✖', tone: 'danger'};
  const after =
    wal === 'source'
      ? [dim(rule(column - 2 - textWidth(title))), arrow, dim(rule(width - column - 2))]
      : [dim(rule(width - 3 - textWidth(title)))];
  const figures = footer === '' ? '' : ` ${cutAtWord(footer, inner - 1)} `;
  return [
    [dim('┌─'), {text: title, tone: 'bold'}, ...after, dim('┐')],
    ...lines.map(({text, tone}) => [
      dim('│ '),
      {text: padEnd(truncate(safeLine(text), inner), inner), tone},
      dim(' │'),
    ]),
    [dim(`└─${figures}${rule(width - 3 - textWidth(figures))}┘`)],
  ];
}

function sideBySide([first = [], ...others]: readonly (readonly MapLine[])[]): readonly MapLine[] {
  return first.map((line, row) => [...line, ...others.flatMap(box => [{text: ' '}, ...(box[row] ?? [])])]);
}

/** For boxes that are not side by side: a line for each standby. */
function walList(boxes: readonly VmBox[]): readonly MapLine[] {
  const sources = boxes.filter(({wal}) => wal === 'source');
  const links = {
    streams: {text: ' ─── WAL ──▶ ', tone: 'accent'},
    broken: {text: ' ╌╌╌ WAL ╌╌✖ ', tone: 'danger'},
    unknown: {text: ' ╌╌╌ WAL ╌╌? ', tone: 'dim'},
  } as const;
  const from = sources.length === 1 ? sources[0]?.name : undefined;
  return boxes.flatMap(({name, wal}) =>
    from === undefined || wal === undefined || wal === 'source' ? [] : [[{text: from}, links[wal], {text: name}]],
  );
}

/** The way of the WAL from the primary to each standby. A part that leads to no streaming standby is dashed. */
function walLines(boxes: readonly VmBox[], width: number): readonly MapLine[] {
  const ends = boxes.flatMap(({wal}, index) => (wal === undefined ? [] : {wal, column: centerOf(index, width)}));
  const source = ends.find(({wal}) => wal === 'source')?.column;
  const [first, last] = [ends[0]?.column, ends.at(-1)?.column];
  if (source === undefined || first === undefined || last === undefined || first === last) return [];
  const marks = {source: '│', streams: '▲', broken: '✖', unknown: '?'};
  const upper = ends.flatMap(
    ({wal, column}, index): MapLine => [
      {text: ' '.repeat(column - (ends[index - 1]?.column ?? -1) - 1)},
      {text: marks[wal], tone: wal === 'broken' ? 'danger' : wal === 'unknown' ? 'dim' : 'accent'},
    ],
  );
  const lower = ends.flatMap(({column}, index): MapLine => {
    const corner: Span = {text: column === first ? '└' : column === last ? '┘' : '┴', tone: 'dim'};
    const before = ends[index - 1]?.column;
    if (before === undefined) return [{text: ' '.repeat(column)}, corner];
    const beyond = ends.filter(end => (column <= source ? end.column <= before : end.column >= column));
    const flows = beyond.some(({wal}) => wal === 'streams');
    const label = ' WAL ';
    const [mark, length] = [flows ? '─' : '╌', column - before - 1 - label.length];
    const text = `${mark.repeat(Math.floor(length / 2))}${label}${mark.repeat(Math.ceil(length / 2))}`;
    return [{text, tone: flows ? 'accent' : 'danger'}, corner];
  });
  return [upper, lower];
}
