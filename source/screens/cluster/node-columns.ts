import type {
  Assessment,
  HealthStatus,
  MachineAssessment,
  MonitorAssessment,
  NodeAssessment,
} from '../../cluster/assessment.ts';
import {formatLsn} from '../../cluster/lsn.ts';
import {defaultMonitorSettings} from '../../cluster/servers/monitor-reading.ts';
import type {HostSnapshot, Snapshot} from '../../cluster/snapshot.ts';
import {type Column, tableWidth} from '../../terminal/columns.ts';
import {type Span, widestOf} from '../../terminal/span.ts';
import type {Tones} from '../../terminal/style.ts';
import {truncateStart} from '../../terminal/width.ts';
import {hostClock} from '../host-clock.ts';
import {fittingRoles, isMoving, narrowestStates, widestStates} from '../node-states.ts';
import {shortName} from '../short-name.ts';
import {ageCell, bytesCell, secondsCell} from '../unit-cells.ts';

/** One row of the node table: the node, and the context that its cells need. */
type NodeRow = {
  node: NodeAssessment;
  host: HostSnapshot | undefined;
  machine: MachineAssessment | undefined;
  /** The timeline of the primary, when one is known. */
  primaryTimeline: number | null;
  primaryLsn: NodeAssessment['lsn'];
  isPrimary: boolean;
  /** True when the row above belongs to another group. */
  startsGroup: boolean;
  /** The recently changed fields, with keys such as `pg_node1.reportedState`. */
  changes: ReadonlyMap<string, number>;
  now: number;
};

/** A row of the table: a node, or the monitor. */
export type ServerRow = NodeRow | MonitorRow;

type MonitorRow = {monitor: MonitorAssessment; machine: MachineAssessment | undefined};

export function serverRows(
  {snapshot, assessment, now, changes}: {snapshot: Snapshot; assessment: Assessment} & Pick<NodeRow, 'now' | 'changes'>,
  nodes: readonly NodeAssessment[],
  monitor: MonitorAssessment | undefined,
): readonly ServerRow[] {
  const hosts = new Map(snapshot.hosts.toReversed().map(host => [host.name, host]));
  const named = new Map<string | null, NodeAssessment>(assessment.nodes.map(node => [node.name, node]));
  const machines = new Map(assessment.machines?.map(machine => [machine.host, machine]));
  const rows = nodes.map(
    (node, index, all): NodeRow => ({
      node,
      now,
      changes,
      machine: machines.get(node.host ?? ''),
      host: hosts.get(node.host ?? ''),
      primaryTimeline: named.get(node.primary)?.timeline ?? null,
      primaryLsn: named.get(node.primary)?.lsn ?? null,
      isPrimary: node.name === node.primary || node.writable === true,
      startsGroup: all[index - 1]?.group !== node.group,
    }),
  );
  return monitor === undefined ? rows : [...rows, {monitor, machine: machines.get(monitor.host)}];
}

type NodeColumn = {
  header: string;
  align: 'left' | 'right';
  /** The number of spaces before the column. */
  gap: number;
  /** The column's priority: a lower rank stays in narrower windows, and 0 is always shown. */
  rank: number;
  /** The width of the column for these nodes; 0 hides the column. */
  width(nodes: readonly NodeAssessment[]): number;
  /** The fields of the node that the cell shows. The cell is underlined for a few seconds after one of them changes. */
  fields?: readonly (keyof NodeAssessment)[];
  /** The content of the cell. `width` is the space that the cell has. */
  value(row: NodeRow, width: number): Span;
  /** The content of the cell in the monitor's row. The default is an empty cell. */
  ofMonitor?(row: MonitorRow, width: number): Span;
};

/** A report older than this many seconds suggests that the node's pg_autoctl is down, because a healthy one reports once a second. */
const freshReportSeconds = 5;
const widestName = 24;
const narrowestHost = 6;
/** An ellipsis, and the last digits of an LSN. */
const narrowestLsn = 7;
/** pg_auto_failover promotes no standby that is further behind than this (the default of its own threshold). */
const promotableLagBytes = defaultMonitorSettings.promoteWalLogThreshold;

