import {Box, type DOMElement, useBoxMetrics} from 'ink';
import {createContext, type ReactNode, use, useRef} from 'react';

// These contexts tell a component its size before layout. Flexbox cannot drop parts by importance, or cut a line between words.
const ColumnsContext = createContext(100);
const RowsContext = createContext(24);

/** The width that a component has. */
export function useColumns(): number {
  return use(ColumnsContext);
}

/** The height of the nearest `Area`. */
export function useRows(): number {
  return use(RowsContext);
}

type AreaProps = {columns?: number; rows: number; children?: ReactNode};

/** A rectangle of fixed size that stacks its children vertically. Content below its last row is cut off. */
export function Area({columns, rows, children}: AreaProps): ReactNode {
  const outer = useColumns();
  const [width, height] = [Math.max(0, columns ?? outer), Math.max(0, rows)];
  return (
    <Box flexDirection="column" flexShrink={0} width={width} height={height} overflowY="hidden">
      <ColumnsContext value={width}>
        <RowsContext value={height}>{children}</RowsContext>
      </ColumnsContext>
    </Box>
  );
}

type StackProps = {
  /** The margins: blank columns at the left and the right, and blank rows above and below. */
  left?: number;
  right?: number;
  top?: number;
  bottom?: number;
  /** The width without the margins. The default is all remaining columns. */
  columns?: number;
  children?: ReactNode;
};

/** Stacks its children vertically, and is as tall as they need. */
export function Stack({left = 0, right = 0, top = 0, bottom = 0, columns, children}: StackProps): ReactNode {
  const space = useColumns() - left - right;
  const width = Math.max(0, Math.min(space, columns ?? space));
  return (
    <Box flexDirection="column" flexShrink={0} width={width} marginLeft={left} marginTop={top} marginBottom={bottom}>
      <ColumnsContext value={width}>{children}</ColumnsContext>
    </Box>
  );
}

/** Fills the remaining rows, and shows only the end of its children if they do not fit. `after` gets the rows that they leave free. */
export function Tail({after, children}: {after?: ReactNode; children: ReactNode}): ReactNode {
  return (
    <Box flexDirection="column" flexGrow={1} flexBasis={0} justifyContent="flex-end" overflowY="hidden">
      <Stack>{children}</Stack>
      <Filling>{after}</Filling>
    </Box>
  );
}

/** Fills the remaining rows, and cuts off the end of its children if they do not fit. */
export function Filling({children}: {children: ReactNode}): ReactNode {
  return (
    <Box flexDirection="column" flexGrow={1} flexBasis={0} overflowY="hidden">
      {children}
    </Box>
  );
}

/** What a `Spare` shows. */
export const SpareContent = createContext<ReactNode>(undefined);

/** Its height changes in such steps, so that it holds still below a list that grows and shrinks. */
const spareStep = 4;

/** Takes the remaining rows. If they are many, it shows the `SpareContent` at their end, below a blank row. */
export function Spare(): ReactNode {
  const box = useRef<DOMElement>(null);
  const rows = Math.floor((useBoxMetrics(box).height - 1) / spareStep) * spareStep;
  const content = use(SpareContent);
  return (
    <Box
      ref={box}
      flexDirection="column"
      flexGrow={1}
      flexBasis={0}
      justifyContent="flex-end"
      overflowY="hidden"
      aria-hidden
    >
      {content !== undefined && rows >= 2 * spareStep && <Area rows={rows}>{content}</Area>}
    </Box>
  );
}
