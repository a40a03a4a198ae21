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
  run(binding: Binding): void;
  leave(): void;
  showPage(page: {title: string; lines: readonly string[]}): void;
  all(): readonly PromptCommand[];
};

/** Key bindings that do not become prompt commands: they only navigate, or they have a prompt command of their own that can do more. */
const wordless: readonly Binding['id'][] = [
  'open',
  'prompt',
  'quit',
  'help',
  'back',
  'shell',
  'psql',
  'autoctl',
  'logs',
  'bootstrap',
];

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
    .filter(
      binding =>
        binding.group !== 'move' &&
        !wordless.includes(binding.id) &&
        !/^(?:action|log|sessions):/.test(binding.id) &&
        binding.screens.includes(screen),
    )
    .map(
      (binding): PromptCommand => ({
        name: binding.id,
        parameters: '',
        help: binding.title,
        run() {
          run(binding);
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
