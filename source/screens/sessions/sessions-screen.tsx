import {Box} from 'ink';
import {type ReactNode, useMemo} from 'react';
import type {SessionScope, SessionSource} from '../../cluster/sessions/servers.ts';
import {connectionsOf, type ListedRow, orders, type SessionView} from '../../cluster/sessions/session-rows.ts';
import {
  listedRows,
  type SessionsScreenState as Shown,
  selectedRow,
  shownServers,
} from '../../console/sessions/listed-sessions.ts';
import {monitorByKey} from '../../console/state/selection.ts';
import type {Column} from '../../terminal/columns.ts';
import type {Span} from '../../terminal/span.ts';
import {Area, Spare, Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Label, Line} from '../../widgets/label.tsx';
import {rowsAround, Table} from '../../widgets/table.tsx';
import {formatFilterCount} from '../filter-count-text.ts';
import {useConsole, useLayoutCallbacks} from '../hooks.tsx';
import {LoadPicture} from '../load/load.tsx';
import {connectionColumns, sessionColumns, statementColumns} from './session-columns.ts';

const viewNames: Readonly<Record<SessionView, string>> = {now: 'Now', connections: 'Connections', load: 'Load'};
const mostRemarks = 3;

/** The sessions screen: blocking sessions, the use of connections, and the load, on all nodes or on one. */
export function SessionsScreen({screen}: {screen: Shown}): ReactNode {
  const height = useRows();
  const {view, scope, paused, order, filter} = screen;
  const cluster = useConsole(({snapshot, assessment}) => ({snapshot, assessment}));
  const servers = useMemo(() => shownServers(cluster, {view, scope, paused}), [cluster, view, scope, paused]);
  const rows = useMemo(() => listedRows(servers, {view, order, filter}), [servers, view, order, filter]);
  const remarks = servers.flatMap(server => remarkOn(server, view)).slice(0, mostRemarks);
  const charted = view === 'load' ? servers[0]?.name : undefined;
  const chartRows = charted === undefined ? 0 : Math.floor(height / 2);
  return (
    <>
      <Stack left={1} right={1}>
        <Title screen={screen} />
        <Line tone="dim" spans={countSpans(servers)} />
        {remarks.map(({text, tone}) => (
          <Line key={text} tone={tone}>
            {text}
          </Line>
        ))}
      </Stack>
      {charted !== undefined && (
        <Area rows={chartRows}>
          <LoadPicture name={charted} />
        </Area>
      )}
      <Area rows={height - 2 - remarks.length - chartRows}>
        {rows.length > 0 ? (
          <Rows rows={rows} screen={screen} />
        ) : (
          <Line left={1} tone="dim">
            {formatEmpty(servers, screen)}
          </Line>
        )}
        {rows.length === 0 && <Spare />}
      </Area>
    </>
  );
}

/** The sessions of one node that work or wait now, for the pane. Of the monitor, it shows the connections. */
export function ServerSessions({server}: {server: string}): ReactNode {
  const [width, height] = [useColumns(), useRows()];
  const cluster = useConsole(({snapshot, assessment}) => ({snapshot, assessment}));
  const monitor = monitorByKey(server, cluster.assessment);
  const scope = {node: monitor?.container ?? server};
  const list = (view: SessionView) => listedRows(shownServers(cluster, {view, scope}), {view, order: 0});
  const [servers, working] = [shownServers(cluster, {view: 'connections', scope}), list('now')];
  const now = working.filter(row => row.view === 'now');
  const connections = list('connections').filter(row => row.view === 'connections');
  const [remark] = servers.flatMap(each => remarkOn(each, 'now'));
  const space = height - (remark === undefined ? 0 : 1);
  return (
    <>
      {remark !== undefined && (
        <Line left={1} tone={remark.tone}>
          {remark.text}
        </Line>
      )}
      {now.length > 0 ? (
        <FirstRows rows={now} columns={sessionColumns(now, width)} space={space} />
      ) : connections.length > 0 ? (
        <FirstRows rows={connections} columns={connectionColumns(connections, width)} space={space} />
      ) : (
        <Line left={1} tone="dim">
          {formatEmpty(servers, {name: 'sessions', view: 'connections', scope, order: 0})}
        </Line>
      )}
    </>
  );
}

function FirstRows<Row extends ListedRow>({
  rows,
  columns,
  space,
}: Omit<ListProps<Row>, 'screen'> & {space: number}): ReactNode {
  const {shown, hidden} = rowsAround(rows, 0, Math.max(1, rows.length < space ? rows.length : space - 2));
  return (
    <>
      <Table columns={columns} rows={shown} keyOf={({key}) => key} />
      {hidden.length > 0 && <Line left={3} tone="dim">{`${hidden.join(', ')}; a shows all`}</Line>}
    </>
  );
}

