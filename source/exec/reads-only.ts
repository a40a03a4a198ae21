import {bad, good, type Outcome} from '../outcome/outcome.ts';
import type {ExecProgram} from './container-exec.ts';

/**
 * Whether a session is allowed in read-only mode. psql is allowed without --write, and so are pg_autoctl commands that only show something. A shell
 * or any other program is refused, because it can change everything.
 */
export function allowedReadOnly(program: ExecProgram): Outcome<ExecProgram> {
  switch (program.kind) {
    case 'psql':
      if (!program.write) return good(program);
      return bad('configuration', 'psql --write is refused: pgaf is in read-only mode', {
        remedy: 'without --write it starts read-only',
      });
    case 'autoctl':
      return allowedAutoctl(program);
    case 'shell':
    case 'exec':
      return bad('configuration', `${execNames[program.kind]} is refused: pgaf is in read-only mode`, {
        remedy: 'it could change anything; allowed are psql, and commands of pg_autoctl that only show something',
      });
  }
}

const execNames = {shell: 'a shell', exec: 'running a program'};

function allowedAutoctl(program: ExecProgram & {kind: 'autoctl'}): Outcome<ExecProgram> {
  const {words} = program;
  const harm = harmOf(words);
  const command = `pg_autoctl ${words.join(' ')}`;
  if (harm !== undefined)
    return bad('configuration', `${command} is refused: ${harm.message}`, {remedy: `type instead: ${harm.instead}`});
  if (onlyShows(words)) return good(program);
  return bad('configuration', `${command} is refused: pgaf is in read-only mode`, {
    remedy: `allowed are: ${showing.map(each => each.join(' ')).join(', ')}`,
  });
}

const showing: readonly (readonly string[])[] = [
  ['show'],
  ['get'],
  ['status'],
  ['version'],
  ['help'],
  ['watch'],
  ['config', 'get'],
];

/** Whether a pg_autoctl command only shows something, judged by its first words. A command that begins with an option does not count. */
export function onlyShows(words: readonly string[]): boolean {
  if (words.length === 0) return true;
  return showing.some(known => startsWith(words, known)) && harmOf(words) === undefined;
}

type Harm = {message: string; instead: string};

/**
 * Commands that can crash the monitor. They call `pgautofailover.synchronous_standby_names()`, which takes the head of an empty list
 * (node_active_protocol.c).
 */
const crashing: readonly (readonly string[])[] = [
  ['show', 'settings'],
  ['show', 'standby-names'],
  ['get', 'formation', 'settings'],
];

const crash: Harm = {
  message: 'with two data nodes it can crash the monitor during a failover',
  instead: 'get formation number-sync-standbys, get node candidate-priority, get node replication-quorum',
};

/** The subcommands of `pg_autoctl do` that delete pg_autoctl.pg when they start, as `show state --local` does. */
const touchingNode = ['fsm', 'monitor', 'coordinator', 'primary', 'standby', 'pgctl'];

/** Up to 2.2, `show state --local` and some `do` commands call local_postgres_init (primary_standby.c), which deletes pg_autoctl.pg. */
const deletion: Harm = {
  message: 'it deletes pg_autoctl.pg, the file that tells pg_autoctl whether PostgreSQL should run on this node',
  instead: 'show file --state --contents --json',
};

/** The harm that a seemingly read-only pg_autoctl command can do; undefined for a harmless command. */
function harmOf(words: readonly string[]): Harm | undefined {
  if (crashing.some(known => startsWith(words, known))) return crash;
  // pg_autoctl accepts any unambiguous prefix of an option, such as `--l` for `--local`.
  const isLocal = startsWith(words, ['show', 'state']) && words.some(word => /^--l(o(c(al?)?)?)?$/.test(word));
  const isInternal = words[0] === 'do' && touchingNode.includes(words[1] ?? '');
  return isLocal || isInternal ? deletion : undefined;
}

function startsWith(words: readonly string[], known: readonly string[]): boolean {
  return known.every((word, index) => words[index] === word);
}
