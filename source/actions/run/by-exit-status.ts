import type {Progress, StepResult} from '../action.ts';

/** The outcome of an action that leaves no trace in the cluster: whether its commands succeeded. */
export function byExitStatus(steps: readonly StepResult[]): Progress {
  const failed = steps.find(step => step.state === 'failed');
  if (failed !== undefined)
    return {state: 'unchanged', message: `the command ended with status ${failed.exitCode ?? '?'}`};
  if (steps.some(step => step.state === 'unknown'))
    return {state: 'lost', message: 'the connection was lost before the command ended'};
  const ended = steps.every(step => step.state === 'succeeded' || step.state === 'skipped');
  return ended
    ? {state: 'done', message: 'the command ended with status 0'}
    : {state: 'pending', waitingFor: 'the command to end'};
}
