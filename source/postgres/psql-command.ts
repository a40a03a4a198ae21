import {dockerExec} from '../docker/container-command.ts';

/** What psql connects to, and what it runs. Without `statements` it reads them from standard input. */
export type PsqlCall = {
  /** A name or a connection string. The environment decides what is absent. */
  database?: string;
  port?: number;
  statements?: readonly string[];
  /** Further options of psql. */
  options?: readonly string[];
};

/** The argv of psql. It reads no psqlrc, prints bare values, and stops at the first error. */
export function psqlArgv({database, port, statements = [], options = []}: PsqlCall): string[] {
  return [
    'psql',
    '-XAtq',
    ...(statements.length === 1 ? [] : ['-v', 'ON_ERROR_STOP=1']),
    ...(database === undefined ? [] : ['-d', database]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    ...options,
    ...statements.flatMap(statement => ['-c', statement]),
  ];
}

/** The argv of psql in a container that pgaf has created. Its own user owns PGDATA. */
export function psqlIn(
  docker: readonly string[],
  {container, port}: {container: string; port: number},
  database: string,
  statements: readonly string[] = [],
): string[] {
  return dockerExec(docker, container, psqlArgv({database, port, statements}), {interactive: statements.length === 0});
}
