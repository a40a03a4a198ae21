import {Box, type DOMElement, measureElement} from 'ink';
import {Children, isValidElement, type ReactNode, useLayoutEffect, useRef, useState} from 'react';
import {useRows} from './area.tsx';
import {Line, OutOfSight} from './label.tsx';

/**
 * The scroll position of a view. `anchor` is the part at the top, and how many of its rows are above the window. It is valid while its `scroll` equals
 * the current one, and keeps new content above from moving the text that the user is reading.
 */
export type ScrollPosition = {scroll: number; anchor?: {key: string; offset: number; scroll: number} | undefined};

type ScrollViewProps = {
  /** The title, which may be anything that a `Line` accepts. Without it, the view has no title row. */
  title?: ReactNode;
  /** A note in the title row, before the count of the rows below the window. */
  note?: string | undefined;
  place: ScrollPosition;
  /** Called with the actual scroll position when the given one was past the end, or the content has moved. */
  onPlace(place: ScrollPosition): void;
  /** Each child is measured separately. Children that appear and disappear need a key. */
  children: ReactNode;
};

/** A scrolling view that fills its `Area` with a title and the visible rows of its children. */
export function ScrollView({title, note, place, onPlace, children}: ScrollViewProps): ReactNode {
  const space = Math.max(0, useRows() - (title === undefined ? 0 : 2));
  const boxes = useRef(new Map<string, DOMElement>());
  const [heights, setHeights] = useState<ReadonlyMap<string, number>>(new Map());
  let total = 0;
  const parts = Children.toArray(children)
    .filter(isValidElement)
    .map(element => {
      const key = element.key ?? '';
      const part = {key, element, start: total, height: heights.get(key) ?? 1};
      total += part.height;
      return part;
    });
  const {at, first, offset} = topOf(parts, place, heights.size === 0 ? undefined : Math.max(0, total - space));

  useLayoutEffect(() => {
    const measured = new Map([...boxes.current].map(([key, box]) => [key, measureElement(box).height]));
    if (parts.some(({key}) => measured.get(key) !== heights.get(key))) {
      setHeights(measured);
      return;
    }
    const anchor = at === 0 || first === undefined ? undefined : {key: first.key, offset, scroll: at};
    if (at !== place.scroll || JSON.stringify(anchor) !== JSON.stringify(place.anchor)) onPlace({scroll: at, anchor});
  });

  const below = heights.size === 0 ? 0 : total - at - space;
  return (
    <>
      {title !== undefined && (
        <ScrollTitle note={note} below={below}>
          {title}
        </ScrollTitle>
      )}
      <Box flexDirection="column" flexShrink={0} maxHeight={space} overflowY="hidden" contentOffsetY={offset}>
        {parts.map(({key, element, start}) => {
          // A part above the window is positioned absolutely, so that it can grow without moving the others.
          const isAbove = start < (first?.start ?? 0);
          return (
            <Box
              key={key}
              ref={box => void (box === null ? boxes.current.delete(key) : boxes.current.set(key, box))}
              position={isAbove ? 'absolute' : 'relative'}
              flexDirection="column"
              flexShrink={0}
            >
              <OutOfSight value={isAbove || start >= at + space + spareRows}>{element}</OutOfSight>
            </Box>
          );
        })}
      </Box>
    </>
  );
}

/** This many rows below the window are rendered too, in case a part above them shrinks. */
const spareRows = 4;

type Part = {key: string; start: number; height: number};

/** Finds the row at the top of the window, and the part that contains it. `limit` is undefined until the parts are measured. */
function topOf(
  parts: readonly Part[],
  {scroll, anchor}: ScrollPosition,
  limit: number | undefined,
): {at: number; first: Part | undefined; offset: number} {
  const anchored = anchor?.scroll === scroll ? parts.find(({key}) => key === anchor.key) : undefined;
  const into = anchor?.offset ?? 0;
  if (limit === undefined)
    return anchored === undefined
      ? {at: 0, first: parts[0], offset: 0}
      : {at: anchored.start + into, first: anchored, offset: into};
  const wanted = anchored === undefined ? scroll : anchored.start + Math.min(into, anchored.height - 1);
  const at = Math.max(0, Math.min(wanted, limit));
  const first = parts.findLast(({start}) => start <= at);
  return {at, first, offset: at - (first?.start ?? 0)};
}

type TitleProps = {note?: string | undefined; below?: number; children: ReactNode};

/** The title of something that scrolls, with the count of the rows below the window, and a blank row. */
export function ScrollTitle({note, below = 0, children}: TitleProps): ReactNode {
  const notes = [note, below > 0 ? `${below} more below` : undefined].filter(text => text !== undefined);
  return (
    <Box flexShrink={0} marginBottom={1}>
      <Line left={1} right={1} aside={notes.join(', ')}>
        {children}
      </Line>
    </Box>
  );
}
