import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {isReceivingWal, lostTogether} from '../../analysis/failover/machine-loss.ts';
import {formatOutageStart, outagesInForce} from '../../analysis/hosts/planned-outage.ts';
import {staleReportSeconds} from '../../analysis/replication/writable.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {clusterClock} from '../../cluster-clock.ts';
import {advice, asConditional, fixAction} from '../../fixes/fix.ts';
import {withoutLostMachines} from '../../fixes/start-fix.ts';
import {clusterNoteOf} from '../../readings/notes/cluster-note.ts';
import {current} from '../../sample.ts';

/** Reports the VMs that an operator has taken out, has given up or may have to give up, and those that need a reboot. */
export function absenceFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  const writesWork = situations.every(
    ({group, blocked}) => group.primary?.proof.writable === true && blocked === undefined && group.open.length < 2,
  );
  const hasSplitBrain = situations.some(({group}) => group.open.length > 1);
  // The decision explains all else on that VM, unless the application needs somebody to act there.
  const explaining = (found: RuleFinding): RuleFinding => ({...found, kind: 'absent-on-purpose'});
  return [
    ...outages(evidence).map(found => (writesWork ? explaining(found) : found)),
    ...recovery(evidence, writesWork).map(({kind = 'absent-on-purpose', ...found}) =>
      hasSplitBrain ? found : {...found, kind},
    ),
    ...(writesWork ? [] : severalLost(evidence)),
    ...reboots(evidence),
  ];
}

function outages({snapshot, nodes, now}: Evidence): readonly RuleFinding[] {
  return outagesInForce(snapshot).flatMap(outage => {
    const {server} = outage;
    const node = nodes.find(({name}) => name === server);
    const host = node?.host ?? snapshot.hosts.find(({monitor}) => monitor?.container === server);
    if (host === undefined) return [];
    return {
      code: 'R54',
      severity: 'warning',
      node: node?.name ?? null,
      hosts: [host.name],
      title: `planned outage of ${host.name}, ${formatOutageStart(outage, clusterClock(snapshot, now))}`,
      evidence: [
        current(host.link) === undefined ? `${host.name} does not answer` : `${host.name} is up`,
        ...(host.monitor === undefined ? [] : ['it runs the monitor: there is no failover while it is off']),
      ],
      remedy: advice`When the work is done and ${host.name} is up: ${asConditional(fixAction('outage-end', server))}`,
    };
  });
}

function recovery({snapshot, nodeOn}: Evidence, writesWork: boolean): readonly RuleFinding[] {
  const {isRecovering, lost} = clusterNoteOf(snapshot);
  if (isRecovering)
    return [
      {
        code: 'R60',
        kind: 'recovery-under-way',
        severity: writesWork ? 'warning' : 'critical',
        node: null,
        title: "the recovery from the loss of the monitor's VM runs now, or was interrupted",
        evidence: ['until it has ended, there is no failover'],
        remedy: advice`If it runs somewhere, wait. Otherwise resume it: ${asConditional(fixAction('recover'))}`,
      },
    ];
  return lost.flatMap(({node}) => {
    const host = snapshot.hosts.find(each => node !== undefined && each.node?.container === node);
    if (host === undefined) return [];
    const replace = asConditional(fixAction('replace-node', node));
    return {
      code: 'R60',
      severity: 'warning',
      node: nodeOn(host)?.name ?? null,
      hosts: [host.name],
      title: `${host.name} was lost, and is not a member again`,
      evidence: ['until it is, the cluster has one standby fewer'],
      remedy:
        current(host.link) === undefined
          ? advice`Start ${host.name}, or an empty VM in its place. Then: ${replace}`
          : advice`${host.name} answers. Let it join, which keeps its old data: ${replace}`,
    };
  });
}

/** That pgaf reaches none of these VMs is not enough: the nodes and the monitor must have lost them too. */
function severalLost({snapshot, monitor, nodes}: Evidence): readonly RuleFinding[] {
  const recover = withoutLostMachines(snapshot);
  if (recover === undefined) return [];
  const lost = lostTogether(snapshot);
  const isHeard = nodes.some(({host, postgres, reportAge}) =>
    lost.some(each => each === host)
      ? monitor?.current === true && (reportAge ?? 0) < staleReportSeconds
      : postgres !== undefined && isReceivingWal(postgres),
  );
  if (isHeard) return [];
  const names = lost.map(({name}) => name).join(' and ');
  return [
    {
      code: 'R60',
      severity: 'warning',
      node: null,
      title: `${names} are unreachable or empty, and the rest does not continue without them`,
      evidence: ['commits that only they have are lost if the cluster continues without them'],
      remedy: advice`Bring them back if you can, which loses nothing. Only if they are lost for good: ${recover}. Then \`pgaf replace-node\` rebuilds each of their nodes`,
    },
  ];
}

function reboots({snapshot}: Evidence): readonly RuleFinding[] {
  const hosts = snapshot.hosts.filter(({boot}) => current(boot)?.needsReboot).map(({name}) => name);
  if (hosts.length === 0) return [];
  return [
    {
      code: 'R55',
      severity: 'info',
      node: null,
      title: `${fewNames(hosts)} ${hosts.length === 1 ? 'needs' : 'need'} a reboot for installed updates`,
      evidence: ['/run/reboot-required exists'],
      remedy: advice`At a quiet time: ${asConditional(fixAction('rolling-restart', undefined, {options: ['reboot']}))}`,
    },
  ];
}
