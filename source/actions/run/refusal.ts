import {notRun} from '../../docker/guarded-command.ts';
import {notPaused} from '../../postgres/router-signals.ts';

/** An error message of the monitor or pg_autoctl, without the prefix of the log line, and its meaning for the operator. */
type Refusal = {
  words: string;
  meaning: string | undefined;
  /** The message is no real refusal. The command only stopped waiting, and the change may continue. */
  mayGoOn?: true;
};

/** Finds a refusal in the output of a command (node_active_protocol.c, formation_metadata.c and cli_*.c of pg_auto_failover 2.0 to 2.2). */
export function refusalIn(output: readonly string[]): Refusal | undefined {
  const lines = output.map(undecorated);
  for (const {pattern, ...refusal} of refusals) {
    const words = lines.find(line => pattern.test(line));
    if (words !== undefined) return {words, ...refusal};
  }
  const words = output.findLast(line => /^(psql:.*)?(ERROR|FATAL):|\b(ERROR|FATAL)\s/.test(line));
  return words === undefined ? undefined : {words: undecorated(words), meaning: undefined};
}

const refusals: ReadonlyArray<{pattern: RegExp; meaning: string; mayGoOn?: true}> = [
  {pattern: new RegExp(`^${notRun}`), meaning: 'the command was not run'},
  {
    pattern: new RegExp(`^${notPaused}$`),
    meaning: 'the primary stays. No open transaction explains it, so read what the routers say: `pgaf logs router`',
  },
  {
    pattern: new RegExp(`^${notPaused}: `),
    meaning:
      'the pools have resumed, and the primary stays. Try again when that transaction has ended. A switchover with --anyway rolls it back',
  },
  {
    pattern: /canceling statement due to lock timeout/,
    meaning: 'another session locks the table pgautofailover.node of the monitor: end that session there, or try again',
  },
  {
    pattern: /^pgaf guard refuses: /,
    meaning: 'the election guard has undone the change: `pgaf triage` says what the cluster waits for',
  },
  {
    pattern: /couldn't find the primary node/i,
    meaning: 'there is no primary, or it is changing its state: wait until it is primary again (R13)',
  },
  {
    pattern: /promotion can only be performed when in state "secondary"/,
    meaning: 'that node is not ready to take over: wait until it is secondary (R13)',
  },
  {pattern: /is already a primary/, meaning: 'nothing had to be done'},
  {
    pattern: /a stable state must be observed|not in a stable state/,
    meaning: 'a change is under way: wait until every node is in its assigned state (R13)',
  },
  {
    pattern: /there is currently 0 candidate nodes available|is not currently possible/,
    meaning: 'no healthy standby with a candidate priority above 0 can take over: repair one first (R48)',
  },
  {
    pattern: /cannot start maintenance/,
    meaning: 'only a standby that is secondary or catchingup, with a stable primary, can go into maintenance (R48)',
  },
  {
    pattern: /cannot stop maintenance/,
    meaning: 'it is not in maintenance, or still changing its state: wait and try again',
  },
  {pattern: /Please use --allow-failover/, meaning: 'it is the primary: its maintenance is a failover'},
  {
    pattern: /number_sync_standbys when current goal state/,
    meaning:
      'the primary has to be primary or wait_primary: wait, or start a standby if it stays in apply_settings (R04)',
  },
  {
    pattern: /invalid value for number_sync_standbys/,
    meaning: 'the replication quorum has too few standbys for this',
  },
  {
    pattern: /can't set replication quorum to false/,
    meaning: 'lower number-sync-standbys first: too few would be left in the quorum',
  },
  {
    pattern: /current state for primary node .* is "apply_settings"/,
    meaning: 'another setting is being applied: wait until the primary is primary again (R04)',
  },
  {pattern: /invalid value for candidate_priority/, meaning: 'it is a number from 0 to 100'},
  {
    pattern: /No such container/,
    meaning: 'docker has no container of this name on that host: it was removed, or has another name',
  },
  {
    pattern: /Container \S+ is (restarting|paused)|container \S+ is not running/i,
    meaning: 'its container does not run: its log says why; start it first',
  },
  {pattern: /is not registered in formation/, meaning: 'the monitor has no node of this name in this formation'},
  {
    pattern: /current transaction is aborted|deadlock detected/,
    meaning: 'two changes collided on the monitor: try again (R42)',
  },
  {
    pattern: /canceling statement due to (lock|statement) timeout/,
    meaning: 'the monitor is busy with another change: try again (R42)',
  },
  {
    pattern: /Failed to wait until/,
    meaning: 'pg_autoctl stopped waiting; the change may still be under way (R14)',
    mayGoOn: true,
  },
];

function undecorated(line: string): string {
  return line
    .replace(/^\d\d:\d\d:\d\d \d+ (FATAL|ERROR|WARN|INFO)\s+/, '')
    .replace(/^psql:\S*\s*/, '')
    .replace(/^(ERROR|FATAL|NOTICE|WARNING):\s+/, '')
    .replace(/^Monitor (ERROR|DETAIL|NOTICE):\s+/, '')
    .trim();
}
