import type {ActionRun} from '../../actions/run/action-run.ts';
import {checkRecord} from '../../audit/audit-line.ts';

/** The `--json` document of an action. `outcome` is null for an action that was only planned. Scripts rely on the field names. */
export function actionDocument(run: ActionRun) {
  const {action, outcome} = run;
  return {
    action: action.kind.id,
    target: action.request.node ?? null,
    outcome: outcome?.kind ?? null,
    message: outcome?.message ?? null,
    forced: run.forced,
    checks: run.checks.map(checkRecord),
    steps: run.steps.map(({host, argv, state, exitCode}) => ({host, argv, state, exitCode})),
    withoutWritesSeconds: run.withoutWritesSeconds,
    startedAt: time(run.startedAt),
    endedAt: time(run.startedAt === undefined ? undefined : run.endedAt),
  };
}

function time(at: number | undefined): string | null {
  return at === undefined ? null : new Date(at).toISOString();
}
