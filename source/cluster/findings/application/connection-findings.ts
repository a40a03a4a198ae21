import {formatLoggedMessage, type NodeClients, recentMessages} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, type Fix, fixAction} from '../../fixes/fix.ts';
import {fixToEndSession} from '../../sessions/blamed-session.ts';
import {problemDetailLines} from '../../verdict/node-facts.ts';

/** pgaf warns when this fraction of the allowed connections is in use. */
const crowded = 0.95;

/** Reports a server with almost no free connection. On the primary, that stops the application. */
export function connectionFindings(served: NodeClients, isPrimary: boolean): readonly RuleFinding[] {
  const {name, problem, postgres} = served.node;
  const full = `PostgreSQL of ${name} has no free connection: new clients are refused, open sessions work`;
  const finding = {code: 'connections', node: name, severity: 'warning', remedy: fixOf(served)} as const;
  if (problem?.kind === 'no-free-connection') {
    const evidence = [
      ...problemDetailLines(problem),
      'those for superusers are in use too, so pgaf sees only the list of processes',
    ];
    return [{...finding, ...(isPrimary ? obstructs('sessions', 'closed') : {}), title: full, evidence}];
  }
  const {used = 0, allowed = 0} = postgres?.activity?.connections ?? {};
  if (allowed <= 0 || used < allowed * crowded) return [];
  const [refusal] = recentMessages(served, 'full');
  // A full server may refuse nobody, because a pool can be exactly as large as the limit. libpq gives up at a standby that refuses it, so a full
  // standby stops only the clients whose URL lists that standby before the primary.
  const sign = isPrimary && refusal !== undefined ? 'closed' : 'partial';
  return [
    {
      ...finding,
      ...(used >= allowed && (isPrimary || refusal !== undefined) ? obstructs('sessions', sign) : {}),
      resource: 'connections',
      title: used >= allowed ? full : `PostgreSQL of ${name} has only ${allowed - used} free connections`,
      evidence: [
        `${name} itself: ${Math.min(used, allowed)} of ${allowed} connections are in use`,
        ...(refusal === undefined ? [] : [formatLoggedMessage(served, refusal)]),
      ],
    },
  ];
}

/** Advises ending the lock holder if many sessions wait for a lock. Ending the waiting sessions would not help, because new ones would queue. */
function fixOf({node, clients: {crowd, blocker}}: NodeClients): Fix {
  const waiting = node.postgres?.activity?.lockWaits?.count ?? 0;
  if (blocker?.kind === 'session' && waiting >= (crowd?.count ?? 0) / 2)
    return advice`${waiting} of them wait for a lock. ${fixToEndSession(node.name, blocker)}`;
  if (crowd === undefined) return 'See who has the connections with :sessions, and end those that nobody needs';
  const end = fixAction('terminate-like', node.name, {value: crowd.pid});
  return advice`End these ${crowd.count} sessions, which rolls back their transactions: ${end}. Then repair the program that opens them`;
}
