import {closeServerLines, copyVariables, startServerLines} from '../../backup/check/closed-server.ts';
import type {DatabaseClient} from '../../exec/psql-session.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {programText} from '../../programs/program-text.ts';
import type {ContinuousWal} from '../available-wal.ts';

/** The data and the port of the copy from after an accident. */
export const laterCopy = {folder: '/tmp/later', port: 5433};

export const copiesScript = programText('undo/copies.sh', {
  COPY_VARIABLES: copyVariables,
  CLOSE_SERVER_LINES: closeServerLines,
  START_SERVER_LINES: startServerLines,
  LATER_FOLDER: laterCopy.folder,
  LATER_PORT: laterCopy.port,
});

/** One database in both copies. Their servers share `folder`, which has the `segments` in `wal`. `run` calls a function of `copiesScript`. */
export type CopyServers = Pick<ContinuousWal, 'wal' | 'segments'> & {
  before: DatabaseClient;
  after: DatabaseClient;
  folder: string;
  run(words: readonly string[], read?: (line: string) => void): Promise<Outcome<void>>;
};
