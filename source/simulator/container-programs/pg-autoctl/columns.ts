/** The layout of the last column: right-aligned like the others, left-aligned with a rule of the given length, or padded to its longest text. */
type LastColumn = 'right' | {rule: number} | 'filled';

/** Formats a table as pg_autoctl does. `head` gives each column's title and minimum width. */
export function columnsText(
  head: readonly (readonly [title: string, width: number])[],
  rows: readonly string[][],
  last: LastColumn = 'right',
): string {
  const final = head.length - 1;
  const widths = head.map(([title, least], index) =>
    Math.max(least, title.length, ...rows.map(row => (row[index] ?? '').length)),
  );
  const cellText = (cell: string, index: number) => {
    if (index < final || last === 'right') return cell.padStart(widths[index] ?? 0);
    return last === 'filled' ? cell.padEnd(widths[index] ?? 0) : cell;
  };
  const line = (cells: readonly string[]) => `${cells.map(cellText).join(' | ')}\n`;
  const rule = widths.map((width, index) =>
    '-'.repeat(index === final && typeof last === 'object' ? last.rule : width),
  );
  return [line(head.map(([title]) => title)), `${rule.join('-+-')}\n`, ...rows.map(line), '\n'].join('');
}
