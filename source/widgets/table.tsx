import {Box, type DOMElement, measureElement, useIsScreenReaderEnabled} from 'ink';
import {memo, type ReactNode, type Ref, useImperativeHandle, useMemo, useRef} from 'react';
import {type Column, tableWidth} from '../terminal/columns.ts';
import type {Span} from '../terminal/span.ts';
import {safeLine} from '../text/safe-line.ts';
import {useColumns} from './area.tsx';
import {Line} from './label.tsx';

/** Returns the key of the table item that is drawn in a given cell of the window. */
export type KeyAtRow = (row: number, column: number) => string | undefined;

type TableProps<Row> = {
  columns: readonly Column<Row>[];
  /** The rows that are visible, as `rowsAround` picks them. */
  rows: readonly Row[];
  keyOf(row: Row): string;
  selected?: string | undefined;
  /** False while another part of the screen has the focus. The selection then has only a dimmed mark. */
  isFocused?: boolean;
  ref?: Ref<KeyAtRow>;
};

/** A header, and one row for each item. The first column of the window has the mark of the selection. */
export function Table<Row>({columns, rows, keyOf, selected, isFocused = true, ref}: TableProps<Row>): ReactNode {
  const room = useColumns() - 1;
  const shown = useMemo(() => within(columns, room), [columns, room]);
  const box = useRef<DOMElement>(null);
  useImperativeHandle(ref, () => (windowRow: number, column: number) => {
    const place = box.current === null ? undefined : measureElement(box.current);
    const row = place === undefined || column >= place.x + place.width ? undefined : rows[windowRow - place.y - 1];
    return row === undefined ? undefined : keyOf(row);
  });
  return (
    <Box ref={box} flexDirection="column" flexShrink={0} aria-role="table">
      <Box marginLeft={1} aria-hidden>
        {shown.map((column, position) => (
          <Cell key={position} column={column} text={column.header} tone="dim" />
        ))}
      </Box>
      {rows.map(row => (
        <TableRow
          key={keyOf(row)}
          columns={shown}
          row={row}
          mark={keyOf(row) !== selected ? undefined : isFocused ? 'bold' : 'dim'}
        />
      ))}
    </Box>
  );
}

/** Picks at most `room` rows with the selected one in the middle, and describes how many are hidden above and below. */
export function rowsAround<Row>(
  rows: readonly Row[],
  selected: number,
  room: number,
): {shown: readonly Row[]; hidden: readonly string[]} {
  const first = Math.max(0, Math.min(selected - Math.floor(room / 2), rows.length - room));
  const below = rows.length - first - room;
  return {
    shown: rows.slice(first, first + room),
    hidden: [...(first > 0 ? [`${first} more above`] : []), ...(below > 0 ? [`${below} more below`] : [])],
  };
}

function within<Row>(columns: readonly Column<Row>[], room: number): readonly Column<Row>[] {
  return columns
    .map((column, index) => {
      const left = room - tableWidth(columns.slice(0, index)) - column.gap;
      return {...column, width: Math.min(column.width, left)};
    })
    .filter(({width}) => width > 0);
}

type RowProps<Row> = {columns: readonly Column<Row>[]; row: Row; mark: 'bold' | 'dim' | undefined};

const TableRow = memo(({columns, row, mark}: RowProps<unknown>): ReactNode => {
  const cells = columns.map(column => ({column, ...column.cell(row, column.width)}));
  if (useIsScreenReaderEnabled()) {
    const words = cells
      .filter(({text}) => text.trim() !== '')
      .map(({column, text}) => `${column.header.trim()} ${text.trim()}`);
    return <Box aria-state={{selected: mark !== undefined}} aria-label={safeLine(words.join(', '))} />;
  }
  return (
    <Box flexShrink={0} marginLeft={mark === undefined ? 1 : 0}>
      {mark !== undefined && (
        <Line columns={1} tone={mark}>
          ▶
        </Line>
      )}
      {cells.map(({column, text, tone}, position) => (
        <Cell key={position} column={column} text={text} tone={[tone, mark === 'bold' && mark]} />
      ))}
    </Box>
  );
});

/** A table cell. Trailing spaces in a right-aligned text align its digits with the other rows, and are not styled. */
function Cell({column, text, tone}: Span & {column: Column<unknown>}): ReactNode {
  const {gap, width, align = 'left', isProse = false} = column;
  const value = text.trimEnd();
  const right = align === 'right' ? Math.min(width, text.length - value.length) : 0;
  return (
    <Line left={gap} right={right} columns={width - right} align={align} tone={tone} cutsWords={!isProse}>
      {value}
    </Line>
  );
}
