import {type ActionRun, mayRun} from '../actions/run/action-run.ts';
import {requestWords} from '../actions/usage.ts';
import type {ClusterIdentity} from '../cluster/snapshot.ts';
import {confirmAttempts} from './action-confirm.ts';
import {type ProgressView, progressRows} from './action-progress.ts';
import {painted, paragraph, type Row} from './row.ts';

/** What the action screen reads of the console's state. */
type ActionView = Omit<ProgressView, 'action'> & {action: ActionRun | undefined};

/** In a smaller window nothing can be confirmed, because the dialog could not be read. */
const least = {columns: 60, rows: 16};
/** Rows of the window that are not the screen's: header and footer. */
const chromeRows = 3;

/** One action from the question to its outcome, in at most `height` rows. */
export function actionRows(view: ActionView, columns: number, height: number, windowRows: number): readonly Row[] {
  const {action} = view;
  if (action === undefined) return [[painted(' no action is open', 'dim')]];
  if (action.phase !== 'confirm') return progressRows({...view, action}, columns, height);
  const {cluster} = view.snapshot;
  const fitting = confirmAttempts(action, cluster, columns).find(rows => rows.length <= height);
  if (fitting !== undefined && (!mayRun(action) || actionFits(columns, windowRows, action, cluster))) return fitting;
  const shortest = Math.min(...confirmAttempts(action, cluster, columns).map(rows => rows.length));
  return tooSmallRows(action, columns, height, Math.max(least.rows, shortest + windowRows - height));
}

/**
 * Whether everything that has to be read before confirming fits a window of this size. If not, the screen says so, and keys other than
 * those that leave must not reach the confirmation.
 */
export function actionFits(columns: number, rows: number, run: ActionRun, cluster: ClusterIdentity): boolean {
  if (columns < least.columns || rows < least.rows) return false;
  return confirmAttempts(run, cluster, columns).some(attempt => attempt.length <= rows - chromeRows);
}

function tooSmallRows(run: ActionRun, columns: number, height: number, needed: number): readonly Row[] {
  const {kind, request, title} = run.action;
  // The command that a finding names is no command of pgaf.
  const elsewhere =
    kind.id === 'host-command'
      ? ''
      : `, and type in a shell: pgaf ${requestWords(kind, request)}${run.forced ? ' --force' : ''}`;
  const words = `${title}: this window is too small to show what would run and why. Nothing can be confirmed here: make it larger (at least ${least.columns} columns and ${needed} rows), or press esc${elsewhere}`;
  return paragraph(words, columns, ' ', height).map(text => [painted(text, 'warning')]);
}
