import * as z from 'zod';
import {type NodeContainer, openConnected} from '../exec/node-session.ts';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {postgresProblem} from '../postgres/postgres-problem.ts';
import {psqlArgv} from '../postgres/psql-command.ts';
import {keepErrorTail} from '../ssh/error-tail.ts';
import {LineSplitter} from '../ssh/line-splitter.ts';

/** The timeout of a query. Adding up the sizes of very many databases takes a while, and so does waiting for a lagging standby. */
const answerMinutes = 5;

/** A connection to a server. The server keeps its WAL while the connection is open. */
export type WalRetentionSession = {
  /** The facts that the server reported when the connection was opened. */
  facts: ServerFacts;
  /** Runs a statement, and resolves with the one line that it prints. */
  ask(statement: string): Promise<Outcome<string>>;
  release(): void;
};

const factsSchema = z.object({
  systemIdentifier: z.string(),
  version: z.string(),
  /** The total size of all databases. */
  bytes: z.number(),
  tablespaces: z.number(),
  segmentBytes: z.number(),
});

export type ServerFacts = z.infer<typeof factsSchema>;

/**
 * Creates a temporary replication slot, which PostgreSQL drops when the connection ends in any way. pg_auto_failover manages only slots with its own
 * names. This slot is named like those of pg_basebackup, which nobody misses after a failover.
 */
function holdStatement(slot: string): string {
  return `select json_build_object(
    'slot', (select slot_name from pg_create_physical_replication_slot('${slot}', true, true)),
    'systemIdentifier', (select system_identifier::text from pg_control_system()),
    'version', split_part(current_setting('server_version'), ' ', 1),
    'bytes', (select sum(pg_database_size(oid)) from pg_database),
    'tablespaces', (select count(*) from pg_tablespace where spcname not in ('pg_default', 'pg_global')),
    'segmentBytes', pg_size_bytes(current_setting('wal_segment_size')))`.replaceAll(/\s+/g, ' ');
}

export async function retainWal(
  place: NodeContainer,
  mark: string,
  signal: AbortSignal,
): Promise<Outcome<WalRetentionSession>> {
  const {node, docker} = place;
  const opened = await openConnected(place, psqlArgv({}), `wal${mark}`, signal);
  if (!opened.ok) return opened;
  const session = opened.value;
  const stderr = keepErrorTail(session.stderr);
  let waiting: ((answer: Outcome<string>) => void) | undefined;
  const lines = new LineSplitter(all => {
    const [line] = all;
    if (line !== undefined) waiting?.(good(line));
  });
  session.stdout.on('data', (chunk: Buffer) => lines.push(chunk));
  const ended = session.ended.then(({exitCode, problem}): Outcome<string> => {
    if (problem !== undefined) return {ok: false, problem};
    const {container, port} = node;
    const end = {exitCode, stderr: stderr(), host: place.host.name, docker, container, port};
    return {ok: false, problem: postgresProblem(end)};
  });
  const ask = (statement: string) => {
    const {promise, resolve} = Promise.withResolvers<Outcome<string>>();
    waiting = resolve;
    session.stdin.write(`${statement};\n`);
    const message = `PostgreSQL of ${node.node} did not answer within ${answerMinutes} min`;
    const fix = '`pgaf status` shows whether the node is healthy';
    const timer = setTimeout(() => resolve(bad('timeout', message, {remedy: fix})), answerMinutes * 60_000);
    return Promise.race([promise, ended]).finally(() => clearTimeout(timer));
  };
  const release = () => {
    session.stdin.end();
    session.close();
  };
  const answer = await ask(holdStatement(`pg_basebackup_pgaf_${mark}`));
  const facts = answer.ok ? parseFacts(answer.value) : answer;
  if (facts.ok) return good({facts: facts.value, ask, release});
  release();
  return facts;
}

function parseFacts(line: string): Outcome<ServerFacts> {
  try {
    return good(factsSchema.parse(JSON.parse(line)));
  } catch (error) {
    return bad('query', 'PostgreSQL did not describe itself', {detail: `${line}\n${errorText(error)}`});
  }
}
