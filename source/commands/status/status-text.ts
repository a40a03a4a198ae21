import type {Assessment} from '../../cluster/assessment.ts';
import {routerRows} from '../../cluster/readings/containers/router-reading.ts';
import {silenceLines} from '../../cluster/readings/notes/silence.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {findingLines} from '../../cluster/verdict/finding-text.ts';
import {wholeSummary} from '../../cluster/writes/writes-text.ts';
import {fittingColumns, nodeColumns, serverRows} from '../../screens/cluster/node-columns.ts';
import {toAscii} from '../../terminal/ascii.ts';
import {safeLine} from '../../text/safe-line.ts';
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
    ...nodeTable(snapshot, assessment, width, now),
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

/** The console's table, without its spare blanks. Its marks become ASCII, and a role that it would dim says `(old)`. */
function nodeTable(snapshot: Snapshot, assessment: Assessment, width: number, now: number): readonly string[] {
  const {nodes} = assessment;
  // The load of a VM takes two readings, for which this text does not wait.
  const unread = [nodeColumns.cpu.header, nodeColumns.memory.header];
  const columns = fittingColumns(nodes, width - 1).filter(({header}) => !unread.includes(header));
  const rows = serverRows({snapshot, assessment, now, changes: new Map()}, nodes, undefined).map(row =>
    columns.map(column => {
      const text = column
        .cell(row, column.width)
        .text.replaceAll(/[→●✖·–×…]/g, toAscii)
        .trim();
      const isOld = column.header === nodeColumns.role.header && 'node' in row && !row.node.statesCurrent;
      return isOld && text !== '?' ? `${text} (old)` : text;
    }),
  );
  const isRight = columns.map(({align}) => align === 'right');
  return aligned([columns.map(({header}) => header.trim()), ...rows], isRight).map(line => `  ${line}`);
}

function hostLines(snapshot: Snapshot): readonly string[] {
  const away = snapshot.hosts.flatMap(host => {
    const problem =
      problemOf(host.link) ?? (host.link === undefined ? {message: `${host.name} has not answered yet`} : undefined);
    return problem === undefined ? [] : [`  ${host.name}: ${problem.message}`];
  });
  return away.length === 0 ? [] : ['', ...away];
}
