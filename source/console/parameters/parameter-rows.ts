import {unsafeParameters} from '../../cluster/setup/unsafe-parameters.ts';
import {isManagedParameter} from '../../config/schema/server-parameters.ts';
import {alterSystemFile, type NodeParameter, type ParametersOfNode} from '../../postgres/setup/node-parameters.ts';
import {memoize} from '../../scheduling/memoize.ts';
import {fewNames} from '../../text/words.ts';
import {fittingLines} from '../filters/line-filter.ts';
import type {ScreenByName} from '../screen.ts';
import type {ConsoleState} from '../store.ts';

/** `isOdd`: the value is not the configured one, or not that of most nodes. `harm` is what an unsafe value can do. */
export type ParameterCell = NodeParameter & {node: string; isOdd: boolean; harm: string | undefined};

/** A parameter on all nodes that have answered. Its own fields are those of the first. */
export type ParameterRow = NodeParameter & {cells: readonly ParameterCell[]; source: string; differs: boolean};

const fileOwners = new Map([
  [alterSystemFile, 'ALTER SYSTEM'],
  ['postgresql-auto-failover.conf', 'pg_auto_failover'],
  ['postgresql-auto-failover-standby.conf', 'pg_auto_failover'],
]);

/** Unsafe values come first, then differences, pending restarts, and what somebody has set. */
export const parameterRows = memoize((nodes: readonly ParametersOfNode[]): readonly ParameterRow[] => {
  const all = nodes.flatMap(({node, parameters}) => parameters.map(each => ({...each, node})));
  const rows = [...Map.groupBy(all, ({name}) => name).values()].flatMap(values => {
    const cells = values.map(each => cellOf(each, values));
    const [first] = cells;
    if (first === undefined) return [];
    const isPending = cells.some(each => each.isPending);
    return {...first, cells, isPending, source: sourceOf(cells, nodes.length), differs: cells.some(({isOdd}) => isOdd)};
  });
  const rank = ({name, cells, differs, isPending, wanted}: ParameterRow) =>
    [
      cells.some(({harm}) => harm !== undefined),
      differs,
      isPending,
      wanted !== undefined,
      !isManagedParameter(name) && cells.some(({file}) => file !== undefined),
      true,
    ].indexOf(true);
  return rows.toSorted((one, other) => rank(one) - rank(other) || one.name.localeCompare(other.name));
});

/** What pg_auto_failover sets differs with the role of a node. A node that only waits for its restart is no odd one. */
function cellOf(own: NodeParameter & {node: string}, all: readonly NodeParameter[]): ParameterCell {
  const {name, value, wanted, isDrifted, isPending} = own;
  const isRare = all.filter(each => each.value === value).length * 2 <= all.length;
  const isOdd = isDrifted || (wanted === undefined && isRare && !isPending && !isManagedParameter(name));
  return {...own, isOdd, harm: unsafeParameters.find(each => each.name === name && each.unsafe.includes(value))?.harm};
}

function sourceOf(cells: readonly ParameterCell[], count: number): string {
  if (cells[0]?.wanted !== undefined) return 'pgaf.yaml';
  const {file} = cells.find(each => each.file === alterSystemFile) ?? cells.find(each => each.file) ?? {};
  const nodes = cells.filter(each => each.file === file).map(({node}) => node);
  const isApplied = file === alterSystemFile && cells.every(({isOfPgaf}) => isOfPgaf);
  const owner = isApplied ? 'pgaf apply' : (fileOwners.get(file ?? '') ?? file ?? 'default');
  return nodes.length === count ? owner : `${owner} on ${fewNames(nodes)}`;
}

const unread: readonly ParametersOfNode[] = [];

export function nodesRead({drift}: Pick<ConsoleState, 'drift'>): readonly ParametersOfNode[] {
  return drift?.ok ? drift.value.nodes : unread;
}

/** The rows that match the search, and the selected one. Matches of the name come before those of the description. */
export function shownParameters(state: Pick<ConsoleState, 'drift'>, {filter, selected}: ScreenByName<'parameters'>) {
  const all = parameterRows(nodesRead(state));
  const matching = fittingLines(all, filter, ({name, description}) => `${name} ${description}`);
  const named = new Set(fittingLines(matching, filter, ({name}) => name));
  const rows = [...named, ...matching.filter(row => !named.has(row))];
  return {rows, row: rows.find(({name}) => name === selected) ?? rows[0]};
}

/** The command of the menu that puts the waiting values into effect. `apply` leaves alone what others have set. */
export function restartTask(rows: readonly ParameterRow[]): string | undefined {
  const waiting = rows.flatMap(({cells}) =>
    cells.filter(each => each.isPending || (each.isDrifted && each.needsRestart)),
  );
  if (waiting.length === 0) return undefined;
  return waiting.some(({isOfPgaf}) => isOfPgaf) ? 'apply --rolling' : 'rolling-restart';
}
