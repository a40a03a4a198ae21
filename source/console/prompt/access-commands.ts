import {bad, good} from '../../outcome/outcome.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {PromptCommand} from './prompt.ts';

/** The commands `:readonly` and `:write`, which set whether this console may change the cluster. */
export function accessCommands({store, environment, collector, observe}: ConsoleContext): readonly PromptCommand[] {
  const {readOnly: isReadOnly} = store.getState().snapshot.cluster;
  const change = (readOnly: boolean) => {
    collector.setReadOnly(readOnly);
    observe(true);
  };
  return [
    {
      name: 'readonly',
      parameters: '',
      help: 'refuse all changes from now on',
      ...(isReadOnly ? {unavailable: 'pgaf is in read-only mode already'} : {}),
      run() {
        change(true);
        return good({text: 'pgaf now refuses all changes; :write allows them again'});
      },
    },
    {
      name: 'write',
      parameters: '',
      help: 'allow changes again',
      ...(isReadOnly ? {} : {unavailable: 'changes are allowed already'}),
      run() {
        // `:write` cannot override the --read-only option of the command line.
        if (environment.readOnly)
          return bad('configuration', 'this console was started with --read-only', {
            remedy: 'to change the cluster, start pgaf without it',
          });
        change(false);
        return good({text: 'changes are allowed again'});
      },
    },
  ];
}
