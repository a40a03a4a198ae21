import type {ReactNode} from 'react';
import {Line} from '../../widgets/label.tsx';
import {useConsole} from '../hooks.tsx';
import {Confirmation} from './confirmation.tsx';
import {ActionDetails, ActionSummary} from './progress.tsx';

/** The screen of one action: its confirmation. Its progress is here only in a window that has no room for the table and the pane. */
export function ActionScreen({windowRows}: {windowRows: number}): ReactNode {
  const run = useConsole(state => state.action);
  if (run === undefined)
    return (
      <Line left={1} tone="dim">
        no action is open
      </Line>
    );
  if (run.phase === 'confirm') return <Confirmation run={run} windowRows={windowRows} />;
  return (
    <>
      <ActionSummary run={run} />
      <ActionDetails run={run} />
    </>
  );
}
