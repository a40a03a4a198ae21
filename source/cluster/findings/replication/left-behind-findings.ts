import {duration} from '../../../text/duration.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {historiesOf} from '../../analysis/failover/primary-history.ts';
import {primaryOnly} from '../../analysis/replication/unreplicated-data.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import type {ExplainedCode} from '../../codes/explained-code.ts';
import {formatSqlExample} from '../../fixes/psql-command.ts';

/** For how many seconds after a change of the primary the finding is a warning, and then a note. */
const reportedFor = {warning: 600, info: 86_400};

/** Reports what the last change of the primary has left behind. */
export function leftBehindFindings({monitor, snapshot}: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  const {primary, nodes} = group;
  if (monitor?.current !== true || primary?.proof.writable !== true) return [];
  const change = historiesOf(snapshot.events).get(group.number)?.lastOutage;
  if (change?.newPrimary !== primary.name || change.oldPrimary === change.newPrimary) return [];
  const seconds = Math.max(0, (monitor.time - change.until) / 1000);
  if (seconds > reportedFor.info) return [];
  const old = nodes.find(({name}) => name === change.oldPrimary);
  return primaryOnly(old, [primary], {servers: nodes, at: change.beganAt}).map(({after, evidence, repair}) => ({
    code: 'left-behind',
    severity: seconds < reportedFor.warning ? 'warning' : 'info',
    node: primary.name,
    title: `${primary.name} became the primary ${duration(seconds)} ago: ${after}`,
    evidence: [evidence],
    remedy: repair,
  }));
}

export const leftBehindCodes = [
  {
    code: 'left-behind',
    topic: 'application',
    symptoms: ['connectionsBroke'],
    name: 'a change of the primary has left something behind',
    meaning:
      'Replication does not copy the rows of unlogged tables, or the replication slots of other programs. The finding is a warning for 10 minutes after the change, and a note for a day.',
    effect: 'Writes work. Unlogged tables began empty, and the reader of a slot has missed changes.',
    whatToDo: [
      `Let the application refill its unlogged tables. If one must keep its rows: ${formatSqlExample('alter table "TABLE" set logged')}`,
      'Create a slot again on the new primary, and let its reader copy the data again',
    ],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../../codes/finding-code.ts' {
  interface FindingCodes {
    leftBehind: typeof leftBehindCodes;
  }
}
