import {parseFilter} from '../../logs/filter.ts';

/** A filter that the user types to narrow a list, such as the events or the help. */
export type TypedFilter = {text: string; editing: boolean};

/** The items that match the filter. An empty or invalid filter matches all items. */
export function fittingLines<Item>(
  items: readonly Item[],
  filter: TypedFilter | undefined,
  textOf: (item: Item) => string,
): readonly Item[] {
  if (filter === undefined || filter.text === '') return items;
  const parsed = parseFilter(filter.text);
  return parsed.ok ? items.filter(item => parsed.value.matches(textOf(item))) : items;
}
