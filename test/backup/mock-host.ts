import {PassThrough, Readable} from 'node:stream';
import {bad, good, type Outcome, type Problem} from '../../source/outcome/outcome.ts';
import type {CommandResult, HostConnection, ProcessEnd, SshSession} from '../../source/ssh/host-connection.ts';

/** The output and exit of a command. With `lost`, the connection is lost after the output has been read. */
export type Answer = {stdout: Buffer | string; exitCode?: number; stderr?: string; lost?: Problem};

/** A host whose commands are answered by a function; psql gets a line for each statement that it reads. */
type MockHost = {
  connection: HostConnection;
  /** The command lines of all commands, in their order. */
  commands: readonly string[];
  /** The number of sessions that have not ended. */
  open(): number;
  /** The standard input of the last command that had any. */
  received(): Buffer;
};

const refused = async () => bad('internal', 'nothing like this in this test');

export function mockHost(name: string, answer: (command: string, statement?: string) => Answer): MockHost {
  const commands: string[] = [];
  let open = 0;
  let received: Buffer[] = [];
  const session = async (argv: readonly string[]): Promise<Outcome<SshSession>> => {
    const command = argv.join(' ');
    commands.push(command);
    open += 1;
    const end = Promise.withResolvers<ProcessEnd>();
    void end.promise.then(() => {
      open -= 1;
    });
    const stdin = new PassThrough();
    const close = () => end.resolve({exitCode: null, signal: null});
    const common = {stdin, resize: () => undefined, ended: end.promise, close};
    if (argv.includes('psql')) {
      const stdout = new PassThrough();
      stdin.on('data', chunk => stdout.write(answer(command, String(chunk)).stdout));
      return good({...common, stdout, stderr: Readable.from([])});
    }
    const {stdout: output, stderr = '', exitCode = 0, lost} = answer(command);
    const finish = () => end.resolve({exitCode, signal: null, ...(lost && {problem: lost})});
    received = [];
    stdin.on('data', chunk => received.push(chunk));
    if (command.includes(' -i ') && command.includes(' run ') && lost === undefined) stdin.on('end', finish);
    else setImmediate(finish);
    return good({
      ...common,
      stdout: Readable.from([Buffer.from(output)]),
      stderr: Readable.from([Buffer.from(stderr)]),
    });
  };
  const run = async (argv: readonly string[]): Promise<Outcome<CommandResult>> => {
    const command = argv.join(' ');
    commands.push(command);
    const {stdout, stderr = '', exitCode = 0} = answer(command);
    return good({exitCode, signal: null, stdout: String(stdout), stderr});
  };
  const connection: HostConnection = {
    ...{name, run, session, link: () => undefined, subscribe: () => () => undefined, retryNow: () => undefined},
    ...{stream: refused, forward: refused, close: () => Promise.resolve()},
  };
  return {connection, commands, open: () => open, received: () => Buffer.concat(received)};
}
