import {ofWalReceiver} from '../cluster/application/logged-error.ts';
import type {ConnectionError} from './connection-errors.ts';

/**
 * The common messages of pg_autoctl, of the monitor, and of a server about itself, with the codes that explain them. pg_autoctl logs a cause and then
 * its consequences, so the causes come first.
 */
export const nodeErrors: readonly (readonly [code: string, words: RegExp])[] = [
  ['R41', /does not know how to reach state/],
  ['R33', /requires the extension \S+ version/],
  ['R36', /pg_autoctl is already running with PID/],
  ['R40', /does not belong to formation|is not registered in formation/],
  ['not-registered', /node \S+ is not registered|couldn.t find node with|how to read state dropped/],
  ['R48', /cannot (?:start|stop) maintenance|Failed to (?:start|stop)_maintenance/],
  ['R49', /number_sync_standbys (?:is|to|requires)|set replication quorum to false/],
  ['R13', /cannot fail over|cannot set .* when current state|couldn.t find the primary node|has no writable node/],
  ['R14', /Failed to wait until a new primary|Failed to receive monitor.s notifications/],
  ['R19', /Failed to contact the monitor or standby|network partition timeout/],
  ['R59', /Failed to query monitor to see if node/],
  ['R18', /Failed to (?:contact|connect to|get the goal state from) (?:the )?monitor|connect to \S*autoctl_node@/],
  [
    'R23',
    /pg_basebackup: (?:error|could not)|pg_rewind: (?:error|fatal)|Failed to (?:run pg_(?:basebackup|rewind)|rewind)/,
  ],
  ['not-streaming', new RegExp(ofWalReceiver.source.slice(1))],
  ['not-streaming', /terminating walsender process|replication terminated by primary|lost track of its standby/],
  [
    'not-streaming',
    /Failed to (?:connect to|contact) the primary|establish a replication connection|connect to \S*pgautofailover_replicator@/,
  ],
  ['archiving-fails', /archive command failed|archiving write-ahead log file .* failed/],
  ['crashed', /\(PID \d+\) was terminated by signal|terminating any other active server processes/],
  [
    'R34',
    /could not bind IPv|could not locate a valid checkpoint|aborting startup due to|has (?:invalid permissions|wrong ownership)/,
  ],
  ['R34', /Failed to (?:(?:re)?start Postgres|ensure that Postgres is running|get Postgres pid)|postmaster\.pid/],
  ['R34', /Failed to check if file .* Permission denied/],
  ['R10', /Failed to promote/],
  [
    'postgres-down',
    /Failed to connect to local Postgres|on the local Postgres instance|from the local PostgreSQL instance/,
  ],
  ['postgres-down', /\d ERROR Connection to database failed: .* socket "?\//],
  // Of the servers that pg_autoctl reaches over TCP, it asks only the monitor all the time.
  ['R18', /\d ERROR Connection to database failed: connection to server at/],
  ['R12', /has already been restarted \d+ times|pg_autoctl service \S+ (?:exited|failed) with/],
  ['stuck-transition', /Failed to transition (?:from|to) state/],
];

export const unknownNodeError: ConnectionError = {
  name: 'a message of a node that pgaf does not know',
  words: [],
  meaning:
    'pg_autoctl or a server has written this about the cluster itself, and no application has received it. pg_autoctl logs the cause first, and then each step that has failed because of it.',
  whatToDo: [
    'See what is wrong now: `pgaf triage`',
    'Find the first error of that time, and paste that one: `pgaf logs --level error`',
  ],
};
