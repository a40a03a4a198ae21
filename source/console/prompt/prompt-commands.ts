import {good} from '../../outcome/outcome.ts';
import {aligned} from '../../text/words.ts';
import type {Binding} from '../keys/binding.ts';
import type {Screen} from '../screen.ts';
import {explainCommand} from './explain-command.ts';
import type {PromptCommand} from './prompt.ts';

/** The parts of the console that its built-in prompt commands use. */
type CommandSurroundings = {
  screen: Screen['name'];
  bindings: readonly Binding[];
  run(id: string): void;
  leave(): void;
  showPage(page: {title: string; lines: readonly string[]}): void;
  all(): readonly PromptCommand[];
};

/** The built-in prompt commands: `:q`, `:help`, and one for each named key of the current screen, such as `:events`. */
export function ownCommands({
  screen,
  bindings,
  run,
  leave,
  showPage,
  all,
}: CommandSurroundings): readonly PromptCommand[] {
  const fromKeys = bindings
    .filter(binding => binding.group !== 'move' && binding.isWordless !== true && binding.screens.includes(screen))
    .map(
      (binding): PromptCommand => ({
        name: binding.id,
        parameters: '',
        help: binding.title,
        run() {
          run(binding.id);
          return good({});
        },
      }),
    );
  return [
    ...fromKeys,
    explainCommand,
    {
      name: 'help',
      aliases: ['h'],
      parameters: '',
      help: 'list all commands of this screen',
      run() {
        showPage({title: 'Commands', lines: helpLines(all())});
        return good({});
      },
    },
    {
      name: 'quit',
      aliases: ['q', 'q!', 'qa'],
      parameters: '',
      help: 'leave the console',
      run() {
        leave();
        return good({});
      },
    },
  ];
}

function helpLines(commands: readonly PromptCommand[]): readonly string[] {
  const lines = commands.flatMap(
    ({name, parameters, help, usages}) => usages ?? [{usage: `${name} ${parameters}`.trim(), help}],
  );
  return aligned(lines.map(({usage, help}) => [`:${usage}`, help]));
}
