import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {loadOf, type Slowdown} from '../load/node-load.ts';
import {askedAt, current} from '../sample.ts';
import type {ClosedAddress, LoginAttempt} from './attempts.ts';
import {isOfServer, type LoggedError, ofWalReceiver} from './logged-error.ts';
import {type NodeClients, nodeClientsOf} from './node-clients.ts';

/** What clients have met on a node since the monitor last changed its state. */
export type RoleRunner = NodeClients & {
  /** pgaf's own login as the application. */
  login: LoginAttempt | undefined;
  /** For how many seconds the commits of `:probe` have failed. */
  probeSeconds: number;
  /** default_transaction_read_only is on for the whole server. */
  isReadOnly: boolean;
  closedAddresses: readonly ClosedAddress[];
  slowdown: Slowdown | undefined;
  /** The routers have had the time to follow. */
  isRouted: boolean;
};

/** How many seconds each of these may lag behind a new state. A router needs about one, and pgaf needs more to notice. */
export const lagSeconds = {readOnly: 3, router: 8, listener: 10} as const;

/** Drops the evidence from before a node's change of role, so that no rule has to. The facts still show it. */
export function inPresentRole(evidence: Evidence, node: NodeEvidence, isPrimary: boolean): RoleRunner {
  const {snapshot, now} = evidence;
  const {login, probe} = snapshot;
  const roleSeconds = node.stateAge ?? Number.POSITIVE_INFINITY;
  const ago = (at = now) => (now - at) / 1000;
  const isInRole = (agoSeconds: number, lag = 0) => agoSeconds + lag <= roleSeconds;
  // Damage does not go away with a role.
  const counts = (error: LoggedError) =>
    isOfServer(error) ||
    (isInRole(error.agoSeconds + ago(node.host?.seldom?.at)) &&
      !(isPrimary && error.severity === 'FATAL' && ofWalReceiver.test(error.text)));
  const served = nodeClientsOf(evidence, node);
  const attempt = current(login);
  const loginAgo = login !== undefined && 'value' in login ? ago(askedAt(login)) : 0;
  const slowdown = loadOf(node.host, now)?.slowdown;
  return {
    ...served,
    clients: {...served.clients, errors: (served.clients.errors ?? []).filter(counts)},
    login: attempt?.result === 'untried' || isInRole(loginAgo) ? attempt : undefined,
    probeSeconds: probe?.node === node.name ? Math.min(ago(probe.since), roleSeconds) : 0,
    isReadOnly: node.postgres?.readOnly === true && isInRole(node.lastAnswerAge ?? 0, lagSeconds.readOnly),
    closedAddresses: (snapshot.closedAddresses ?? []).filter(({at}) => isInRole(ago(at), lagSeconds.listener)),
    slowdown: isPrimary || slowdown?.of !== 'write' ? slowdown : undefined,
    isRouted: isInRole(0, lagSeconds.router),
  };
}
