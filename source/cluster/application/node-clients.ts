import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import type {RuleFinding} from '../assessment.ts';
import {type FixStep, fixCommand} from '../fixes/fix.ts';
import {type FixStatement, psqlCommand} from '../fixes/psql-command.ts';
import {current} from '../sample.ts';
import type {BlamedSession} from '../sessions/blamed-session.ts';
import type {ClientSelector, ClientsReading, LoggedMessage} from './clients-reading.ts';
import {formatErrorCount} from './logged-error.ts';
import {obstructs} from './obstacle.ts';
import {withOwnAddress} from './routed-clients.ts';

/** A node, with all that is known about its clients. */
export type NodeClients = {
  node: NodeEvidence;
  clients: ClientsReading;
  /** The role and the database of the application, where the configuration names them. */
  application: ClientSelector | undefined;
};

/** A reading of the clients is ignored after this many seconds. pgaf reads the clients every five seconds. */
const currentForSeconds = 15;

export function nodeClientsOf({snapshot, now}: Evidence, node: NodeEvidence): NodeClients {
  const sample = node.host?.seldom;
  const isCurrent = sample !== undefined && node.postgres !== undefined && now - sample.at < currentForSeconds * 1000;
  const read: ClientsReading = (isCurrent ? current(sample)?.clients : undefined) ?? {only: {}};
  const {blocker, oldest, replayBlocker, slowWrites, crowd} = read;
  const named = <Session extends BlamedSession>(session: Session) =>
    withOwnAddress({snapshot, now}, session, session.transactionSeconds);
  const clients = {
    ...read,
    ...(blocker?.kind === 'session' && {blocker: named(blocker)}),
    ...(oldest && {oldest: named(oldest)}),
    ...(replayBlocker && {replayBlocker: named(replayBlocker)}),
    ...(slowWrites?.holder && {slowWrites: {...slowWrites, holder: named(slowWrites.holder)}}),
    ...(crowd && {crowd: withOwnAddress({snapshot, now}, crowd, crowd.seconds)}),
  };
  return {node, clients, application: current(snapshot.login)?.party ?? snapshot.cluster.application};
}

/** An application whose login was refused tries again within this many seconds. */
const latelySeconds = 60;

/** The messages of one kind from the last minute, newest first. */
export function recentMessages(
  {clients}: NodeClients,
  kind: LoggedMessage['kind'],
  seconds = latelySeconds,
): readonly LoggedMessage[] {
  return (clients.messages ?? []).filter(message => message.kind === kind && message.agoSeconds <= seconds);
}

/** Formats a logged message as a line of evidence for a finding. */
export function formatLoggedMessage({node}: NodeClients, message: LoggedMessage): string {
  return `${message.standby ?? node.name} logged this ${formatErrorCount(message)}: ${message.text}`;
}

/** Whether two sets of clients may overlap in role, database and address. */
export function overlaps(party: ClientSelector, clients: ClientSelector): boolean {
  return (['role', 'database', 'address'] as const).every(
    key => party[key] === undefined || clients[key] === undefined || party[key] === clients[key],
  );
}

/** Whether these clients are the application: the configuration names them, or the server has no other role and database. */
export function isApplication({application, clients}: NodeClients, {role, database}: ClientSelector): boolean {
  const known = application ?? clients.only;
  return (role === undefined || role === known.role) && (database === undefined || database === known.database);
}

/**
 * The obstacle that keeps these clients from a session that can write. Other connected clients may be the application, or a part of it. Sessions in the
 * database postgres do not count, because they are usually for monitoring.
 */
export function obstacleTo(
  served: NodeClients,
  party: ClientSelector,
  refusal?: LoggedMessage,
): Required<Pick<RuleFinding, 'severity' | 'obstacle'>> {
  const {application, clients, node} = served;
  const isOurs = application === undefined ? undefined : overlaps(party, application);
  const others = (clients.sessions ?? []).filter(each =>
    isOurs === true && application !== undefined
      ? overlaps(application, each) && !overlaps(party, each)
      : !overlaps(party, each) && (each.database !== 'postgres' || party.database === 'postgres'),
  );
  const {usualRoles = []} = current(node.host?.load) ?? {};
  const isUsual =
    party.role === undefined || usualRoles.length === 0 || [clients.only.role, ...usualRoles].includes(party.role);
  if (isOurs ?? (isUsual && overlaps(party, clients.only)))
    return obstructs('sessions', others.length === 0 ? 'closed' : 'partial');
  const tries = refusal && {perMinute: perMinuteOf(refusal), seconds: refusal.firstAgoSeconds};
  const assumed =
    others.length > 0 && isOurs === false ? undefined : others.length === 0 && isOurs !== false ? 'all' : 'some';
  return obstructs('sessions', 'foreign', {...tries, ...(assumed && {assumed})});
}

/** A refusal that has just begun has not had a whole minute. */
function perMinuteOf({lastMinute, firstAgoSeconds = latelySeconds}: LoggedMessage): number {
  return (lastMinute * 60) / Math.min(60, Math.max(10, firstAgoSeconds));
}

/** Describes a set of clients: `the role shop in the database orders`. */
export function formatClientSelector({role, database}: ClientSelector): string {
  const parts = [role && `the role ${role}`, database && `the database ${database}`].filter(part => part !== undefined);
  return parts.length === 0 ? 'every role' : parts.join(' in ');
}

/** The psql command that runs these statements on the node. The user types it on the node's host. */
export function sqlOn(node: NodeEvidence, statements: string | readonly FixStatement[], database?: string): FixStep {
  return fixCommand(node.host?.name, psqlCommand(node, statements, database));
}
