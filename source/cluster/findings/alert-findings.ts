import {fewNames} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {RuleFinding} from '../assessment.ts';
import {isProduction} from '../environment.ts';
import {advice, formatFix, pgafCommand} from '../fixes/fix.ts';
import {workingWatchers} from '../readings/containers/watcher-reading.ts';

const receiverSteps = advice`Correct the receiver, and test it on the machine that sends the alerts: ${pgafCommand('serve', '--test')}. Then restart monitoring: ${pgafCommand('serve', '--install')}`;
export const receiverFix = formatFix(receiverSteps);

/** Reports what keeps the messages about a cluster from their readers. The cluster itself is not affected, so the verdict stays as it is. */
export function alertFindings(evidence: Evidence): readonly RuleFinding[] {
  return [...failingReceivers(evidence), ...missingReceiver(evidence)];
}

function failingReceivers({snapshot}: Evidence): readonly RuleFinding[] {
  const ofWatchers = workingWatchers(snapshot.hosts).flatMap(({lead}) => lead?.failingReceivers ?? []);
  const failing = snapshot.failingReceivers ?? ofWatchers;
  if (failing.length === 0) return [];
  return [
    {
      code: 'receiver-fails',
      severity: 'info',
      node: null,
      title: `alerts do not reach ${fewNames(failing.map(({name}) => name))}`,
      evidence: failing.map(({why}) => why),
      remedy: hasWatchers(snapshot) ? 'Correct `notify`, then type `pgaf apply`' : receiverSteps,
    },
  ];
}

function hasWatchers({hosts}: Evidence['snapshot']): boolean {
  return hosts.some(({watcher}) => watcher !== undefined);
}

function missingReceiver({snapshot, nodes}: Evidence): readonly RuleFinding[] {
  const isSilent = snapshot.hasNoReceiver === true && isProduction(snapshot.cluster.environment);
  if (!isSilent || nodes.every(({row}) => row === undefined)) return [];
  return [
    {
      code: 'no-alerts',
      severity: 'info',
      node: null,
      title: 'nobody gets an alert when this cluster fails',
      evidence: ['pg_auto_failover alerts nobody about a failover, and the configuration has no `notify`'],
      remedy: advice`Add \`notify\` to the configuration, then ${hasWatchers(snapshot) ? 'type `pgaf apply`' : advice`start monitoring: ${pgafCommand('serve', '--install')}`}`,
    },
  ];
}