/** The columns of the node table, from left to right. A new column only needs an entry here. */
export const nodeColumns = {
  node: {
    header: 'NODE',
    align: 'left',
    gap: 0,
    rank: 0,
    width: nodes =>
      widestOf(
        nodes.map(({name}) => name),
        8,
        widestName,
      ),
    value: ({node, isPrimary}) => ({text: shortName(node.name, widestName), tone: isPrimary && 'bold'}),
    ofMonitor: () => ({text: 'monitor'}),
  },
  group: {
    header: 'GRP',
    align: 'right',
    gap: 1,
    rank: 0,
    // A node that the monitor does not know is in no group.
    width: nodes => (new Set(nodes.flatMap(({group}) => group ?? [])).size > 1 ? 3 : 0),
    value: ({node, startsGroup}) => ({
      text: node.group === null ? '?' : String(node.group),
      tone: startsGroup ? [] : 'dim',
    }),
  },
  role: {
    header: 'ROLE',
    align: 'left',
    gap: 2,
    rank: 0,
    width: () => narrowestStates,
    fields: ['reportedState', 'assignedState'],
    value: ({node, isPrimary}, width) => ({
      text: fittingRoles(node, width),
      tone: [isPrimary && 'bold', isMoving(node) ? 'warning' : isPrimary && 'accent', oldTones(node)],
    }),
  },
  health: {
    header: 'HEALTH',
    align: 'left',
    gap: 1,
    rank: 0,
    width: () => 13,
    value: ({node}) => conditionSpan(node.condition),
    ofMonitor: ({monitor}) => conditionSpan(monitor.condition),
  },
  timeline: {
    header: 'TLI ',
    align: 'right',
    gap: 1,
    rank: 8,
    width: () => 4,
    fields: ['timeline'],
    value: ({node, primaryTimeline}) => {
      if (node.timeline === null) return {text: '? '};
      const differs = primaryTimeline !== null && node.timeline !== primaryTimeline;
      return differs ? {text: `${node.timeline}!`, tone: 'danger'} : {text: `${node.timeline} `, tone: oldTones(node)};
    },
  },
  lsn: {
    header: 'LSN',
    align: 'right',
    gap: 1,
    rank: 2,
    // Reserve eight digits for the second half of an LSN, because its length varies from one to eight.
    width: nodes => widestOf(nodes.map(widestLsn), 10, 17),
    // The nodes are read at different moments, and a standby without lag is where its primary is.
    value: ({node, primaryLsn}, width) => ({
      text: truncateStart(
        lsnText(node.lagBytes === 0 && node.lagSource === 'node' ? {...node, lsn: primaryLsn ?? node.lsn} : node),
        width,
      ),
      tone: oldTones(node),
    }),
  },
  lagBytes: {
    header: 'LAG ',
    align: 'right',
    gap: 1,
    rank: 1,
    width: () => 7,
    value: ({node, isPrimary}) => {
      if (isPrimary) return {text: '–   ', tone: 'dim'};
      const text = `${node.lagSource === 'monitor' ? '~' : ''}${bytesCell(node.lagBytes)}`;
      return {text, tone: (node.lagBytes ?? 0) >= promotableLagBytes ? 'warning' : []};
    },
  },
  lagSeconds: {
    header: 'TIME ',
    align: 'right',
    gap: 1,
    rank: 10,
    width: () => 6,
    value: ({node, isPrimary}) =>
      isPrimary ? {text: '–   ', tone: 'dim'} : {text: `${secondsCell(node.lagSeconds)} `},
  },
  seen: {
    header: 'SEEN ',
    align: 'right',
    gap: 1,
    rank: 11,
    width: () => 5,
    value: ({node}) => {
      const age = node.reportAgeSeconds;
      // Show a constant text for a fresh report. The exact age is not useful, and would flicker.
      if (age !== null && age <= freshReportSeconds) return {text: `<${freshReportSeconds} s `};
      return age === null ? {text: `${ageCell(age)} `} : {text: `${ageCell(age)}!`, tone: 'warning'};
    },
  },
  sync: {
    header: 'SYNC',
    align: 'left',
    gap: 1,
    rank: 9,
    width: nodes =>
      widestOf(
        nodes.map(({syncState}) => syncState ?? ''),
        6,
        9,
      ),
    fields: ['syncState'],
    value: ({node, isPrimary}) => (isPrimary ? {text: '–', tone: 'dim'} : {text: node.syncState ?? '?'}),
  },
  priority: {
    header: 'PRIO',
    align: 'right',
    gap: 2,
    rank: 12,
    width: () => 4,
    fields: ['candidatePriority'],
    value: ({node}) => ({text: node.candidatePriority === null ? '?' : String(node.candidatePriority)}),
  },
  quorum: {
    header: 'QUORUM',
    align: 'left',
    gap: 2,
    rank: 15,
    width: () => 6,
    fields: ['replicationQuorum'],
    value: ({node}) => ({text: node.replicationQuorum === null ? '?' : node.replicationQuorum ? 'yes' : 'no'}),
  },
  clients: {
    header: 'CLIENTS',
    align: 'right',
    gap: 0,
    rank: 5,
    width: () => 9,
    value: ({node: {clients}}) =>
      clients === null
        ? {text: '?', tone: 'dim'}
        : {text: `${clients.used}/${clients.allowed}`, tone: nearLimit((100 * clients.used) / clients.allowed)},
  },
  cpu: machineColumn('CPU', 'cpuPercent', 6),
  memory: machineColumn('MEM', 'memoryPercent', 6),
  disk: machineColumn('DISK', 'diskPercent', 4),
  host: {
    header: 'HOST',
    align: 'left',
    gap: 2,
    rank: 3,
    width: nodes => widestOf(nodes.map(hostText), narrowestHost, 24),
    value: ({node}, width) => ({text: shortName(hostText(node), width)}),
    ofMonitor: ({monitor}, width) => ({text: shortName(monitor.host, width)}),
  },
  container: {
    header: 'CONTAINER',
    align: 'left',
    gap: 2,
    rank: 16,
    width: () => 15,
    fields: ['containerState'],
    value: row => ({text: containerText(row), tone: (row.node.containerState ?? 'running') !== 'running' && 'warning'}),
    ofMonitor: ({monitor}) => ({text: monitor.container, tone: 'dim'}),
  },
  address: {
    header: 'ADDRESS',
    align: 'left',
    gap: 2,
    rank: 17,
    width: nodes => widestOf(nodes.map(addressText), 8, 30),
    value: ({node}) => ({text: addressText(node)}),
  },
  id: {
    header: 'ID',
    align: 'right',
    gap: 2,
    rank: 18,
    width: () => 3,
    value: ({node}) => ({text: node.id === null ? '?' : String(node.id)}),
  },
} satisfies Record<string, NodeColumn>;

