import {safeLine} from '../text/safe-line.ts';
import type {Span} from './span.ts';
import {fitTo} from './width.ts';

/** A column of a table, on the screen or in the output of a command. */
export type Column<Row> = {
  header: string;
  width: number;
  /** The number of spaces before the column. */
  gap: number;
  align?: 'left' | 'right';
  /** Whether the cells are sentences, which are cut between words. */
  isProse?: boolean;
  cell(row: Row, width: number): Span;
};

/** The table as plain lines, for the output of a command. */
export function tableLines<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): readonly string[] {
  const line = (textOf: (column: Column<Row>) => string) =>
    columns
      .map(column => ' '.repeat(column.gap) + fitTo(safeLine(textOf(column)), column.width, column.align))
      .join('')
      .trimEnd();
  return [line(({header}) => header), ...rows.map(row => line(column => column.cell(row, column.width).text))];
}

export function tableWidth(columns: readonly {width: number; gap: number}[]): number {
  return columns.reduce((sum, {gap, width}) => sum + gap + width, 0);
}
