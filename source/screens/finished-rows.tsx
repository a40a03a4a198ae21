import {Box, useWindowSize} from 'ink';
import {useEffect} from 'react';
import {type StoreApi, useStore} from 'zustand';
import {createStore} from 'zustand/vanilla';
import type {Screen} from '../terminal/screen.ts';
import {fitTo} from '../terminal/width.ts';
import {Rows} from '../widgets/rows.tsx';
import type {Pane} from './frame.ts';

/** The rows of the window, and what lies over them. */
type Drawn = {lines: readonly string[]; panes: readonly Pane[]};

function Window({drawn, onResize}: {drawn: StoreApi<Drawn>; onResize: () => void}) {
  const size = useWindowSize();
  const {lines, panes} = useStore(drawn);
  useEffect(() => void (size && onResize()), [size, onResize]);
  return (
    <Box width={size.columns} height={size.rows}>
      <Rows rows={lines} height={size.rows} />
      {panes.map(({id, rectangle: {left, top, columns, rows}, lines: over}) => (
        <Box key={id} position="absolute" left={left} top={top} width={columns}>
          <Rows rows={Array.from({length: rows}, (_, row) => fitTo(over[row] ?? '', columns))} />
        </Box>
      ))}
    </Box>
  );
}

/** Puts a window of finished rows on the screen. Returns what changes them. */
export function showRows(screen: Pick<Screen, 'show'>, onResize: () => void): (next: Drawn) => void {
  const drawn = createStore<Drawn>(() => ({lines: [], panes: []}));
  screen.show(<Window drawn={drawn} onResize={onResize} />);
  return next => {
    if (JSON.stringify(next) !== JSON.stringify(drawn.getState())) drawn.setState(next);
  };
}
