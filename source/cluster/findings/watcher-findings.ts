import {fewNames} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {RuleFinding} from '../assessment.ts';
import {advice, fixCommand, inspectionCommand} from '../fixes/fix.ts';
import {hungSeconds, workingWatchers} from '../readings/containers/watcher-reading.ts';
import {current} from '../sample.ts';
import type {HostSnapshot} from '../snapshot.ts';

/** Reports the watchers on the VMs that do not work. A VM that does not answer has a finding of its own. */
export function watcherFindings({snapshot: {hosts}, nodes}: Evidence): readonly RuleFinding[] {
  const others = workingWatchers(hosts).map(({host}) => host);
  const missing = hosts.filter(
    ({watcher, containers}) => watcher !== undefined && current(containers)?.every(({name}) => name !== watcher),
  );
  const isCreated = nodes.some(({row}) => row !== undefined);
  return [
    ...hosts.flatMap(host => downFinding(host, others)),
    ...(missing.length > 0 && isCreated ? [missingFinding(missing.map(({name}) => name))] : []),
  ];
}

function downFinding(
  {name: host, watcher, containers, watching}: HostSnapshot,
  others: readonly string[],
): RuleFinding[] {
  const state = current(containers)?.find(({name}) => name === watcher)?.state;
  const hangs = state === 'running' && (current(watching)?.ageSeconds ?? 0) >= hungSeconds;
  // A bootstrap passes through the last two states when it replaces a watcher.
  if (state === undefined || (!hangs && ['running', 'created', 'removing'].includes(state))) return [];
  const verb = state === 'paused' ? 'unpause' : hangs ? 'restart' : 'start';
  return [
    {
      code: 'watcher-down',
      severity: 'warning',
      node: null,
      hosts: [host],
      title: `the watcher on ${host} ${hangs ? 'hangs' : 'is down'}`,
      evidence: [
        hangs ? `it has not written its status for ${hungSeconds} s` : `its container has the state ${state}`,
        ...(others.length === 0 ? [] : [`alerts and backups continue from ${fewNames(others)}`]),
      ],
      remedy:
        state === 'restarting'
          ? advice`Read why it exits: ${inspectionCommand(host, `docker logs -t --tail 20 ${watcher}`)}`
          : [fixCommand(host, `docker ${verb} ${watcher}`)],
    },
  ];
}

function missingFinding(hosts: readonly string[]): RuleFinding {
  return {
    code: 'watcher-down',
    severity: 'info',
    node: null,
    title: `${fewNames(hosts)} ${hosts.length === 1 ? 'has' : 'have'} no watcher yet`,
    evidence: ['the configuration has `watch: true`'],
    remedy: 'Type `pgaf apply`',
  };
}
