import type {Duplex, Readable} from 'node:stream';
import type {PseudoTtyOptions} from 'ssh2';

/**
 * A program's outputs and input. It emits `exit` (status, or null and a signal's name) before `close`, and is over only when both outputs
 * are read.
 */
export type ProgramChannel = Duplex & {
  stderr: Readable;
  setWindow(rows: number, columns: number, height: number, width: number): void;
  close(): void;
};

/** A byte stream through a host to somewhere else. */
export type TunnelChannel = Duplex & {close(): void};

/**
 * What a connection opens: the SSH library's client, or the system's ssh in its place. A refusal of the server has its `reason`, a number
 * of RFC 4254.
 */
export type Channels = {
  exec(
    line: string,
    options: {pty?: PseudoTtyOptions},
    opened: (error: Error | undefined, channel: ProgramChannel) => void,
  ): unknown;
  forwardOut(
    fromAddress: string,
    fromPort: number,
    address: string,
    port: number,
    opened: (error: Error | undefined, channel: TunnelChannel) => void,
  ): unknown;
};
