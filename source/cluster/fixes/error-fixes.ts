import {duration} from '../../text/duration.ts';
import type {NodeEvidence} from '../analysis/evidence.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import {isOfDamagedPage, type LoggedError, type ServerFault} from '../application/logged-error.ts';
import type {NodeClients} from '../application/node-clients.ts';
import {current} from '../sample.ts';
import {damageFix} from './damage-fixes.ts';
import {formatPostgresLog} from './exec-command.ts';
import {advice, asConditional, type Fix, fixAction, inspectionCommand, pgafCommand} from './fix.ts';
import {resourceFix} from './resource-fixes.ts';
import {rebuildIndex} from './sql-fixes.ts';

/** The fix for a fault of the server. Each one is given only if its precondition holds. */
export function faultFix(fault: ServerFault, error: LoggedError, served: NodeClients, situation: GroupSituation): Fix {
  const {node} = served;
  const host = node.host?.name;
  switch (fault) {
    case 'index':
      return reindex(error, served, situation) ?? soundCopy(error, node, situation);
    case 'data':
    case 'file':
      return soundCopy(error, node, situation);
    case 'device':
      return advice`${soundCopy(error, node, situation)}. See what the kernel says of the disk, ${inspectionCommand(host, 'sudo dmesg | tail -n 30')}`;
    default:
      return resourceFix(fault, node) ?? unknownCause(error, node);
  }
}

/** Says that pgaf knows no cause, and where to look. */
export function unknownCause({firstAgoSeconds, count}: LoggedError, node: NodeEvidence): Fix {
  // With that many errors, the end of the log that pgaf reads may not reach back to the first one.
  const when = count < 100 ? ` about ${duration(firstAgoSeconds)} ago` : '';
  return advice`The cause is not known. Find out what has changed${when}. The log has the statements: ${formatPostgresLog(node)}`;
}

/** Rebuilds an index of the primary. */
function reindex(
  {text, database}: LoggedError,
  {node, application, clients}: NodeClients,
  {group}: GroupSituation,
): Fix | undefined {
  const index = /index "(.+)"/.exec(text)?.[1];
  const place = database ?? (application ?? clients.only).database;
  if (node.name !== group.primary?.name || index === undefined || place === undefined) return undefined;
  return advice`Build the index again from its table. Nobody can use the table until that is done, ${rebuildIndex(node, index, place)}`;
}

/** Another node has files of its own. They are no better if it reports the very same error, unless that is about a page of one file. */
function soundCopy(error: LoggedError, node: NodeEvidence, {group}: GroupSituation): Fix {
  const hasIt = ({name, host}: NodeEvidence) =>
    name !== node.name && current(host?.seldom)?.clients?.errors?.some(({text}) => text === error.text) === true;
  if (isOfDamagedPage(error)) return damageFix(node, group);
  if (group.nodes.some(hasIt))
    return advice`Another node reports the same error, so its copy is no better. Keep all files as they are, and see whether a backup is sound: ${pgafCommand('backup', 'try')}`;
  return node.name === group.primary?.name
    ? damageFix(node, group)
    : advice`If the primary works, copy its data again: ${asConditional(fixAction('reclone', node.name))}`;
}
