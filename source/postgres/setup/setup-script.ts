import {requiredParameters} from '../../cluster/setup/compared-parameters.ts';
import {keeperProcessLines} from '../../docker/pg-autoctl/keeper-process.ts';
import {programText} from '../../programs/program-text.ts';
import {singleQuoteWord} from '../../text/quoting.ts';
import {sequencesStatement} from '../clients/sequences.ts';
import {asOwnerOnly} from '../owner-only.ts';
import {findServingServer} from '../serving-server.ts';
import {monitorConnectionLines} from './monitor-connection.ts';
import {
  librariesStatement,
  policiesStatement,
  replicationLogin,
  setupMark,
  setupStatements,
  unloggedStatement,
} from './setup-queries.ts';

/** `postgres -C` reads the configuration files as a start does, prints one value and ends. It touches nothing in PGDATA. */
const ofFiles = programText('readings/setup-of-files.sh', {
  SETUP_MARK: setupMark,
  REQUIRED_PARAMETERS: requiredParameters.join(' '),
});

/** A shell function that checks the file $2, which the parameter $1 names. Of a private key, it prints only the public key. */
const checkFile = programText('readings/check-file.sh', {SETUP_MARK: setupMark});

/** With more databases than this, the script connects to them only on request, because a hundred databases take seconds. */
const fewDatabases = 10;

/** The checks that need a running server. A standby has its primary's catalogs, so it can find its own missing libraries. */
const ofServer = programText('readings/setup-of-server.sh', {
  FIND_SERVING_SERVER: findServingServer,
  SETUP_STATEMENTS: singleQuoteWord(setupStatements),
  SETUP_MARK: setupMark,
  FEW_DATABASES: fewDatabases,
  LIBRARIES_STATEMENT: singleQuoteWord(librariesStatement),
  UNLOGGED_STATEMENT: singleQuoteWord(unloggedStatement),
  POLICIES_STATEMENT: singleQuoteWord(policiesStatement),
  SEQUENCES_STATEMENT: singleQuoteWord(sequencesStatement),
  MONITOR_REACH_LINES: monitorConnectionLines(`${setupMark} reach`),
  KEEPER_PROCESS_LINES: keeperProcessLines(`${setupMark} autoctl`),
  REPLICATION_LOGIN: singleQuoteWord(replicationLogin),
});

/** pg_rewind empties the files that it copies, and fills them later. */
const noteRewind = `! [ -s postmaster.pid ] && grep -qsx pg_rewind /proc/[0-9]*/comm && echo '${setupMark} rewinding'`;

/** Shell lines that print the setup of the PostgreSQL in `data`. They only read, and need no running server. */
export const setupLines = `
(
cd "$data" && [ -e PG_VERSION ] || exit
bad() { printf '%s\\n' "${setupMark} bad $*"; }
${checkFile.trim()}
${noteRewind}
${ofFiles.trim()}
${noteRewind}
${ofServer.trim()}
) 2>/dev/null </dev/null
echo '${setupMark} end'`.trim();

/** The setup script as one line for standard input. It is too long for the command line of an SSH session. */
export const setupInput = `${setupLines.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`;

/** Like `setupInput`, but the script connects to every database, however many there are. */
export const visitingInput = `visits_all=yes; ${setupInput}`;

/** Reads the line with the setup script from standard input, and leaves the rest of the input unread. */
export const takeSetup = 'IFS= read -r setup';

export const runSetup = `${asOwnerOnly}\neval "$(printf %b "$setup")"`;

export const setupScript = `${takeSetup}\n${runSetup}`;
