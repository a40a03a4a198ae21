import type {Assessment, NodeAssessment} from '../../cluster/assessment.ts';
import {formatLsn} from '../../cluster/lsn.ts';
import {routerRows} from '../../cluster/readings/containers/router-reading.ts';
import {silenceLines} from '../../cluster/readings/notes/silence.ts';
import {statesOf} from '../../cluster/replication-state.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {findingLines} from '../../cluster/verdict/finding-text.ts';
import {wholeSummary} from '../../cluster/writes/writes-text.ts';
import {displayWidth} from '../../terminal/width.ts';
import {safeLine} from '../../text/safe-line.ts';
import {size} from '../../text/size.ts';
import {aligned} from '../../text/words.ts';

/**
 * The text of `pgaf status`: the verdict, the nodes, then each problem with its fix. There is no final newline. Only the table is fitted to `width`
 * columns. Other lines are not wrapped, so that the user can copy the commands in them.
 */
export function statusText(
  snapshot: Snapshot,
  assessment: Assessment,
  width = Number.POSITIVE_INFINITY,
  now = Date.now(),
): string {
  const {verdict} = assessment;
  const title = `${snapshot.cluster.name}/${snapshot.cluster.formation}  ${verdict.level.toUpperCase()}  ${wholeSummary(verdict)}`;
  return [
    title,
    monitorLine(snapshot),
    ...silenceLines(snapshot, now, 'pgaf '),
    '',
    ...nodeTable(assessment.nodes, width),
    ...routerRows(assessment.routers ?? []).map(
      ({hosts, words}) => `  router on ${hosts}: ${words.replaceAll('→', '->')}`,
    ),
    ...(verdict.commits === undefined ? [] : [`  can write: ${verdict.commits}`]),
    ...hostLines(snapshot),
    ...findingLines(assessment.findings),
  ]
    .map(safeLine)
    .join('\n');
}

function monitorLine(snapshot: Snapshot): string {
  const host = snapshot.hosts.find(each => each.monitor !== undefined);
  const name = host === undefined ? 'monitor' : `monitor ${host.monitor?.container}@${host.name}`;
  const reading = current(snapshot.monitor);
  if (reading !== undefined) {
    const standbys = reading.synchronousStandbyNames === '' ? 'asynchronous' : reading.synchronousStandbyNames;
    // If pgaf does not reach the monitor through its port on its own host, the source ends with ", through ...".
    const way = /, through .*$/.exec(snapshot.monitor?.source ?? '')?.[0] ?? '';
    return `${name} ${reading.version}${way}, number_sync_standbys ${reading.formation.numberSyncStandbys}, ${standbys}`;
  }
  return `${name} not reachable: ${(problemOf(snapshot.monitor) ?? problemOf(host?.link))?.message ?? 'no answer yet'}`;
}

type TableColumn = {header: string; right?: boolean; value(node: NodeAssessment): string};

const columns: readonly TableColumn[] = [
  {header: 'NODE', value: node => node.name},
  {header: 'ROLE', value: states},
  {header: 'WRITES', value: node => (node.writable === null ? '?' : node.writable ? 'yes' : 'no')},
  {header: 'TLI', right: true, value: node => unknown(node.timeline)},
  {header: 'LSN', right: true, value: node => (node.lsn === null ? '?' : formatLsn(node.lsn))},
  {
    header: 'LAG',
    right: true,
    value: node =>
      node.writable === true
        ? '-'
        : node.lagBytes === null
          ? '?'
          : `${node.lagSource === 'monitor' ? '~' : ''}${size(node.lagBytes)}`,
  },
  {header: 'HEALTH', value: node => node.health},
  {
    header: 'SEEN',
    right: true,
    value: node => (node.reportAgeSeconds === null ? '?' : `${Math.round(node.reportAgeSeconds)} s`),
  },
  {header: 'SYNC', value: node => node.syncState ?? '-'},
  {
    header: 'CONTAINER',
    value: node =>
      node.container === null ? '?' : `${node.container}@${node.host ?? '?'} ${node.containerState ?? '?'}`,
  },
];

function states(node: NodeAssessment): string {
  if (node.reportedState === null) return '?';
  const text = statesOf({reportedState: node.reportedState, assignedState: node.assignedState ?? '?'});
  return node.statesCurrent ? text : `${text} (old)`;
}

function unknown(value: number | null): string {
  return value === null ? '?' : String(value);
}

/** The columns that are dropped in a narrow terminal, in this order. */
const dispensable: readonly string[] = ['SYNC', 'HEALTH', 'LSN', 'CONTAINER', 'TLI'];

function nodeTable(nodes: readonly NodeAssessment[], width: number): readonly string[] {
  for (let count = 0; ; count += 1) {
    const dropped = dispensable.slice(0, count);
    const shown = columns.filter(({header}) => !dropped.includes(header));
    const table = tableOf(nodes, shown);
    if (count === dispensable.length || table.every(line => displayWidth(line) <= width)) return table;
  }
}

function tableOf(nodes: readonly NodeAssessment[], shown: readonly TableColumn[]): readonly string[] {
  const rows = [shown.map(column => column.header), ...nodes.map(node => shown.map(column => column.value(node)))];
  const isRight = shown.map(column => column.right === true);
  return aligned(rows, isRight).map(line => `  ${line}`);
}

function hostLines(snapshot: Snapshot): readonly string[] {
  const away = snapshot.hosts.flatMap(host => {
    const problem =
      problemOf(host.link) ?? (host.link === undefined ? {message: `${host.name} has not answered yet`} : undefined);
    return problem === undefined ? [] : [`  ${host.name}: ${problem.message}`];
  });
  return away.length === 0 ? [] : ['', ...away];
}
