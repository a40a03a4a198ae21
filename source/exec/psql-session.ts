import {randomBytes} from 'node:crypto';
import {once} from 'node:events';
import {buffer} from 'node:stream/consumers';
import type * as z from 'zod';
import {good, type Outcome, type Problem} from '../outcome/outcome.ts';
import {parseJson} from '../text/json.ts';
import {literal} from '../text/quoting.ts';
import {type ContainerProcess, readLines} from './program.ts';

/** Starts a client program that is connected to one database as a superuser. */
export type DatabaseClient = (argv: readonly string[]) => Promise<Outcome<ContainerProcess>>;

/** What one text of statements has returned. `state` is a SQLSTATE. */
export type PsqlAnswer = {rows: readonly string[]; error?: {state: string; message: string}};

/** A session of psql. A text that fails changes nothing, and leaves an open transaction usable. */
export type SqlSession = {
  /** Runs each text, also after one has failed. */
  attempt(texts: readonly string[]): Promise<readonly PsqlAnswer[]>;
  /** Returns the rows of the last text, and gives up if any has failed. */
  run(...texts: readonly string[]): Promise<readonly string[]>;
  /** The same, with the rows of all texts. */
  runAll(texts: readonly string[]): Promise<readonly string[]>;
  /** The one value of a query, which is JSON. */
  json<Value>(schema: z.ZodType<Value>, query: string): Promise<Value>;
  /** Gives psql a statement and the output of a program after it, and gives up if either fails. */
  feed(statement: string, source: ContainerProcess, sent: (bytes: number) => void): Promise<void>;
  close(): Promise<unknown>;
};

/** An undo or an import takes dozens of statements, and nothing can follow one that must not fail. `orProblem` turns this into a value again. */
class GivenUp extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }
}

export function giveUp(message: string): never {
  throw new GivenUp({kind: 'query', message});
}

export function valueOrThrow<Value>(outcome: Outcome<Value>): Value {
  if (!outcome.ok) throw new GivenUp(outcome.problem);
  return outcome.value;
}

export async function orProblem<Value>(work: () => Promise<Value>): Promise<Outcome<Value>> {
  try {
    return good(await work());
  } catch (error) {
    if (error instanceof GivenUp) return {ok: false, problem: error.problem};
    throw error;
  }
}

export async function outputOf(database: DatabaseClient, argv: readonly string[]): Promise<Buffer> {
  const program = valueOrThrow(await database(argv));
  program.stdin.end();
  const [output, ended] = await Promise.all([buffer(program.stdout).catch(() => Buffer.alloc(0)), program.ended]);
  valueOrThrow(ended);
  return output;
}

/** Runs work with a session, and ends the session afterwards. That rolls an open transaction back. */
export async function withPsql<Value>(
  started: Promise<Outcome<ContainerProcess>>,
  work: (psql: SqlSession) => Promise<Value>,
): Promise<Value> {
  const psql = psqlOn(valueOrThrow(await started));
  try {
    return await work(psql);
  } finally {
    await psql.close();
  }
}

export const psqlProgram = ['psql', '-XAtq'];

/** A prepared transaction of the past still holds its locks. */
export async function endPrepared(psql: SqlSession): Promise<void> {
  const query = "select format('rollback prepared %L', gid) from pg_prepared_xacts where database = current_database()";
  await psql.runAll(await psql.run(query));
}

function psqlOn(program: ContainerProcess): SqlSession {
  const mark = `pgaf_${randomBytes(8).toString('hex')}`;
  const waiting: ((answer: PsqlAnswer) => void)[] = [];
  let [rows, lines]: [string[], string[]] = [[], []];
  const ended = readLines(program, line => {
    if (line === mark) [rows, lines] = [lines, []];
    else if (line.startsWith(`${mark} `)) {
      const [, failed, state = ''] = line.split(' ');
      waiting.shift()?.({rows, ...(failed === 'true' && {error: {state, message: lines.join(' ')}})});
      lines = [];
    } else lines.push(line);
  });
  const early = ended.then((outcome): never => {
    valueOrThrow(outcome);
    return giveUp('psql has ended early');
  });
  // Each statement races with `early`, and so gets its problem. After `close`, no statement waits for it.
  early.catch(() => undefined);
  // The status of psql says why its input was closed.
  program.stdin.on('error', () => undefined);
  program.stdin.write('\\set ON_ERROR_STOP off\n\\set ON_ERROR_ROLLBACK on\n');

  function answerTo(input: string): Promise<PsqlAnswer> {
    const {promise, resolve} = Promise.withResolvers<PsqlAnswer>();
    waiting.push(resolve);
    program.stdin.write(`${input}\n\\echo ${mark}\n\\echo :LAST_ERROR_MESSAGE\n\\echo ${mark} :ERROR :SQLSTATE\n`);
    return promise;
  }

  // As a value, a text from a dump can have no command of psql in it.
  const attempt: SqlSession['attempt'] = texts =>
    Promise.race([Promise.all(texts.map(text => answerTo(`select ${literal(text)} \\gexec`))), early]);

  async function required(texts: readonly string[]): Promise<readonly PsqlAnswer[]> {
    const answers = await attempt(texts);
    const failed = answers.find(({error}) => error !== undefined)?.error;
    return failed === undefined ? answers : giveUp(failed.message);
  }
  const run: SqlSession['run'] = async (...texts) => (await required(texts)).at(-1)?.rows ?? [];

  return {
    attempt,
    run,
    runAll: async texts => (await required(texts)).flatMap(({rows}) => rows),
    async json(schema, query) {
      const parsed = schema.safeParse(parseJson((await run(query)).join('\n')));
      return parsed.success
        ? parsed.data
        : giveUp(`PostgreSQL has given an unexpected answer: ${parsed.error.message}`);
    },
    async feed(statement, source, sent) {
      async function copying(): Promise<void> {
        // After an error, psql would take the rest of the rows for statements.
        program.stdin.write(`\\set ON_ERROR_STOP on\n${statement}\n`);
        for await (const chunk of source.stdout) {
          sent(chunk.length);
          if (!program.stdin.write(chunk)) await once(program.stdin, 'drain').catch(() => early);
        }
      }
      source.stdin.end();
      try {
        const isWhole = await Promise.race([
          early,
          copying().then(
            () => true,
            () => false,
          ),
        ]);
        valueOrThrow(await source.ended);
        if (!isWhole) giveUp('the rows from the copy were truncated');
      } catch (error) {
        // The end of the input would count as the end of the rows.
        for (const each of [program, source]) each.close();
        throw error;
      }
      const end = statement === '' ? '' : '\\.\n';
      await Promise.race([answerTo(`${end}\\set ON_ERROR_STOP off`), early]);
    },
    close() {
      program.stdin.end();
      return ended;
    },
  };
}
