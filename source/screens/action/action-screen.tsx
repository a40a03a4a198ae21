import type {ReactNode} from 'react';
import {type ActionRun, confirmationOf, mayRun} from '../../actions/run/action-run.ts';
import {requestWords} from '../../actions/usage.ts';
import {useColumns, useRows} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {Paragraph} from '../../widgets/paragraph.tsx';
import {useConsole} from '../hooks.tsx';
import {Confirmation} from './confirmation.tsx';
import {fittingConfirmation, smallestWindow} from './confirmation-layout.ts';
import {ActionProgress} from './progress.tsx';

/** The screen of one action: its confirmation, its progress and its outcome. */
export function ActionScreen({windowRows}: {windowRows: number}): ReactNode {
  const [columns, rows] = [useColumns(), useRows()];
  const run = useConsole(state => state.action);
  const cluster = useConsole(state => state.snapshot.cluster);
  if (run === undefined)
    return (
      <Line left={1} tone="dim">
        no action is open
      </Line>
    );
  if (run.phase !== 'confirm') return <ActionProgress run={run} />;
  const layout = fittingConfirmation(run, columns, rows);
  if (mayRun(run) ? actionFits(run, {columns, rows, windowRows}) : layout.height <= rows)
    return <Confirmation run={run} layout={layout} expected={confirmationOf(run, cluster)} />;
  const needed = Math.max(smallestWindow.rows, layout.height + windowRows - rows);
  return (
    <Paragraph left={1} limit={rows} tone="warning">
      {tooSmallWords(run, needed)}
    </Paragraph>
  );
}

/** The size of a screen, and the height of the window around it. */
export type ScreenRoom = {columns: number; rows: number; windowRows: number};

/** Whether the whole confirmation fits in the window. If not, the screen says so, and the action cannot be confirmed. */
export function actionFits(run: ActionRun, {columns, rows, windowRows}: ScreenRoom): boolean {
  if (columns < smallestWindow.columns || windowRows < smallestWindow.rows) return false;
  return fittingConfirmation(run, columns, rows).height <= rows;
}

function tooSmallWords({action: {kind, request, title}, forced}: ActionRun, rows: number): string {
  // Suggest no pgaf command for a host command from a finding, because the command line has no equivalent.
  const elsewhere =
    kind.id === 'host-command'
      ? ''
      : `, and type in a shell: pgaf ${requestWords(kind, request)}${forced ? ' --force' : ''}`;
  return `${title}: this window is too small to show what would run and why. Nothing can be confirmed here: make it larger (at least ${smallestWindow.columns} columns and ${rows} rows), or press esc${elsewhere}`;
}
