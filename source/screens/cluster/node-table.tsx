import {memo, type ReactNode, useMemo} from 'react';
import type {NodeAssessment} from '../../cluster/assessment.ts';
import {fittingNodes, shownNodes} from '../../console/filters/node-filter.ts';
import {monitorKey, selectedKey, shownMonitor} from '../../console/state/selection.ts';
import type {ConsoleState} from '../../console/store.ts';
import {paragraph} from '../../terminal/paragraph.ts';
import {counted} from '../../text/words.ts';
import {Area, useColumns} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {rowsAround, Table} from '../../widgets/table.tsx';
import {formatFilterCount} from '../filter-count-text.ts';
import {useConsole, useLayoutCallbacks} from '../hooks.tsx';
import {fittingColumns, type ServerRow, serverRows} from './node-columns.ts';

type TableView = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now' | 'changes' | 'nodeFilter'>;
type FilterView = Pick<ConsoleState, 'assessment' | 'nodeFilter' | 'selectedNode'>;

/** The table of nodes, in `height` rows. It scrolls with the selection. If there is space, a line says why a node is unreachable. */
export const NodeTable = memo(({height}: {height: number}): ReactNode => {
  const width = useColumns();
  const view = useConsole(({snapshot, assessment, now, changes, nodeFilter}) => ({
    snapshot,
    assessment,
    now,
    changes,
    nodeFilter,
  }));
  const {nodes} = view.assessment;
  const selected = useConsole(selectedKey);
  const isFocused = useConsole(state => state.chosenFinding === undefined);
  const {setRowLookup} = useLayoutCallbacks();
  const listed = useConsole(shownNodes);
  const hasProblemRows = useConsole(nodeTableHeight) <= height;
  const monitor = useConsole(shownMonitor);
  const unexplained = useConsole(unexplainedNodes);
  const rows = useMemo(() => serverRows(view, listed, monitor), [view, listed, monitor]);
  // Measure the columns on all nodes, so that a filter does not move them.
  const columns = useMemo(() => fittingColumns(nodes, width), [nodes, width]);
  if (nodes.length === 0)
    return (
      <Area rows={height}>
        <Line left={1} tone="dim">
          no node is known yet
        </Line>
      </Area>
    );
  const filter = filterWords(view);
  const isScrolled = 1 + rows.length + filter.length > height;
  const at = rows.findIndex(row => keyOf(row) === selected);
  const {shown, hidden} = rowsAround(rows, at, isScrolled ? Math.max(1, height - 2) : rows.length);
  const note = isScrolled
    ? `… ${[...hidden, ...(view.nodeFilter === undefined ? ['/ filters'] : filter)].join(', ')}`
    : filter[0];
  return (
    <Area rows={height}>
      <Table
        ref={setRowLookup}
        columns={columns}
        rows={shown}
        keyOf={keyOf}
        selected={selected}
        isFocused={isFocused}
      />
      {hasProblemRows && unexplained.map(node => <Unreachable key={node.name} node={node} />)}
      {note !== undefined && (
        <Line left={3} tone="dim">
          {note}
        </Line>
      )}
    </Area>
  );
});

/** The height that the node table needs to show every node and every connection problem. */
export function nodeTableHeight(view: FilterView): number {
  const rows = shownNodes(view).length + (shownMonitor(view) === undefined ? 0 : 1);
  return 1 + Math.max(1, rows) + unexplainedNodes(view).length + filterWords(view).length;
}

function keyOf(row: ServerRow): string {
  return 'monitor' in row ? monitorKey(row.monitor) : row.node.name;
}

/** The nodes that pgaf cannot read, and that no finding speaks of. A change of the primary explains enough. */
function unexplainedNodes(view: FilterView): readonly NodeAssessment[] {
  const {findings, verdict} = view.assessment;
  if (verdict.level === 'changing') return [];
  const named = new Set(findings.flatMap(({node, severity}) => (severity === 'info' ? [] : [node])));
  return shownNodes(view).filter(
    ({name, error, condition}) => error !== null && condition.level !== 'unknown' && !named.has(name),
  );
}

/** The line that says how many nodes match the filter, and how to show all again. */
function filterWords({
  assessment: {nodes},
  nodeFilter,
}: Pick<TableView, 'assessment' | 'nodeFilter'>): readonly string[] {
  if (nodeFilter === undefined || nodeFilter.text === '') return [];
  return [
    `${fittingNodes(nodes, nodeFilter.text).length} of ${counted(nodes.length, 'node')} ${formatFilterCount(nodeFilter)}`,
  ];
}

const problemIndent = 3;

/** Shows why a node is unreachable. The line is below the table, so that no row moves when it appears. */
function Unreachable({node: {name, error}}: {node: NodeAssessment}): ReactNode {
  const columns = useColumns();
  if (error === null) return null;
  const [line = ''] = paragraph(`${name}: ${error.message}`, columns - problemIndent, 1);
  // If the reason is cut off, drop its last part completely: a few words would not help. The finding has the full text.
  const end = line.endsWith('…') ? line.lastIndexOf(': ') : -1;
  return (
    <Line left={problemIndent} tone="warning">
      {end > name.length ? `${line.slice(0, end)} …` : line}
    </Line>
  );
}
