import {duration} from '../../../text/duration.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {historiesOf} from '../../analysis/failover/primary-history.ts';
import {primaryOnly} from '../../analysis/replication/unreplicated-data.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';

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
