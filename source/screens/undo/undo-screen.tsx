import {Box, Spacer} from 'ink';
import {type ReactNode, useMemo} from 'react';
import {dayAndTime} from '../../console/local-time.ts';
import type {ScreenNamed} from '../../console/screen.ts';
import {resultOf, statusOf} from '../../console/undo/coming.ts';
import type {Column} from '../../terminal/columns.ts';
import {widestOf} from '../../terminal/span.ts';
import {type Loss, lossCells, noLoss} from '../../undo/loss.ts';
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
          <List losses={found.losses} selected={row} doubt={found.doubt} />
        )}
      </Area>
    </>
  );
}

function List({
  losses,
  selected,
  doubt,
}: {
  losses: readonly Loss[];
  selected: number;
  doubt: string | undefined;
}): ReactNode {
  const width = useColumns();
  const columns = useMemo(() => lossColumns(losses, width), [losses, width]);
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
        {doubt ?? [...hidden, 'for any other moment: pgaf undo --at TIME'].join('; ')}
      </Line>
    </Box>
  );
}

function lossColumns(losses: readonly Loss[], width: number): readonly Column<Loss>[] {
  const column = (header: string, textOf: (loss: Loss) => string): Column<Loss> => ({
    header,
    gap: 2,
    width: widestOf([header, ...losses.map(textOf)], 0, 16),
    cell: loss => ({text: textOf(loss)}),
  });
  return [
    {...column('TIME', ({at}) => dayAndTime(at)), gap: 1},
    column('DATABASE', ({database}) => database),
    column('WHAT', loss => lossCells(loss).what),
    {...column('ROWS', loss => lossCells(loss).rows), align: 'right'},
    {...column('TABLE', loss => lossCells(loss).names), width},
  ];
}