/** A share of the VM that is in use. */
function machineColumn(header: string, share: Exclude<keyof MachineAssessment, 'host'>, rank: number): NodeColumn {
  const cell = ({machine}: ServerRow): Span => {
    const percent = machine?.[share] ?? null;
    return percent === null ? {text: '?  ', tone: 'dim'} : {text: `${Math.round(percent)} %`, tone: nearLimit(percent)};
  };
  return {header, align: 'right', gap: 1, rank, width: () => 5, value: cell, ofMonitor: cell};
}

function nearLimit(percent: number): Tones {
  return percent >= 95 ? ['bold', 'danger'] : percent >= 85 && ['bold', 'warning'];
}

const narrowestRole = 9;
/** The column of the states gives up this much of its width before the LSN is dropped. */
const roleSpare = 3;

/** The columns that fit. The layout depends only on names and on the window's size, so state changes never move a column. */
export function fittingColumns(nodes: readonly NodeAssessment[], columns: number): readonly Column<ServerRow>[] {
  const whole = Object.values<NodeColumn>(nodeColumns)
    .map(column => ({...column, width: column.width(nodes), isRole: column === nodeColumns.role}))
    .filter(({width}) => width > 0);
  // Long names of hosts are shortened if that makes space for DISK. The LSN gives up its first digits before HOST loses anything.
  const {lsn, host, disk} = nodeColumns;
  const [lsnSpare, hostSpare] = [lsn.width(nodes) - narrowestLsn, host.width(nodes) - narrowestHost];
  const excessOf = (last: NodeColumn) =>
    Math.max(0, tableWidth(whole.filter(({rank}) => rank <= last.rank)) - (columns - 1));
  const forHost = excessOf(host) <= lsnSpare + hostSpare ? excessOf(host) : 0;
  const excess = excessOf(disk) <= hostSpare ? excessOf(disk) : forHost;
  const cuts = {[lsn.header]: Math.min(excess, lsnSpare), [host.header]: Math.max(0, excess - lsnSpare)};
  const all = whole.map(column => ({...column, width: column.width - (cuts[column.header] ?? 0)}));
  const upTo = (rank: number) => all.filter(column => column.rank <= rank);
  const roleSpace = (rank: number) => columns - 1 - tableWidth(upTo(rank)) + narrowestStates;
  const fitting = all.filter(
    ({rank}) => roleSpace(rank) >= narrowestStates - (rank <= nodeColumns.lsn.rank ? roleSpare : 0),
  );
  const last = Math.max(0, ...fitting.map(({rank}) => rank));
  return upTo(last).map(({value, ofMonitor, fields = [], isRole, ...column}) => ({
    ...column,
    width: isRole ? Math.max(narrowestRole, Math.min(widestStates, roleSpace(last))) : column.width,
    cell(row, width) {
      if ('monitor' in row) return ofMonitor?.(row, width) ?? {text: ''};
      const {text, tone} = value(row, width);
      return {text, tone: [tone, fields.some(field => row.changes.has(`${row.node.name}.${field}`)) && 'underline']};
    },
  }));
}

