import type {ReactNode} from 'react';
import {
  nodesRead,
  type ParameterCell,
  type ParameterRow,
  parameterRows,
  shownParameters,
} from '../../console/parameters/parameter-rows.ts';
import type {ScreenByName} from '../../console/screen.ts';
import type {Column} from '../../terminal/columns.ts';
import {type Span, widestOf} from '../../terminal/span.ts';
import {Area, Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Paragraph} from '../../widgets/paragraph.tsx';
import {Rule} from '../../widgets/rule.tsx';
import {rowsAround, Table} from '../../widgets/table.tsx';
import {useConsole, useLayoutCallbacks} from '../hooks.tsx';

const detailRows = 5;

/** The parameters with their value on each node, and what the selected one does. */
export function ParametersScreen({screen}: {screen: ScreenByName<'parameters'>}): ReactNode {
  const drift = useConsole(state => state.drift);
  const nodes = useConsole(({assessment}) => assessment.nodes.map(({name}) => name));
  const [width, space] = [useColumns(), Math.max(1, useRows() - detailRows - 2)];
  const {setRowLookup} = useLayoutCallbacks();
  const all = parameterRows(nodesRead({drift}));
  const {rows, row} = shownParameters({drift}, screen);
  const {shown} = rowsAround(rows, row === undefined ? 0 : rows.indexOf(row), space);
  const [differing, pending] = [all.filter(({differs}) => differs), all.filter(({isPending}) => isPending)];
  const counts = screen.filter?.text
    ? `${rows.length} of ${all.length} match ${screen.filter.text}`
    : `differing: ${differing.length}, waiting for a restart: ${pending.length}`;
  const unread = drift === undefined ? 'reading the parameters' : drift.ok ? 'no node answers' : drift.problem.message;
  return (
    <>
      <Rule title="PARAMETERS" note={all.length === 0 ? '' : counts} />
      <Area rows={space + 1}>
        <Table
          ref={setRowLookup}
          columns={columnsFor(nodes, width)}
          rows={shown}
          keyOf={({name}) => name}
          selected={row?.name}
        />
      </Area>
      <Rule title={row?.name ?? ''} note={row?.needsRestart ? 'a change needs a restart' : ''} />
      <Stack left={1} right={1}>
        {(row ? detailsOf(row) : [{text: all.length === 0 ? unread : 'nothing matches'}]).map(({text, tone}) => (
          <Paragraph key={text} tone={tone}>
            {text}
          </Paragraph>
        ))}
      </Stack>
    </>
  );
}

function columnsFor(nodes: readonly string[], width: number): readonly Column<ParameterRow>[] {
  const nameWidth = Math.min(36, Math.floor(width * 0.29));
  const valueWidth = widestOf(nodes, Math.max(9, Math.min(24, Math.floor((width * 0.42) / nodes.length) - 1)), 24);
  const restart = ({needsRestart, isPending}: ParameterRow): Span =>
    isPending ? {text: 'pending', tone: 'warning'} : {text: needsRestart ? 'yes' : '', tone: 'dim'};
  return [
    {header: 'PARAMETER', width: nameWidth, gap: 0, cell: ({name}) => ({text: name})},
    ...nodes.map(
      (node): Column<ParameterRow> => ({
        header: node,
        width: valueWidth,
        gap: 1,
        cell: ({cells}) => valueSpan(cells.find(each => each.node === node)),
      }),
    ),
    {header: 'RESTART', width: 7, gap: 1, cell: restart},
    {header: 'SET BY', width, gap: 1, cell: ({source}) => ({text: source, tone: source === 'default' && 'dim'})},
  ];
}

function valueSpan(cell: ParameterCell | undefined): Span {
  if (cell === undefined) return {text: '?', tone: 'dim'};
  const {value, written, file, harm, isOdd, isPending} = cell;
  if (harm !== undefined) return {text: `✖ ${value}`, tone: 'danger'};
  if (isPending) return {text: `${value} → ${file === undefined ? 'default' : written}`, tone: 'warning'};
  return isOdd ? {text: `! ${value}`, tone: 'warning'} : {text: value};
}

function detailsOf({cells, description, choices, range, wanted, source}: ParameterRow): readonly Span[] {
  const values = Map.groupBy(cells, cell => valueSpan({...cell, isOdd: false, harm: undefined}).text || "''");
  const places = [...values].map(([text, all]) =>
    values.size === 1 ? text : `${text} on ${all.map(({node}) => node).join(', ')}`,
  );
  const harm = cells.find(each => each.harm !== undefined);
  const takes = range ?? choices.join(', ');
  return [
    ...(harm ? [{text: `✖ With ${harm.value}, ${harm.harm}. X resets it.`, tone: 'danger'} as const] : []),
    {text: `${places.join('; ')}. Set by: ${source}${wanted === undefined ? '' : `, to ${wanted}`}.`},
    {text: `${description}${takes && ` Values: ${takes}.`}`.trim(), tone: 'dim'},
  ];
}
