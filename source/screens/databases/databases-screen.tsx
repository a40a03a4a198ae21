import type {ReactNode} from 'react';
import type {AccessRule} from '../../cluster/setup/access-rules.ts';
import {type DatabaseRow, databaseRows, selectedDatabase} from '../../console/databases/database-rows.ts';
import type {ScreenByName} from '../../console/screen.ts';
import type {Column} from '../../terminal/columns.ts';
import {type Span, widestOf} from '../../terminal/span.ts';
import {size} from '../../text/size.ts';
import {Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Paragraph} from '../../widgets/paragraph.tsx';
import {Rule} from '../../widgets/rule.tsx';
import {rowsAround, Table} from '../../widgets/table.tsx';
import {TextTable} from '../../widgets/text-table.tsx';
import {Tables} from '../disk/disk-screen.tsx';
import {useConsole, useLayoutCallbacks} from '../hooks.tsx';

/** The databases, and the clients, rules and largest tables of the selected one. */
export function DatabasesScreen({screen}: {screen: ScreenByName<'databases'>}): ReactNode {
  const input = useConsole(({snapshot, assessment, configuredDatabases}) => ({
    snapshot,
    assessment,
    configuredDatabases,
  }));
  const [width, height] = [useColumns(), useRows()];
  const {setRowLookup} = useLayoutCallbacks();
  const isUnread = input.configuredDatabases === undefined;
  const rows = databaseRows(input).map(each => ({...each, isConfigured: each.isConfigured || isUnread}));
  const row = selectedDatabase(input, screen);
  const index = rows.findIndex(({name}) => name === row?.name);
  const {shown, hidden} = rowsAround(rows, index, Math.max(1, Math.floor(height / 2) - 2));
  const legend = rows.every(({isConfigured}) => isConfigured) ? [] : ['* not in pgaf.yaml'];
  return (
    <>
      <Rule title="DATABASES" note={[...hidden, ...legend].join(', ')} />
      <Table
        ref={setRowLookup}
        columns={columnsFor(rows, width)}
        rows={shown}
        keyOf={({name}) => name}
        selected={row?.name}
      />
      {row === undefined ? (
        <Paragraph left={1} tone="dim">
          pgaf knows no database yet. A adds one.
        </Paragraph>
      ) : (
        <Details row={row} most={height} />
      )}
    </>
  );
}

const texts = {
  DATABASE: ({name, isConfigured}: DatabaseRow) => (isConfigured ? name : `${name} *`),
  LOGINS: ({owner = '?', logins, reader}: DatabaseRow) =>
    [owner, ...logins, ...(reader ? [`${reader} (reads)`] : [])].join(', '),
  FROM: ({from}: DatabaseRow) => from.join(', ') || '–',
  EXTENSIONS: ({extensions}: DatabaseRow) => (extensions === undefined ? '?' : extensions.join(', ') || '–'),
};

function columnsFor(rows: readonly DatabaseRow[], width: number): readonly Column<DatabaseRow>[] {
  const column = (header: keyof typeof texts, part: number, gap = 2): Column<DatabaseRow> => ({
    header,
    width: widestOf(rows.map(texts[header]), header.length, Math.floor(width * part)),
    gap,
    cell: row => ({text: texts[header](row)}),
  });
  const sizeOf = ({bytes}: DatabaseRow): Span =>
    typeof bytes === 'number' ? {text: size(bytes)} : {text: bytes ?? '?', tone: bytes === 'missing' && 'warning'};
  return [
    column('DATABASE', 0.2, 0),
    {header: 'SIZE', width: 7, gap: 1, align: 'right', cell: sizeOf},
    ...[column('LOGINS', width < 100 ? 0.29 : 0.4), column('FROM', 0.2), column('EXTENSIONS', 1)],
  ];
}

function Details({row, most}: {row: DatabaseRow; most: number}): ReactNode {
  const cellsOf = ({users, type, method}: AccessRule) => [
    users.join(', '),
    type === 'hostssl' ? `${method}, with TLS` : method,
  ];
  const rules = [...Map.groupBy(row.rules, rule => cellsOf(rule).join()).values()].map(same =>
    [...same.slice(0, 1).flatMap(cellsOf), same.map(({address}) => address).join(', ')].map(text => ({text})),
  );
  return (
    <Stack top={1}>
      <Rule title={row.name} />
      <Stack left={1} right={1}>
        {row.bytes === 'missing' && <Paragraph tone="warning">! The cluster lacks it. :apply creates it.</Paragraph>}
        <Paragraph limit={2}>{`Sessions: ${(row.clients ?? ['not read']).join(', ') || 'none'}`}</Paragraph>
        {rules.length > 0 && <TextTable header={['ROLE', 'PG_HBA.CONF', 'FROM']} rows={rules.slice(0, most)} />}
      </Stack>
      <Stack top={1}>
        <Tables most={most} database={row.name} />
      </Stack>
    </Stack>
  );
}
