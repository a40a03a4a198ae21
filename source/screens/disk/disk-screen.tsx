import type {ReactNode} from 'react';
import type {TableSize} from '../../cluster/readings/disk/table-sizes.ts';
import {latest, problemOf} from '../../cluster/sample.ts';
import {type DiskContents, diskUsages, sizedHost} from '../../console/disk/disk-usage.ts';
import type {ScreenByName} from '../../console/screen.ts';
import type {Column} from '../../terminal/columns.ts';
import {type Span, widestOf} from '../../terminal/span.ts';
import {duration} from '../../text/duration.ts';
import {size} from '../../text/size.ts';
import {Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {Rule} from '../../widgets/rule.tsx';
import {ScrollView} from '../../widgets/scroll-view.tsx';
import {Table} from '../../widgets/table.tsx';
import {useConsole, useLayoutCallbacks} from '../hooks.tsx';

const partMarks = {tables: '█', WAL: '▓', backups: '▒', other: '░', unmeasured: '░'} as const;
const partLabels: Readonly<Record<string, string>> = {other: 'Docker, logs, other', unmeasured: 'tables and the rest'};
const widestBar = 118;

function useDisks(): readonly DiskContents[] {
  return diskUsages(
    useConsole(({snapshot, assessment, now, earlierSizes}) => ({snapshot, assessment, now, earlierSizes})),
  );
}

/** The fullest disk, and the largest tables, for the pane. */
export function DiskTab(): ReactNode {
  const [fullest] = useDisks().toSorted((one, other) => other.usedPercent - one.usedPercent);
  return (
    <>
      {fullest === undefined ? <NoDisk /> : <DiskBar disk={fullest} />}
      <Tables most={useRows()} />
    </>
  );
}

/** Every disk, and the largest tables. */
export function DiskScreen({screen}: {screen: ScreenByName<'disk'>}): ReactNode {
  const disks = useDisks();
  const databases = useConsole(state => latest(sizedHost(state)?.tableSizes)?.value.databases) ?? [];
  const note = databases.slice(0, 3).map(({name, bytes}) => `${name} ${size(bytes)}`);
  return (
    <ScrollView place={screen} onPlace={useLayoutCallbacks().scrolled}>
      <Rule key="disks" title="DISKS" />
      {disks.length === 0 && <NoDisk key="none" />}
      {disks.map(disk => (
        <DiskBar key={`${disk.host} ${disk.filesystem.holds}`} disk={disk} />
      ))}
      <Stack key="tables" top={1}>
        <Rule title="TABLES" note={note.length === 0 ? '' : `databases: ${note.join(', ')}`} />
        <Tables most={Number.POSITIVE_INFINITY} />
      </Stack>
    </ScrollView>
  );
}

function NoDisk(): ReactNode {
  return (
    <Line left={1} tone="dim">
      no disk has been read yet
    </Line>
  );
}

function DiskBar({disk: {host, filesystem, usedPercent, secondsLeft, parts}}: {disk: DiskContents}): ReactNode {
  const width = Math.min(widestBar, useColumns() - 2);
  const {holds, usedBytes, freeBytes} = filesystem;
  const shown = parts.filter(({bytes}) => bytes > 0);
  const total = Math.max(1, usedBytes + freeBytes);
  const cells = shown.map(({name, bytes}) => partMarks[name].repeat(Math.max(1, Math.round((width * bytes) / total))));
  const used = cells.join('').slice(0, Math.max(0, width));
  const forecast = secondsLeft === undefined ? '' : `; at this rate, full in ${duration(secondsLeft)}`;
  const heading: readonly Span[] = [
    {text: holds === 'WAL' ? `${host}, WAL` : host, tone: 'bold'},
    {text: `  ${usedPercent} % used, ${size(freeBytes)} left${forecast}`, tone: usedPercent >= 85 && 'warning'},
  ];
  const legend = shown.map(({name, bytes}) => `${partMarks[name]} ${partLabels[name] ?? name} ${size(bytes)}`);
  return (
    <Stack left={1}>
      <Line spans={heading} />
      <Line
        cutsWords
        spans={[
          {text: used, tone: 'accent'},
          {text: '·'.repeat(Math.max(0, width - used.length)), tone: 'dim'},
        ]}
      />
      <Line tone="dim">{legend.join('  ')}</Line>
    </Stack>
  );
}

/** The largest tables of all databases, or of one. */
export function Tables({most, database}: {most: number; database?: string}): ReactNode {
  const width = useColumns();
  const sample = useConsole(state => sizedHost(state)?.tableSizes);
  const earlier = useConsole(state => state.earlierSizes);
  const isReplay = useConsole(({timeline}) => timeline !== undefined);
  const sizes = latest(sample);
  if (sizes === undefined || sizes.value.tables.length === 0) {
    const waiting = isReplay ? 'this recording has no sizes of tables' : 'reading the sizes of the tables';
    const problem = problemOf(sample)?.message;
    const text =
      sizes !== undefined ? 'there is no table yet' : problem ? `the tables could not be read: ${problem}` : waiting;
    return (
      <Line left={1} tone="dim">
        {text}
      </Line>
    );
  }
  const tables = sizes.value.tables.filter(({name}) => !database || name.startsWith(`${database}.`)).slice(0, most);
  if (tables.length === 0) return null;
  const seconds = (sizes.at - (earlier?.at ?? sizes.at)) / 1000;
  const before = new Map(seconds > 0 ? earlier?.tables : []);
  const growthOf = ({name, bytes}: TableSize): Span => {
    // A table that was not among the largest was no larger than any of them.
    const change = bytes - (before.get(name) ?? Math.min(...before.values()));
    if (!before.has(name) && change <= 0) return {text: '?', tone: 'dim'};
    if (change === 0) return {text: '0', tone: 'dim'};
    const sign = before.has(name) ? (change > 0 ? '+' : '-') : '>';
    return {text: `${sign}${size(Math.abs(change))}`, tone: change > bytes / 10 && 'bold'};
  };
  const nameWidth = widestOf(
    tables.map(({name}) => name),
    24,
    Math.max(10, width - 42),
  );
  const columns: readonly Column<TableSize>[] = [
    {header: 'TABLE', width: nameWidth, gap: 0, cell: ({name}) => ({text: name})},
    {header: 'SIZE', width: 8, gap: 1, align: 'right', cell: ({bytes}) => ({text: size(bytes)})},
    {header: seconds > 0 ? `IN ${duration(seconds)}` : 'GROWTH', width: 11, gap: 1, align: 'right', cell: growthOf},
    {header: 'LAST VACUUM', width: 16, gap: 3, cell: vacuumOf},
  ];
  return <Table columns={columns} rows={tables} keyOf={({name}) => name} />;
}

function vacuumOf({vacuumPercent, vacuumedSeconds}: TableSize): Span {
  if (vacuumPercent !== undefined) return {text: `running: ${vacuumPercent} %`, tone: 'accent'};
  return vacuumedSeconds === undefined
    ? {text: 'none recorded', tone: 'dim'}
    : {text: `${duration(vacuumedSeconds)} ago`};
}
