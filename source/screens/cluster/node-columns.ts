import type {NodeAssessment} from '../../cluster/assessment.ts';
import {formatLsn} from '../../cluster/lsn.ts';
import {silentPart} from '../../cluster/readings/silent-part.ts';
import {problemOf} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {type Column, tableWidth} from '../../terminal/columns.ts';
import {type Span, widestOf} from '../../terminal/span.ts';
import type {Tones} from '../../terminal/style.ts';
import {hostClock} from '../host-clock.ts';
import {ageCell, bytesCell, secondsCell} from '../measures.ts';
import {fittingStates, isMoving, narrowestStates, widestStates} from '../node-states.ts';
import {shortName} from '../short-name.ts';
import {problemWords} from './problem-words.ts';

/** One row of the node table: the node, and the context that its cells need. */
export type NodeRow = {
  node: NodeAssessment;
  host: HostSnapshot | undefined;
  /** The timeline of the primary, when one is known. */
  primaryTimeline: number | null;
  isPrimary: boolean;
  /** True when the row above belongs to another group. */
  startsGroup: boolean;
  /** The recently changed fields, with keys such as `pg_node1.reportedState`. */
  changes: ReadonlyMap<string, number>;
  now: number;
};

type NodeColumn = {
  header: string;
  align: 'left' | 'right';
  /** The number of spaces before the column. */
  gap: number;
  /**
   * The column's priority: a lower rank stays in narrower windows, and 0 is always shown. A column below `extraRank` is shown while the states stay
   * readable. Other columns are shown only if the two longest states fit too.
   */
  rank: number;
  /** The width of the column for these nodes; 0 hides the column. */
  width(nodes: readonly NodeAssessment[]): number;
  /** The fields of the node that the cell shows. The cell is underlined for a few seconds after one of them changes. */
  fields?: readonly (keyof NodeAssessment)[];
  /** The content of the cell. `width` is the room that the cell has. */
  value(row: NodeRow, width: number): Span;
};

const extraRank = 10;

