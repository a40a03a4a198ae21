/**
 * What a person is reading: the part of the screen that was drawn at a place, and how many rows into it. It counts as long as the person has not
 * moved since, so that whatever comes in above it does not push it away.
 */
export type Anchor = {key: string; offset: number; scroll: number};

/** How many newer items are below the marked one, in a list with the newest last. */
export function itemsBelow(
  keys: readonly string[],
  {scroll, anchor}: {scroll: number; anchor?: Anchor | undefined},
): number {
  const index = anchor?.scroll === scroll ? keys.lastIndexOf(anchor.key) : -1;
  return index >= 0 ? keys.length - 1 - index : Math.max(0, Math.min(scroll, keys.length - 1));
}
