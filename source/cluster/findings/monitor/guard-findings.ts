import type {Evidence} from '../../analysis/evidence.ts';
import {guardDefect} from '../../analysis/monitor/guard-state.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, fixAction} from '../../fixes/fix.ts';
import {isCreatedByPgaf} from '../../readings/containers/start-script-revision.ts';
import {latest} from '../../sample.ts';

const titles = {
  missing: 'the monitor has no election guard',
  disabled: "the monitor's election guard is disabled",
  outdated: "the monitor's election guard is outdated",
};

/** Reports a monitor whose decisions nothing checks. The fix depends on who has created it, so the finding waits for Docker's answer. */
export function guardFindings({monitor, snapshot}: Evidence): readonly RuleFinding[] {
  // A bootstrap installs the guard after the nodes have registered.
  const defect = monitor?.current === true && monitor.reading.nodes.length > 1 && guardDefect(monitor.reading);
  const host = snapshot.hosts.find(each => each.monitor !== undefined);
  const container = latest(host?.containers)?.value.find(({name}) => name === host?.monitor?.container);
  if (!defect || container === undefined) return [];
  return [
    {
      code: 'no-election-guard',
      severity: 'info',
      node: null,
      title: titles[defect],
      evidence: ['in rare cases, a failover or switchover can lose acknowledged commits'],
      remedy: advice`Install it; nothing restarts: ${fixAction(isCreatedByPgaf(container) ? 'apply' : 'install-guard')}`,
    },
  ];
}