/** A report older than this many seconds suggests that the node's pg_autoctl is down, because a healthy one reports once a second. */
const freshReportSeconds = 5;
const widestName = 24;
/** pg_auto_failover promotes no standby that is further behind than this (the default of its own threshold). */
const promotableLagBytes = 16_777_216;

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
    value: ({node, isPrimary}) => ({text: shortName(node.name, widestName), tone: isPrimary ? ['bold'] : []}),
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
    header: 'ROLE → ASSIGNED',
    align: 'left',
    gap: 2,
    rank: 0,
    width: () => narrowestStates,
    fields: ['reportedState', 'assignedState'],
    value: ({node, isPrimary}, width) => ({
      text: fittingStates(node, width),
      tone: [isPrimary && 'bold', isMoving(node) && 'warning', oldTones(node)],
    }),
  },
  timeline: {
    header: 'TLI ',
    align: 'right',
    gap: 1,
    rank: 4,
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
    rank: 14,
    // Reserve eight digits for the second half of an LSN, because its length varies from one to eight.
    width: nodes => widestOf(nodes.map(widestLsn), 10, 17),
    value: ({node}) => ({text: lsnText(node), tone: oldTones(node)}),
  },
  lagBytes: {
    header: 'LAG ',
    align: 'right',
    gap: 1,
    rank: 2,
    width: () => 7,
    value: ({node, isPrimary}) => {
      if (isPrimary) return {text: '–   ', tone: 'dim'};
      const text = `${node.lagSource === 'monitor' ? '~' : ''}${bytesCell(node.lagBytes)}`;
      return {text, tone: (node.lagBytes ?? 0) >= promotableLagBytes ? 'warning' : []};
    },
  },
  lagSeconds: {
    header: 'TIME',
    align: 'right',
    gap: 1,
    rank: 10,
    width: () => 5,
    value: ({node, isPrimary}) => (isPrimary ? {text: '–  ', tone: 'dim'} : {text: secondsCell(node.lagSeconds)}),
  },
  seen: {
    header: 'SEEN ',
    align: 'right',
    gap: 1,
    rank: 3,
    width: () => 5,
    value: ({node}) => {
      const age = node.reportAgeSeconds;
      // Show a constant text for a fresh report. The exact age is not useful, and would flicker.
      if (age !== null && age <= freshReportSeconds) return {text: `<${freshReportSeconds} s `};
      return age === null ? {text: `${ageCell(age)} `} : {text: `${ageCell(age)}!`, tone: 'warning'};
    },
  },
  connection: {
    header: 'CONN',
    align: 'left',
    gap: 1,
    rank: 1,
    width: () => 11,
    fields: ['health'],
    value: row => connectionCell(row),
  },
  sync: {
    header: 'SYNC',
    align: 'left',
    gap: 2,
    rank: 12,
    width: () => 9,
    fields: ['syncState'],
    value: ({node, isPrimary}) => (isPrimary ? {text: '–', tone: 'dim'} : {text: node.syncState ?? '?'}),
  },
  priority: {
    header: 'PRIO',
    align: 'right',
    gap: 2,
    rank: 13,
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
  host: {
    header: 'HOST',
    align: 'left',
    gap: 2,
    rank: 11,
    width: nodes => widestOf(nodes.map(hostText), 6, 24),
    value: ({node}) => ({text: hostText(node)}),
  },
  container: {
    header: 'CONTAINER',
    align: 'left',
    gap: 2,
    rank: 16,
    width: () => 15,
    fields: ['containerState'],
    value: row => ({text: containerText(row), tone: (row.node.containerState ?? 'running') !== 'running' && 'warning'}),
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

const narrowestRole = 10;
/** Columns are dropped until the column of the states has at least this width. */
const readableRole = 18;

/** The columns that fit. The layout depends only on names and on the window's size, so state changes never move a column. */
export function fittingColumns(nodes: readonly NodeAssessment[], columns: number): readonly Column<NodeRow>[] {
  const all = Object.values<NodeColumn>(nodeColumns)
    .map(column => ({...column, width: column.width(nodes), isRole: column === nodeColumns.role}))
    .filter(({width}) => width > 0);
  const upTo = (rank: number) => all.filter(column => column.rank <= rank);
  const roleRoom = (rank: number) => columns - 1 - tableWidth(upTo(rank)) + narrowestStates;
  const fitting = all.filter(({rank}) => roleRoom(rank) >= (rank < extraRank ? readableRole : widestStates));
  const last = Math.max(0, ...fitting.map(({rank}) => rank));
  return upTo(last).map(({value, fields = [], isRole, ...column}) => ({
    ...column,
    width: isRole ? Math.max(narrowestRole, Math.min(widestStates, roleRoom(last))) : column.width,
    cell(row, width) {
      const {text, tone} = value(row, width);
      return {text, tone: [tone, fields.some(field => row.changes.has(`${row.node.name}.${field}`)) && 'underline']};
    },
  }));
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

function connectionCell({node, host, now}: NodeRow): Span {
  if (node.error !== null) {
    const isSsh = host === undefined || problemOf(host.link) !== undefined || silentPart(host, now) === 'ssh';
    // A timeout while SSH works means that PostgreSQL or Docker hangs.
    const isOther = node.error.kind === 'timeout' && !isSsh;
    return {text: isOther ? 'no answer' : problemWords[node.error.kind], tone: 'warning'};
  }
  if (node.host === null || host === undefined) return {text: 'not config.', tone: 'dim'};
  if (host.link === undefined) return {text: 'connecting', tone: 'dim'};
  if (node.health === 'bad') return {text: 'unhealthy', tone: 'warning'};
  if (host.postgres === undefined) return {text: 'ssh ok', tone: 'dim'};
  // pgaf does not know which node this container is, so no action can change that node.
  if (!node.identified) return {text: 'which node?', tone: 'warning'};
  // A node other than the primary accepts writes. The commits of one of the two will be lost.
  const isStray = node.writable === true && node.primary !== null && node.primary !== node.name;
  if (isStray) return {text: 'RW TOO', tone: ['bold', 'danger']};
  return {text: node.writable === true ? 'ok rw' : 'ok'};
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