function Title({screen: {view, scope, order, paused}}: {screen: Shown}): ReactNode {
  const status: readonly Span[] = [
    {text: paused === undefined ? '' : 'PAUSED  ', tone: 'bold'},
    {text: `${formatScope(scope)}, by ${orders[view][order]}`, tone: 'dim'},
  ];
  return (
    <Line aside={status}>
      <Label tone="bold">Sessions</Label>
      {Object.entries(viewNames).map(([name, words]) => (
        <Label key={name} tone={name === view ? 'bold' : 'dim'}>
          {name === view ? `  [${words}]` : `  ${words}`}
        </Label>
      ))}
    </Line>
  );
}

function formatScope(scope: SessionScope): string {
  return scope === 'all' ? 'all nodes' : scope === 'primary' ? 'the primary' : scope.node;
}

/** Shows each server's connections against max_connections. */
function countSpans(servers: readonly SessionSource[]): readonly Span[] {
  return servers.map(({name, reading}) => {
    const used = reading === undefined ? undefined : connectionsOf(reading).length;
    const isFull =
      reading?.source === 'processes' || (used ?? 0) >= 0.9 * (reading?.maxConnections ?? Number.POSITIVE_INFINITY);
    return {text: `${name} ${used ?? '?'}/${reading?.maxConnections ?? '?'}   `, tone: isFull && 'warning'};
  });
}

/** Why a server has no rows, or fewer facts than usual. */
function remarkOn({name, reading, problem, load}: SessionSource, view: SessionView): readonly Span[] {
  if (problem !== undefined) return [{text: `${name}: ${problem.message}`, tone: 'warning'}];
  if (reading?.source === 'processes')
    return [{text: `${name} has no free connection: this is its list of processes`, tone: 'warning'}];
  return view === 'load' && load?.hasCounters === false
    ? [
        {
          text: `${name}: only samples are known. For counters, type on the primary: create extension pg_stat_statements`,
        },
      ]
    : [];
}

function formatEmpty(servers: readonly SessionSource[], {view, filter, scope}: Shown): string {
  if (servers.length === 0)
    return scope === 'primary' ? 'there is no primary now; n shows the other nodes' : 'no node is known';
  if (servers.some(({reading, problem}) => reading === undefined && problem === undefined)) return 'reading';
  if (servers.every(({reading}) => reading === undefined)) return '';
  if (filter !== undefined && filter.text !== '') return `no rows ${formatFilterCount(filter)}`;
  if (view === 'load') return 'no client has run a statement in the last seconds';
  return view === 'now' ? 'no session runs a statement or has a transaction open; tab shows the idle ones' : '';
}

/** The table for the current view. Column widths are measured on all rows, so that they do not change while the table scrolls. */
function Rows({rows, screen}: {rows: readonly ListedRow[]; screen: Shown}): ReactNode {
  const width = useColumns();
  const tables = useMemo(() => {
    const now = rows.filter(row => row.view === 'now');
    const connections = rows.filter(row => row.view === 'connections');
    const statements = rows.filter(row => row.view === 'load');
    return {
      now: {rows: now, columns: sessionColumns(now, width)},
      connections: {rows: connections, columns: connectionColumns(connections, width)},
      load: {rows: statements, columns: statementColumns(statements, width)},
    };
  }, [rows, width]);
  if (screen.view === 'now') return <List {...tables.now} screen={screen} />;
  return screen.view === 'connections' ? (
    <List {...tables.connections} screen={screen} />
  ) : (
    <List {...tables.load} screen={screen} />
  );
}

type ListProps<Row> = {rows: readonly Row[]; columns: readonly Column<Row>[]; screen: Shown};

function List<Row extends ListedRow>({rows, columns, screen}: ListProps<Row>): ReactNode {
  const selected = selectedRow(rows, screen)?.key;
  const at = selected === undefined ? (screen.selected?.index ?? 0) : rows.findIndex(({key}) => key === selected);
  const {shown, hidden} = rowsAround(rows, at, Math.max(1, useRows() - 2));
  const {filter} = screen;
  const notes = [
    ...(selected === undefined ? ['what was selected has ended'] : []),
    ...hidden,
    ...(filter === undefined || filter.text === '' ? [] : [`these ${formatFilterCount(filter)}`]),
  ];
  return (
    <Box flexDirection="column" flexGrow={1}>
      <Table
        ref={useLayoutCallbacks().setRowLookup}
        columns={columns}
        rows={shown}
        keyOf={({key}) => key}
        selected={selected}
      />
      <Spare />
      <Line left={3} tone="dim">
        {notes.join(', ')}
      </Line>
    </Box>
  );
}
