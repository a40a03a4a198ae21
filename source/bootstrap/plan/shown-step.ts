import type {BootstrapStep} from './step.ts';

/** A step as it is printed: without any password, and without what only its host checks. */
export function withoutSecrets(step: BootstrapStep): object {
  if (step.kind === 'secrets') return {kind: step.kind, host: step.host, path: step.path};
  if (step.kind === 'application') return {kind: step.kind, host: step.host, path: step.path};
  if (step.kind === 'database') return {kind: step.kind, host: step.host, argv: step.argv, database: step.database};
  if (step.kind === 'password') return {kind: step.kind, host: step.host, role: step.role, argv: step.argv};
  if (step.kind === 'pgpass') return {kind: step.kind, host: step.host, container: step.container, argv: step.argv};
  if (step.kind === 'restore') return {kind: step.kind, host: step.host, container: step.container, argv: step.argv};
  if (step.kind === 'command') {
    const {proof: _proof, ...shown} = step;
    return shown;
  }
  return step;
}
