import type {ReactNode} from 'react';
import {Line} from '../../widgets/label.tsx';
import {useConsole} from '../hooks.tsx';
import {Confirmation} from './confirmation.tsx';
import {ActionProgress} from './progress.tsx';

/** The screen of one action: its confirmation, its progress and its outcome. */
export function ActionScreen({windowRows}: {windowRows: number}): ReactNode {
  const run = useConsole(state => state.action);
  if (run === undefined)
    return (
      <Line left={1} tone="dim">
        no action is open
      </Line>
    );
  if (run.phase !== 'confirm') return <ActionProgress run={run} />;
  return <Confirmation run={run} windowRows={windowRows} />;
}
