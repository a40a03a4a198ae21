import {PassThrough} from 'node:stream';
import {configInit, type InitEnvironment} from '../../../source/commands/config/config-init.ts';
import {askThrough} from '../../../source/commands/io/ask-on-terminal.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import type {SshPrompter} from '../../../source/ssh/ask.ts';
import {openDialog} from '../../../source/terminal/line-dialog.ts';
import {type FakeHost, fakeAdapters, hostSettings} from './fake-adapters.ts';

/** Answers, keyed by a part of their question. Several answers to one question are used in turn. Every other question gets Enter. */
export type Answers = Readonly<Record<string, string | readonly string[]>>;

export type Surroundings = {
  directory: string;
  /** The names of ssh_config; `addresses` has their HostName, and `users` their User. */
  aliases?: readonly string[];
  addresses?: Readonly<Record<string, string>>;
  users?: Readonly<Record<string, string>>;
  /** The addresses that names resolve to on this machine. */
  lookup?: Readonly<Record<string, string>>;
  file?: string;
  /** The person leaves at this question, counted from 0. */
  leavesAt?: number;
  /** Called when a question is open, before its answer. */
  whileAsked?(question: string, now: {ask: SshPrompter; closed: readonly string[]}): void;
  /** Replaces the installer of the timer, which always succeeds. */
  fetching?: Pick<InitEnvironment, 'installFetch'>;
  /** Real implementations that replace the fake connections and name resolution. */
  real?: Pick<InitEnvironment, 'load' | 'resolve' | 'adapters'>;
};

/** Runs `config init` on fake VMs, with these answers. */
export async function answerInit(hosts: Record<string, FakeHost>, answers: Answers, surroundings: Surroundings) {
  const {directory, aliases = ['vm1', 'vm2', 'vm3', 'elsewhere'], addresses = {}, lookup = {}, real} = surroundings;
  const input = new PassThrough();
  const output = new PassThrough();
  const dialog = openDialog(input, output, false);
  const ask = askThrough(() => ({...dialog, close: () => undefined}));
  const fakes = fakeAdapters(hosts);
  const given = new Map<string, number>();
  const questions: string[] = [];
  let said = '';
  const answerTo = (question: string): string => {
    const part = Object.keys(answers).find(each => question.includes(each)) ?? '';
    const count = given.get(part) ?? 0;
    given.set(part, count + 1);
    const answer = answers[part] ?? '';
    return typeof answer === 'string' ? answer : (answer[count] ?? '');
  };
  output.setEncoding('utf8').on('data', (text: string) => {
    said += text;
    if (!/(: |\[y\/N\] )$/.test(text)) return;
    const question = text.trim();
    questions.push(question);
    surroundings.whileAsked?.(question, {ask, closed: [...fakes.closed]});
    // The answer is deferred, so that a question that interrupts this one is seen first.
    setImmediate(() => {
      if (questions.length - 1 === surroundings.leavesAt) input.end();
      else input.write(`${answerTo(question)}\n`);
    });
  });
  let printed = '';
  const print = (text: string) => {
    printed += text;
  };
  const status = await configInit(
    {stdout: print, stderr: print},
    {
      load: placesIn(directory, surroundings.file),
      resolve: (name, host) =>
        Promise.resolve(
          name === 'proxied' && host.jump === undefined
            ? bad('configuration', 'ssh_config reaches proxied through a ProxyCommand, which pgaf does not run')
            : good(
                hostSettings(name, {
                  address: host.address ?? addresses[name] ?? name,
                  port: host.port ?? 22,
                  user: host.user ?? surroundings.users?.[name] ?? 'ubuntu',
                }),
              ),
        ),
      adapters: fakes.adapters,
      ...real,
      installFetch: async ({name, file}) => good(`fetches ${name} of ${file}`),
      ...surroundings.fetching,
      sendTest: ({secret}) => Promise.resolve(secret.includes('revoked') ? 'it answered with status 404' : undefined),
      aliases,
      lookup: name => Promise.resolve(lookup[name]),
      dialog,
    },
  );
  return {status, said, printed, questions, opened: fakes.opened, closed: fakes.closed};
}

/** Creates a home in this folder, with its ssh_config and the folder for pgaf's state. */
export function placesIn(directory: string, file?: string) {
  return {
    file,
    workingDirectory: directory,
    homeDirectory: directory,
    accountHome: directory,
    localUser: 'me',
    environment: {XDG_STATE_HOME: `${directory}/state`},
    sshConfigFile: `${directory}/ssh_config`,
  };
}