/** Each level of health has a mark of its own, so that it reads without colour. */
const conditionMarks: Readonly<Record<HealthStatus['level'], Span>> = {
  good: {text: '●', tone: 'ok'},
  doubtful: {text: '!', tone: 'warning'},
  bad: {text: '✖', tone: ['bold', 'danger']},
  unknown: {text: '·', tone: 'dim'},
};

function conditionSpan({level, words}: HealthStatus): Span {
  return {...conditionMarks[level], text: `${conditionMarks[level].text} ${words}`};
}

/** The container's state, how long it has run by its host's own clock, and how often it was restarted. */
function containerText({node, host, now}: Pick<NodeRow, 'node' | 'host' | 'now'>): string {
  if (node.containerState === null) return '?';
  const clock = hostClock(host, now);
  const runs = node.containerState === 'running' && node.containerStartedAt !== null && clock !== undefined;
  const age = runs ? ` ${ageCell((clock - (node.containerStartedAt ?? clock)) / 1000)}` : '';
  const restarts = (node.containerRestarts ?? 0) > 0 ? ` ×${node.containerRestarts}` : '';
  return `${node.containerState}${age}${restarts}`;
}

/** Dims a node's values when they are old, or do not come directly from the monitor. */
function oldTones(node: NodeAssessment): Tones {
  return !node.statesCurrent && 'dim';
}

function lsnText(node: NodeAssessment): string {
  return node.lsn === null ? '?' : formatLsn(node.lsn);
}

function widestLsn(node: NodeAssessment): string {
  return lsnText(node).replace(/\/.*/, '/00000000');
}

function hostText(node: NodeAssessment): string {
  return node.host ?? '?';
}

function addressText(node: NodeAssessment): string {
  return node.address === null ? '?' : node.port === null ? node.address : `${node.address}:${node.port}`;
}
