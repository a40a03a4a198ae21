import {Box} from 'ink';
import {type ReactNode, useMemo} from 'react';
import {dayAndTime} from '../../console/local-time.ts';
import type {ScreenByName} from '../../console/screen.ts';
import {resultOf, statusOf} from '../../console/undo/pending.ts';
import {emptyListText, lossRows, partRows, type UndoRow} from '../../console/undo/undo-rows.ts';
import type {Column} from '../../terminal/columns.ts';
import {widestOf} from '../../terminal/span.ts';
import {Area, Spare, Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Label, Line} from '../../widgets/label.tsx';
import {Paragraph} from '../../widgets/paragraph.tsx';
import {rowsAround, Table} from '../../widgets/table.tsx';
import {useLayoutCallbacks} from '../hooks.tsx';

/** The accidents that destroyed data, the newest first, and then the routine of the application. */
export function UndoScreen({screen: {list, row}}: {screen: ScreenByName<'undo'>}): ReactNode {
  const found = resultOf(list);
  const rows = useRows();
  const listed = useMemo(() => lossRows(found?.losses ?? []), [found]);
  const reach = found === undefined ? '' : `reaches back to ${dayAndTime(found.since)}`;
  return (
    <>
      <Stack left={1} right={1} bottom={1}>
        <Line aside={[{text: reach, tone: 'dim'}]}>
          <Label tone="bold">Undo: what destroyed data</Label>
        </Line>
      </Stack>
      <Area rows={rows - 2}>
        {found === undefined || found.losses.length === 0 ? (
          <Paragraph left={1} right={1} tone={'problem' in list && 'warning'}>
            {found === undefined ? statusOf(list) : emptyListText(found.doubt)}
          </Paragraph>
        ) : (
          <List losses={listed} selected={row} doubt={found.doubt} hint="for any other moment: pgaf undo --at TIME" />
        )}
        {listed.length === 0 && <Spare />}
      </Area>
    </>
  );
}

/** The parts of a line, and the lines beside it. */
export function UndoPartsScreen({screen: {parts, row}}: {screen: ScreenByName<'undo-parts'>}): ReactNode {
  const rows = useRows();
  const listed = useMemo(() => partRows(parts), [parts]);
  return (
    <>
      <Stack left={1} right={1} bottom={1}>
        <Line>
          <Label tone="bold">Undo: which commits were the accident?</Label>
        </Line>
      </Stack>
      <Area rows={rows - 2}>
        <List
          losses={listed}
          selected={row}
          doubt={undefined}
          hint="the usual work of the application is not listed, and stays"
        />
      </Area>
    </>
  );
}

type ListProps = {
  losses: readonly UndoRow[];
  selected: number;
  doubt: string | undefined;
  hint: string;
};

function List({losses, selected, doubt, hint}: ListProps): ReactNode {
  const width = useColumns();
  const columns = useMemo(() => lossColumns(losses, width), [losses, width]);
  const {shown, hidden} = rowsAround(losses, selected, Math.max(1, useRows() - 2));
  const keyOf = ({key}: UndoRow) => key;
  return (
    <Box flexDirection="column" flexGrow={1}>
      <Table
        ref={useLayoutCallbacks().setRowLookup}
        columns={columns}
        rows={shown}
        keyOf={keyOf}
        selected={`${losses[selected]?.key}`}
      />
      <Spare />
      <Line left={2} tone={doubt === undefined ? 'dim' : 'warning'}>
        {doubt ?? [...hidden, hint].join('; ')}
      </Line>
    </Box>
  );
}

function lossColumns(rows: readonly UndoRow[], width: number): readonly Column<UndoRow>[] {
  const column = (header: string, textOf: (cells: UndoRow) => string, gap = 2): Column<UndoRow> => ({
    header,
    gap,
    width: widestOf([header, ...rows.map(textOf)], 0, 16),
    cell: row => ({text: textOf(row)}),
  });
  return [
    ...Object.keys(rows[0]?.lead ?? {}).map((header, index) =>
      column(header, ({lead}) => lead[header] ?? '', index === 0 ? 1 : 2),
    ),
    column('WHAT', ({what}) => what),
    {...column('ROWS', cells => cells.rows), align: 'right'},
    {...column('TABLE', ({names}) => names), width},
  ];
}
