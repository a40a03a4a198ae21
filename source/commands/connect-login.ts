import {hostname} from 'node:os';
import {current} from '../cluster/sample.ts';
import {decidingRules} from '../cluster/setup/access-rules.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import {type ConnectionDetails, routerUrl} from '../connect/connection-details.ts';
import {tryLogin} from '../postgres/clients/application-login.ts';
import {knock, type WriteAddress} from '../watch/watch-addresses.ts';

/** Logs in to each node from this machine, as the application and its router would, and says how that went. `direct` needs no jump host. */
export async function trySetting(
  details: ConnectionDetails,
  direct: readonly WriteAddress[],
  {hosts}: Pick<Snapshot, 'hosts'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const {user, password, database, sslMode} = details;
  const nodes = direct.filter(({of}) => of === 'node');
  if (user === undefined || password === undefined) return ['Not tried: pgaf does not know the login.'];
  if (nodes.length === 0) return ['Not tried: this machine has no direct route to the nodes.'];
  const faultOf = async (node: WriteAddress): Promise<string | undefined> => {
    const answer = await knock(node, signal);
    if ('error' in answer) return answer.error;
    // A refusal in the server's log would be reported as one of the application.
    const rules = current(hosts.find(({name}) => name === node.host)?.nodeSetup)?.server?.access;
    const login = {user, database, address: answer.from, isEncrypted: sslMode !== 'disable'};
    if (rules !== undefined && decidingRules(rules, login).every(({method}) => method === 'reject'))
      return `pg_hba.conf does not admit ${answer.from}`;
    const {result, text} = await tryLogin(routerUrl(details, node.address, node.port, password), signal);
    return ['writable', 'read-only', 'standby'].includes(result) ? undefined : text.replace(/^\S+: /, '');
  };
  const faults = await Promise.all(nodes.map(faultOf));
  const failed = nodes.flatMap(({address, port}, index) =>
    faults[index] ? `✖ ${address}:${port}: ${faults[index]}` : [],
  );
  const result = `Tried from this machine, ${hostname()}: ${user} logs in to ${nodes.length - failed.length} of ${nodes.length} nodes.`;
  if (failed.length === 0) return [result];
  return [result, ...failed, 'If the application runs here, add its address to `from`, and type pgaf apply.'];
}
