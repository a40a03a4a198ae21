import {Box, Spacer} from 'ink';
import {type ReactNode, useCallback, useMemo} from 'react';
import {dayAndTime} from '../../console/local-time.ts';
import type {ScreenNamed} from '../../console/screen.ts';
import {resultOf, statusOf} from '../../console/undo/coming.ts';
import type {Column} from '../../terminal/columns.ts';
import {widestOf} from '../../terminal/span.ts';
import {type Loss, lossCells, noLoss} from '../../undo/loss.ts';
import {distanceText} from '../../undo/part-words.ts';
import {type Part, partCells} from '../../undo/parts.ts';
import {Area, Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Label, Line} from '../../widgets/label.tsx';
import {Paragraph} from '../../widgets/paragraph.tsx';
import {rowsAround, Table} from '../../widgets/table.tsx';
import {useReports} from '../hooks.tsx';

/** The accidents that destroyed data, the newest first. */
export function UndoScreen({screen: {list, row}}: {screen: ScreenNamed<'undo'>}): ReactNode {
  const found = resultOf(list);
  const rows = useRows();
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
            {found === undefined ? statusOf(list) : [noLoss, found.doubt ?? []].flat().join('. ')}
          </Paragraph>
        ) : (
          <List
            losses={found.losses}
            selected={row}
            doubt={found.doubt}
            cellsOf={cellsOfLoss}
            hint="for any other moment: pgaf undo --at TIME"
          />
        )}
      </Area>
    </>
  );
}

/** The parts of a line, and the lines beside it. */
export function UndoPartsScreen({screen: {parts, row}}: {screen: ScreenNamed<'undo-parts'>}): ReactNode {
  const rows = useRows();
  const cellsOf = useCallback(
    (part: Part): Cells => ({
      ...partCells(part),
      lead: {ACTION: part.isChosen ? '[x] undo' : '[ ] keep', TIME: distanceText(part, parts)},
    }),
    [parts],
  );
  return (
    <>
      <Stack left={1} right={1} bottom={1}>
        <Line>
          <Label tone="bold">Undo: which commits were the accident?</Label>
        </Line>
      </Stack>
      <Area rows={rows - 2}>
        <List
          losses={parts}
          selected={row}
          doubt={undefined}
          cellsOf={cellsOf}
          hint="the usual work of the application is not listed, and stays"
        />
      </Area>
    </>
  );
}

/** `lead` has the first columns by their headers. */
type Cells = ReturnType<typeof lossCells> & {lead: Readonly<Record<string, string>>};

function cellsOfLoss(loss: Loss): Cells {
  return {...lossCells(loss), lead: {TIME: dayAndTime(loss.at), DATABASE: loss.database}};
}

type ListProps<Row> = {
  losses: readonly Row[];
  selected: number;
  doubt: string | undefined;
  hint: string;
  cellsOf(row: Row): Cells;
};

function List<Row extends Loss>({losses, selected, doubt, hint, cellsOf}: ListProps<Row>): ReactNode {
  const width = useColumns();
  const columns = useMemo(() => lossColumns(losses, cellsOf, width), [losses, cellsOf, width]);
  const {shown, hidden} = rowsAround(losses, selected, Math.max(1, useRows() - 2));
  const keyOf = ({transaction}: Loss) => `${transaction}`;
  return (
    <Box flexDirection="column" flexGrow={1}>
      <Table
        ref={useReports().setRowLookup}
        columns={columns}
        rows={shown}
        keyOf={keyOf}
        selected={`${losses[selected]?.transaction}`}
      />
      <Spacer />
      <Line left={2} tone={doubt === undefined ? 'dim' : 'warning'}>
        {doubt ?? [...hidden, hint].join('; ')}
      </Line>
    </Box>
  );
}

function lossColumns<Row>(rows: readonly Row[], cellsOf: (row: Row) => Cells, width: number): readonly Column<Row>[] {
  const all = rows.map(cellsOf);
  const column = (header: string, textOf: (cells: Cells) => string, gap = 2): Column<Row> => ({
    header,
    gap,
    width: widestOf([header, ...all.map(textOf)], 0, 16),
    cell: row => ({text: textOf(cellsOf(row))}),
  });
  return [
    ...Object.keys(all[0]?.lead ?? {}).map((header, index) =>
      column(header, ({lead}) => lead[header] ?? '', index === 0 ? 1 : 2),
    ),
    column('WHAT', ({what}) => what),
    {...column('ROWS', cells => cells.rows), align: 'right'},
    {...column('TABLE', ({names}) => names), width},
  ];
}
