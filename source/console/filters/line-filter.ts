import {parseFilter} from '../../logs/filter.ts';

/** What is typed to see only some lines of the events or the help. */
export type TypedFilter = {text: string; editing: boolean};

/** The items whose text fits; all of them when nothing is typed, or no valid expression yet. */
export function fittingLines<Item>(
  items: readonly Item[],
  filter: TypedFilter | undefined,
  textOf: (item: Item) => string,
): readonly Item[] {
  if (filter === undefined || filter.text === '') return items;
  const parsed = parseFilter(filter.text);
  return parsed.ok ? items.filter(item => parsed.value.matches(textOf(item))) : items;
}
