import {identifier} from '../../text/quoting.ts';
import type {LoggedError} from '../application/logged-error.ts';
import {type NodeClients, sqlOn} from '../application/node-clients.ts';
import {privilegeInspectionOf} from '../causes/named-object.ts';
import type {PrivilegeInspection} from '../readings/postgres/object-inspection.ts';
import {advice, asConditional, type Fix} from './fix.ts';

/**
 * The fix for "permission denied". It grants only what the failing statements lack, and only where nobody has decided against that. It never changes an
 * owner, because row security does not apply to the owner. Undefined if pgaf has not seen the catalog.
 */
export function privilegeFix(error: LoggedError, {node}: NodeClients): Fix | undefined {
  const look = privilegeInspectionOf(node.host, error);
  if (look === undefined) return undefined;
  const {type, fullName, role, database, held, sequences} = look;
  const isCreating = /^create\b/i.test(error.statement ?? '');
  const missing =
    type === 'table' ? (error.needs ?? []).filter(each => !held.includes(each)) : [isCreating ? 'create' : 'usage'];
  if (missing.length === 0) return undefined;
  const lacks = `The role lacks ${missing.join(', ').toUpperCase()} on this ${type}`;
  const objection = objectionTo(missing, look);
  if (objection !== undefined) return `${lacks}. ${objection}`;
  const grants = [
    `grant ${missing.join(', ')} on ${type === 'table' ? '' : `${type} `}${fullName}`,
    ...(missing.includes('insert') ? sequences.map(name => `grant usage on sequence ${name}`) : []),
  ].map(grant => `${grant} to ${identifier(role)}`);
  return advice`${lacks}, which belongs to ${identifier(look.owner)}, as after a restore or a migration by that role. If it should have that, ${asConditional(sqlOn(node, grants, database))}`;
}

const ownersDecision = 'Correct the client, or let the owner decide on a GRANT';

/** Why the privileges may have been withheld on purpose. */
function objectionTo(missing: readonly string[], look: PrivilegeInspection): string | undefined {
  const {type, isChosen, isOrdinary, isShared, held, usual, ownsDatabase, policyColumn} = look;
  if (missing.includes('create')) return 'Run the migration as the owner of the schema';
  if (isChosen || held.length > 0) return `Somebody has set its privileges that way. ${ownersDecision}`;
  if (type !== 'table') return isShared ? undefined : `It was given no table that needs this. ${ownersDecision}`;
  if (!isOrdinary) return `A grant on a partition or a system table could expose hidden rows. ${ownersDecision}`;
  if (policyColumn !== undefined)
    return `Other tables limit their rows by ${identifier(policyColumn)}, but this one has no row security. Restore its policies before any GRANT`;
  if (ownsDatabase) return undefined;
  if (!missing.every(each => usual.some(privilege => privilege === each)))
    return `It has no such privilege on most other tables either. ${ownersDecision}`;
  const onlyReads = usual.every(each => each === 'select');
  return onlyReads && !isShared ? `The owner shares no other table with it. ${ownersDecision}` : undefined;
}
