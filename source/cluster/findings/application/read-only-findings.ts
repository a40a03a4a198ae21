import {identifier} from '../../../text/quoting.ts';
import type {ClientSelector, LoginRestriction} from '../../application/clients-reading.ts';
import {
  formatClientSelector,
  formatLoggedMessage,
  isApplication,
  type NodeClients,
  obstacleTo,
  overlaps,
  recentMessages,
  sqlOn,
} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RoleRunner} from '../../application/since-role-change.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, fixAction} from '../../fixes/fix.ts';
import {canTakeWrites} from '../../replication-state.ts';

const parameter = 'default_transaction_read_only';

/** Reports a primary on which transactions begin read-only, either for everybody or for one role or database. */
export function readOnlyFindings(served: RoleRunner): readonly RuleFinding[] {
  return served.node.postgres?.readOnly === true ? ofServer(served) : ofParty(served);
}

function ofServer({node, isReadOnly}: RoleRunner): readonly RuleFinding[] {
  const {row, name} = node;
  if (!isReadOnly || row === undefined || !canTakeWrites(row.reportedState)) return [];
  const command = sqlOn(node, [`alter system set ${parameter} = off`, 'select pg_reload_conf()']);
  return [
    {
      code: 'read-only',
      node: name,
      ...obstructs('sessions', 'closed'),
      title: `${name} is the primary, but it is read-only: ${parameter} is on`,
      evidence: [
        `${name} itself: the parameter is on for the whole server`,
        `monitor: ${name} ${row.reportedState}, no promotion is under way`,
      ],
      remedy: advice`If nobody needs it read-only, switch it off, ${asConditional(command)}`,
    },
  ];
}

function ofParty(served: NodeClients): readonly RuleFinding[] {
  const {node, clients, application} = served;
  const settings = (clients.barriers ?? []).filter(({kind}) => kind === 'read-only' || kind === 'read-write');
  const closed = settings.filter(each => each.kind === 'read-only' && !hasException(each, settings, application));
  const own = closed.find(each => isApplication(served, each));
  const [refusal] = recentMessages(served, 'read-only');
  // Read-only roles are common. The log does not say who was refused, so a read-only database is the more likely cause.
  const barrier = own ?? closed.find(({role}) => role === undefined) ?? (refusal && closed[0]);
  if (barrier === undefined) return [];
  const isGuess = own === undefined && barrier.role !== undefined && application !== undefined;
  const met =
    (own ?? refusal) === undefined || isGuess ? {severity: 'info' as const} : obstacleTo(served, barrier, refusal);
  const isOwnClosed = closed.some(each => overlaps(each, {database: 'postgres'}) && each.role === undefined);
  const reset = [...(isOwnClosed ? [`set ${parameter} = off`] : []), `alter ${target(barrier)} reset ${parameter}`];
  return [
    {
      code: 'read-only',
      node: node.name,
      ...met,
      title: `${formatClientSelector(barrier)} is read-only: ${parameter} is on`,
      evidence: [
        `${node.name} itself: it was set with ALTER ${barrier.role === undefined && barrier.database !== undefined ? 'DATABASE' : 'ROLE'}`,
        ...(refusal === undefined ? [] : [formatLoggedMessage(served, refusal)]),
      ],
      remedy: isGuess
        ? 'That role is not the application, so this is probably intended. If not: :explain read-only'
        : advice`If nobody needs it read-only, switch it off, ${asConditional(sqlOn(node, reset))}${clients.askingPools?.some(({isOnVm}) => isOnVm) ? advice`. Then: ${asConditional(fixAction('renew-pools'))}` : ''}. Then restart the application: open sessions stay read-only`,
    },
  ];
}

/** Whether a read-write setting overrides a read-only one. A role's setting beats a database's, and a setting for both beats either. */
function hasException(
  barrier: LoginRestriction,
  settings: readonly LoginRestriction[],
  application: ClientSelector | undefined,
): boolean {
  const weight = ({role, database}: ClientSelector) => (role === undefined ? 0 : 2) + (database === undefined ? 0 : 1);
  return settings.some(
    each =>
      each.kind === 'read-write' &&
      weight(each) > weight(barrier) &&
      overlaps(each, barrier) &&
      overlaps(each, application ?? {}),
  );
}

function target({role, database}: ClientSelector): string {
  if (role === undefined) return database === undefined ? 'role all' : `database ${identifier(database)}`;
  return `role ${identifier(role)}${database === undefined ? '' : ` in database ${identifier(database)}`}`;
}
