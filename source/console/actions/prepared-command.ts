import type {Action, Situation, StepTools} from '../../actions/action.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import type {SshPrompter} from '../../ssh/ask.ts';
import type {Collector} from '../../watch/collector.ts';

/** A command whose action is known only after a look at the hosts, such as a bootstrap. */
export type PreparedCommand = {
  /** The words after `:`. */
  usage: string;
  help: string;
  /** What the screen says meanwhile, if the command does not check the hosts. */
  activity?: string;
  /** Changes nothing. `words` follow the name of the command. */
  prepare(words: readonly string[], preparing: PreparationContext): Promise<Outcome<Action>>;
};

/** What the console gives to a command that prepares its action. `signal` aborts when the user leaves. */
export type PreparationContext = StepTools & {
  cluster: ClusterConfiguration;
  collector: Collector;
  ask: SshPrompter;
  /** Asks for a line of text. The answer is undefined if the user dismisses the question. Absent in a shell. */
  askText?(title: string, ...lines: readonly string[]): Promise<string | undefined>;
  situation(): Situation;
  warn(line: string): void;
};

/** The one or two words with which a usage begins. */
export function nameOf({usage}: {usage: string}): string {
  return /^[a-z-]+(?: [a-z]+)?/.exec(usage)?.[0] ?? '';
}
