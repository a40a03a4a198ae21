import type {LentTerminal} from '../../terminal/lent-terminal.ts';

/** The terminal that the console is on, for programs in containers. */
export type TerminalHandover = {
  lend<T>(use: (lent: LentTerminal) => Promise<T>): Promise<T>;
  /** TERM in a container. */
  type: string;
  newMark(): string;
};
