import type {Action, Transfer} from '../../actions/action.ts';
import {followTransfer} from '../../actions/run/transfer.ts';
import {bad, errorText, good} from '../../outcome/outcome.ts';
import {fewNames} from '../../text/words.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {PromptCommand} from '../prompt/prompt.ts';
import {textQuestions} from '../questions/question.ts';
import {nameOf, type PreparedCommand} from './prepared-command.ts';

export type PreparedKeys = {
  /** Runs a command as if these words had been typed. */
  open(...words: readonly string[]): void;
  /** Runs a command as `:force` does. Returns false if the words name none. */
  force(words: readonly string[]): boolean;
  commands: readonly PromptCommand[];
  close(): void;
};

type ActionStarter = {start(action: Action, forced: boolean): void; showsUnseen(): boolean};

/** Shows the action's screen while a command looks at the hosts, and then opens its dialog. */
export function preparedKeys(context: ConsoleContext, {start, showsUnseen}: ActionStarter): PreparedKeys {
  const {store, set, screen, cluster, collector, ask, situation, notify, environment} = context;
  const {prepared = []} = environment;
  const askText = textQuestions(set);
  let leaving = new AbortController();

  async function prepare(command: PreparedCommand, words: readonly string[], forced = false): Promise<void> {
    if (showsUnseen()) return;
    leaving.abort();
    leaving = new AbortController();
    const own = leaving;
    const checking =
      command.activity ??
      `Checking ${fewNames(cluster.hosts.map(({name}) => name))}: SSH, Docker, ports, disks, memory, clocks and network`;
    set({action: undefined}, true);
    context.show({name: 'action', preparing: [checking]});
    const isShown = () => store.getState().screens.some(each => each.name === 'action' && each.preparing !== undefined);
    const unsubscribe = store.subscribe(() => (isShown() ? undefined : own.abort()));
    const note = (line: string) => {
      if (!own.signal.aborted && screen().name === 'action')
        context.replace({name: 'action', preparing: [checking, line]});
    };
    const warn = (line: string) => notify(line, 'warning');
    const noteOf = followTransfer(context.now);
    const transferred = (transfer: Transfer) => {
      const text = noteOf(transfer)?.text;
      if (text !== undefined) note(text);
    };
    const action = await command
      .prepare(words, {cluster, collector, ask, askText, situation, note, transferred, warn, signal: own.signal})
      .catch((error: unknown) => bad('internal', `an error in pgaf: ${errorText(error)}`));
    unsubscribe();
    if (own.signal.aborted) return;
    context.back();
    if (!action.ok) return context.answered(action);
    releaseWhenOver(action.value);
    start(action.value, forced);
  }

  function releaseWhenOver({release}: Action): void {
    if (release === undefined) return;
    let wasShown = false;
    const unsubscribe = store.subscribe(({screens, action: run}) => {
      const isShown = screens.some(({name}) => name === 'action');
      wasShown ||= isShown;
      if (!wasShown || run?.phase === 'running' || (isShown && run?.phase === 'confirm')) return;
      unsubscribe();
      void release();
    });
  }

  return {
    open(name, ...words) {
      const command = prepared.find(each => nameOf(each) === name);
      if (command !== undefined) void prepare(command, words);
    },
    force(words) {
      const named = (count: number) => prepared.find(each => nameOf(each) === words.slice(0, count).join(' '));
      const command = named(2) ?? named(1);
      if (command !== undefined) void prepare(command, words.slice(nameOf(command).split(' ').length), true);
      return command !== undefined;
    },
    commands: prepared.map(command => ({
      name: nameOf(command),
      parameters: '[WORDS...]',
      help: command.help,
      usages: [{usage: command.usage, help: command.help}],
      complete(before) {
        const names =
          / NODE\b/.test(command.usage) && before.length === 0
            ? cluster.hosts.flatMap(({node}) => node?.container ?? [])
            : [];
        return names.length > 0 ? names : (command.usage.match(/--[a-z-]+/g) ?? []);
      },
      run(words) {
        void prepare(command, words);
        return good({});
      },
    })),
    close: () => leaving.abort(),
  };
}
