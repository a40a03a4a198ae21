import type {ReactNode} from 'react';
import {type SafetyInput, type SafetyRow, safetyRows} from '../../console/safety/safety-rows.ts';
import type {ScreenByName} from '../../console/screen.ts';
import type {Column} from '../../terminal/columns.ts';
import type {Span} from '../../terminal/span.ts';
import {Area, Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {Paragraph} from '../../widgets/paragraph.tsx';
import {Rule} from '../../widgets/rule.tsx';
import {rowsAround, Table} from '../../widgets/table.tsx';
import {TextTable} from '../../widgets/text-table.tsx';
import {useConsole, useLayoutCallbacks, useTimeFormatter} from '../hooks.tsx';
import {safetyDetails} from './safety-details.ts';

const marks: Readonly<Record<SafetyRow['level'], Span>> = {
  good: {text: '✔', tone: 'ok'},
  gap: {text: '!', tone: ['bold', 'warning']},
  unknown: {text: '·', tone: 'dim'},
};
const conditionWidth = 17;

function columnsFor(width: number): readonly Column<SafetyRow>[] {
  return [
    {header: '', width: 1, gap: 0, cell: ({level}) => marks[level]},
    {header: 'IF', width: conditionWidth, gap: 1, cell: ({condition}) => ({text: condition})},
    {
      header: 'THEN',
      width: Math.max(0, width - conditionWidth - 6),
      gap: 2,
      isProse: true,
      cell: ({level, text}) => ({text, tone: level === 'gap' ? 'warning' : level === 'unknown' && 'dim'}),
    },
  ];
}

function useSafetyInput(): SafetyInput {
  return useConsole(({snapshot, assessment, now, earlierSizes, drift, timeline}) => ({
    timeline,
    snapshot,
    assessment,
    now,
    earlierSizes,
    drift,
  }));
}

/** Safety in the pane. A low pane shows the gaps first. */
export function SafetyTab(): ReactNode {
  const all = safetyRows(useSafetyInput());
  const isGap = ({level}: SafetyRow) => Number(level === 'gap');
  const rows = useRows() > all.length ? all : all.toSorted((one, other) => isGap(other) - isGap(one));
  return <Table columns={columnsFor(useColumns())} rows={rows} keyOf={({id}) => id} />;
}

/** Safety in the whole window: its rows, and the facts and findings of the selected one. */
export function SafetyScreen({screen}: {screen: ScreenByName<'safety'>}): ReactNode {
  const [input, height] = [useSafetyInput(), useRows()];
  const past = useConsole(state => state.past);
  const {timeOfDay} = useTimeFormatter();
  const columns = columnsFor(useColumns());
  const {setRowLookup} = useLayoutCallbacks();
  const rows = safetyRows(input);
  const row = rows[screen.row];
  if (row === undefined) return null;
  const {title, header, rows: facts, empty, warnings = []} = safetyDetails(row.id, {...input, past, timeOfDay});
  const {shown} = rowsAround(rows, screen.row, Math.min(rows.length, height - 2));
  return (
    <>
      <Rule title="SAFETY" />
      <Table ref={setRowLookup} columns={columns} rows={shown} keyOf={({id}) => id} selected={row.id} />
      <Area rows={height > 22 ? 1 : 0} />
      <Rule title={title} />
      <Stack left={1} right={1}>
        {warnings.map(line => (
          <Paragraph key={line} tone="warning">{`✖ ${line}`}</Paragraph>
        ))}
        {row.findings.slice(0, 2).map(({title: problem, remedy}, index) => (
          <Stack key={index}>
            <Paragraph tone="warning">{`! ${problem}`}</Paragraph>
            <Paragraph left={2} limit={3}>{`do: ${remedy}`}</Paragraph>
          </Stack>
        ))}
        {facts.length === 0 ? (
          <Line tone="dim">{empty}</Line>
        ) : (
          <TextTable header={header} rows={facts.slice(0, height)} />
        )}
      </Stack>
    </>
  );
}
