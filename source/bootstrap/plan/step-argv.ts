import {secretsFile} from '../files/secrets.ts';
import {writeCommand} from '../files/write-file.ts';
import type {BootstrapStep} from './step.ts';

/** The command that a step runs on its host. Secrets are passed on standard input, and are not part of the command. */
export function argvOf(step: BootstrapStep, docker: (host: string) => readonly string[]): readonly string[] {
  switch (step.kind) {
    case 'file':
      return writeCommand(step.path, step.content, '022');
    case 'secrets':
      return writeCommand(step.path, secretsFile(step.secrets), '077');
    case 'application':
      return writeCommand(step.path, step.content, '077');
    case 'image':
    case 'own-image':
      return [...docker(step.host), 'load', '--quiet'];
    default:
      return step.argv;
  }
}
