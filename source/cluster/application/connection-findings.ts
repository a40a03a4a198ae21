import {literal} from '../../text/quoting.ts';
import type {Found} from '../assessment.ts';
import {containerWord} from '../remedies/exec-command.ts';
import {advice, inCase, look, type Remedy} from '../remedies/remedy.ts';
import {problemLines} from '../verdict/node-facts.ts';
import {logged, quote, type Served, sqlOn, stopsAll, stopsSome} from './served.ts';

/** pgaf warns when this part of the allowed connections is in use. */
const crowded = 0.95;

/** A server with hardly any free connection. Of the primary, it stops the application. */
export function connectionFindings(served: Served, isPrimary: boolean): readonly Found[] {
  const {name, problem, postgres} = served.node;
  const full = `PostgreSQL of ${name} has no free connection: new clients are refused, open sessions work`;
  const finding = {code: 'connections', node: name, severity: 'warning', remedy: remedyOf(served)} as const;
  if (problem?.kind === 'no-free-connection') {
    const evidence = [...problemLines(problem), 'those for superusers are in use too, so pgaf cannot look inside'];
    return [{...finding, ...(isPrimary ? stopsAll : {}), title: full, evidence}];
  }
  const {used = 0, allowed = 0} = postgres?.activity?.connections ?? {};
  if (allowed <= 0 || used < allowed * crowded) return [];
  const [refusal] = logged(served, 'full');
  const [most] = served.clients.sessions ?? [];
  // A pool may be just as large as the server allows: then nobody is refused.
  // libpq gives up at a standby that refuses it, so there only those fail whose URL names it before the primary.
  const [ofFull, ofRefusing] = isPrimary ? [stopsSome, stopsAll] : [{}, stopsSome];
  const harm = refusal === undefined ? ofFull : ofRefusing;
  return [
    {
      ...finding,
      ...(used >= allowed ? harm : {}),
      title: used >= allowed ? full : `PostgreSQL of ${name} has only ${allowed - used} free connections`,
      evidence: [
        `${name} itself: ${Math.min(used, allowed)} of ${allowed} connections are in use`,
        ...(most === undefined ? [] : [`${most.count} are of the role ${most.role} from ${most.address}`]),
        ...(refusal === undefined ? [] : [quote(served, refusal)]),
      ],
    },
  ];
}

function remedyOf({node, clients}: Served): Remedy {
  const [most] = clients.sessions ?? [];
  if (most === undefined) {
    const top = look(node.host?.name, `docker top ${containerWord(node)}`);
    return advice`See which role and address have the connections, ${top}. Restart that application. :explain connections shows how to end sessions that stay`;
  }
  const from = most.address === 'local' ? 'client_addr is null' : `host(client_addr) = ${literal(most.address)}`;
  const theirs = `usename = ${literal(most.role)} and ${from} and pid <> pg_backend_pid() and wait_event is distinct from 'SyncRep'`;
  const end = sqlOn(node, `select count(pg_terminate_backend(pid)) from pg_stat_activity where ${theirs}`);
  return advice`Restart the application that connects as ${most.role} from ${most.address}. If its sessions stay, end them, which rolls back their transactions, ${inCase(end)}`;
}
