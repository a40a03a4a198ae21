import {duration} from '../../../text/duration.ts';
import {counted} from '../../../text/words.ts';
import type {BlockingTransaction} from '../../application/clients-reading.ts';
import {formatLoggedMessage, type NodeClients, recentMessages, sqlOn} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, type Fix} from '../../fixes/fix.ts';
import {isIdle} from '../../load/load-readings.ts';
import {clientName} from '../../load/statement-loads.ts';
import {isWrite} from '../../load/statement-text.ts';
import {fixToEndSession, formatBlamedSession, formatSessionState} from '../../sessions/blamed-session.ts';
import {cancelFix, lockQueueOf, readersOf} from '../../sessions/lock-queue.ts';

/** A lock wait of this length is a problem for any application. */
const longSeconds = 10;
/** This many waiting statements are a queue behind one session, and not just one slow statement. */
const manyWaits = 5;
/** This many lock timeouts in a minute are a problem. Fewer are normal for a migration that retries. */
const manyTimeouts = 5;

/** Reports statements on the primary that wait for another transaction's lock, or that repeatedly hit a lock timeout. */
export function lockFindings(served: NodeClients): readonly RuleFinding[] {
  const {node, clients} = served;
  const {blocker} = clients;
  const waits = node.postgres?.activity?.lockWaits;
  // A young transaction cannot have caused a long wait. One that waits for a standby is not to blame.
  const isInnocent =
    blocker?.kind === 'session' && (blocker.transactionSeconds < longSeconds / 2 || blocker.waitsForStandby);
  if (waits === undefined || waits.longestSeconds < longSeconds || isInnocent) return timeouts(served);
  const {count, longestSeconds, writers = 0} = waits;
  const queue = lockQueueOf(node.postgres);
  const cancel = cancelFix(node.name, queue);
  const holder = cancel === undefined ? (blocker?.kind === 'session' ? blocker : undefined) : queue?.root;
  // One statement may have waited long before the others. The last commit would not tell, because autovacuum commits too.
  const seconds = queue?.waiters[0]?.seconds;
  const isOfReads = waits.writers === 0;
  const to = isOfReads ? 'reads' : 'writes';
  const what = isOfReads && queue?.waiters.every(({text}) => !isWrite(text)) ? 'read' : 'statement';
  const waiting = what === 'read' ? readersOf(queue) || count : count;
  const root = queue?.root;
  return [
    {
      code: 'lock-waits',
      node: node.name,
      ...(holder && {cause: `${holder.role} ${holder.application}`, lockHolder: holder.pid}),
      ...(count >= manyWaits || writers > 0
        ? obstructs(to, count >= manyWaits ? 'closed' : 'partial', {seconds})
        : {...obstructs(to, 'unseen', {seconds}), severity: 'info'}),
      title: `${counted(waiting, what)} ${waiting === 1 ? 'waits' : 'wait'} for a lock on ${node.name}, the longest for up to ${duration(longestSeconds)}`,
      evidence: [
        ...(blocker === undefined ? [] : [`${node.name} itself: ${formatBlocker(blocker)}`]),
        ...(root === undefined || isIdle(root) ? [] : [`${clientName(root)} runs: ${root.text}`]),
        'only statements that need the same table or rows wait',
      ],
      remedy: cancel ?? fixOf(served, blocker),
    },
  ];
}

function formatBlocker(blocker: BlockingTransaction): string {
  if (blocker.kind === 'prepared') return 'a prepared transaction has the lock';
  return `${formatBlamedSession(blocker)} has the lock; ${formatSessionState(blocker)}`;
}

function fixOf({node}: NodeClients, blocker: BlockingTransaction | undefined): Fix {
  if (blocker === undefined)
    return 'Find the session that has the lock, and end it if it was forgotten: :sessions shows it on top';
  if (blocker.kind === 'session') return fixToEndSession(node.name, blocker);
  const list = {...sqlOn(node, 'select gid, database, owner, prepared from pg_prepared_xacts'), use: 'look' as const};
  return advice`See which one it is, ${list}. Ask its owner, then type in its database: commit prepared 'GID', or rollback prepared 'GID'`;
}

/** Reports repeated lock timeouts from the log. With a lock_timeout, no statement waits long enough for pgaf to see the wait. */
function timeouts(served: NodeClients): readonly RuleFinding[] {
  const {node} = served;
  const {oldest, slowWrites} = served.clients;
  const [message] = recentMessages(served, 'lock-timeout', longSeconds);
  const open = node.postgres?.activity?.oldestTransactionSeconds ?? 0;
  if (message === undefined || message.lastMinute < manyTimeouts || open < message.agoSeconds + longSeconds / 2)
    return [];
  // An advisory lock needs no transaction, so the oldest transaction may be one that waits for it.
  const holder = slowWrites?.holder;
  const blamed = holder ?? oldest;
  const why = holder === undefined ? 'is the oldest' : 'has a lock for which writes wait';
  const end = blamed && fixToEndSession(node.name, blamed);
  return [
    {
      code: 'lock-waits',
      node: node.name,
      ...obstructs('writes', 'partial'),
      title: `statements on ${node.name} fail, because they do not get a lock within their lock_timeout`,
      evidence: [
        formatLoggedMessage(served, message),
        `${node.name} itself: ${blamed === undefined ? `the oldest transaction began ${duration(open)} ago` : `${formatBlamedSession(blamed)} ${why}; ${formatSessionState(blamed)}`}`,
      ],
      remedy:
        (holder === undefined ? end && asConditional(end) : end) ??
        'Find the oldest transaction, and end it if it was forgotten: :sessions shows it',
    },
  ];
}
