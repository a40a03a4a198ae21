import {memo, type ReactNode} from 'react';
import {Stack} from '../../widgets/area.tsx';
import {KeyBar} from '../../widgets/key-bar.tsx';
import {useShown} from '../hooks.tsx';
import {footerHints} from './footer-hints.ts';

/** The last row of the window, with the most useful keys. The help screen lists those that do not fit. */
export const Footer = memo((): ReactNode => {
  const state = useShown(all => all);
  return (
    <Stack left={1}>
      <KeyBar hints={footerHints(state)} />
    </Stack>
  );
});
