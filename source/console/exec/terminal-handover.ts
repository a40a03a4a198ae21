import type {ExecProgram} from '../../exec/container-exec.ts';
import type {Problem} from '../../outcome/outcome.ts';
import type {LentTerminal} from '../../terminal/lent-terminal.ts';

/** Lends the console's terminal to programs in containers. */
export type TerminalHandover = {
  lend<T>(use: (lent: LentTerminal) => Promise<T>): Promise<T>;
  /** The value of TERM for the program in the container. */
  type: string;
  newMark(): string;
  /** Why a program cannot run on this cluster, if it cannot. */
  refusalOf?: ((program: ExecProgram) => Problem | undefined) | undefined;
};
