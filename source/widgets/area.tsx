import {Box} from 'ink';
import {createContext, type ReactNode, use} from 'react';

// Flexbox cannot leave out parts by their importance, or cut a line between words. So a component has to know its room before it is laid out.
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

/** A rectangle whose children stand below each other. What is below its last row does not show. */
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
  /** Blank columns at the left and at the right, and blank rows above and below. */
  left?: number;
  right?: number;
  top?: number;
  bottom?: number;
  /** Without the blank columns. Default: all that is left. */
  columns?: number;
  children?: ReactNode;
};

/** Children below each other, as high as they need. */
export function Stack({left = 0, right = 0, top = 0, bottom = 0, columns, children}: StackProps): ReactNode {
  const room = useColumns() - left - right;
  const width = Math.max(0, Math.min(room, columns ?? room));
  return (
    <Box flexDirection="column" flexShrink={0} width={width} marginLeft={left} marginTop={top} marginBottom={bottom}>
      <ColumnsContext value={width}>{children}</ColumnsContext>
    </Box>
  );
}

/** Takes the rows that are left, and shows the end of its children when they need more. `after` gets what they leave free. */
export function Tail({after, children}: {after?: ReactNode; children: ReactNode}): ReactNode {
  return (
    <Box flexDirection="column" flexGrow={1} flexBasis={0} justifyContent="flex-end" overflowY="hidden">
      <Stack>{children}</Stack>
      <Box flexDirection="column" flexGrow={1} flexBasis={0} overflowY="hidden">
        {after}
      </Box>
    </Box>
  );
}
