import {duration} from '../../../text/duration.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {assessRouter} from '../../analysis/routers.ts';
import type {ClosedAddress} from '../../application/attempts.ts';
import type {NodeClients} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import {lagSeconds, type RoleRunner} from '../../application/since-role-change.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, inspectionCommand} from '../../fixes/fix.ts';
import {refusalFix} from '../../fixes/resource-fixes.ts';
import {current} from '../../sample.ts';
import {type CommitActivity, isCommitting} from '../../writes/commits.ts';

/** Reports a primary that serves its open sessions, but that a new connection does not reach. */
export function connectFindings(
  evidence: Evidence,
  served: RoleRunner,
  commits: CommitActivity,
): readonly RuleFinding[] {
  return [...newSessionFindings(served), ...addressFindings(evidence, served, commits)];
}

function newSessionFindings({node, clients}: NodeClients): readonly RuleFinding[] {
  const {failures = 0, error = ''} = current(node.host?.newSession) ?? {};
  // On a busy machine, a new session may only be slow.
  if (failures < (/timeout/.test(error) ? 4 : 2)) return [];
  return [
    {
      code: 'no-new-session',
      node: node.name,
      ...obstructs('sessions', clients.sessions === undefined ? 'closed' : 'partial'),
      title: `no new session can start on ${node.name}: ${error}`,
      evidence: [`psql in its container failed ${failures} times in a row; open sessions work`],
      remedy: advice`${refusalFix(error, node)}. Do not restart the node: that would end the open sessions too`,
    },
  ];
}

function addressFindings(
  evidence: Evidence,
  {node, clients, closedAddresses}: RoleRunner,
  commits: CommitActivity,
): readonly RuleFinding[] {
  const {snapshot, now} = evidence;
  const {serverTime = 0, startedAt = 0} = node.postgres ?? {};
  const isServing = ({host: name, of, at}: ClosedAddress) => {
    const host = snapshot.hosts.find(each => each.name === name);
    const since = lagSeconds.listener + (now - at) / 1000;
    if (host === undefined) return false;
    if (of === 'node') return name === node.host?.name && (serverTime - startedAt) / 1000 >= since;
    const container = current(host.containers)?.find(each => each.name === host.router?.container);
    return (
      assessRouter(host, evidence)?.state === 'running' && (serverTime - (container?.startedAt ?? 0)) / 1000 >= since
    );
  };
  const closed = closedAddresses.filter(isServing);
  const [first] = closed;
  if (first === undefined) return [];
  const {quietSeconds} = commits;
  const isOfNode = closed.some(({of}) => of === 'node');
  const assumed = clients.sessions === undefined ? 'all' : 'some';
  return [
    {
      code: 'address-closed',
      node: node.name,
      ...obstructs('sessions', 'foreign', quietSeconds === undefined ? {} : {assumed}),
      title: `${isOfNode ? `the primary ${node.name}` : `the router on ${first.host}`} is no longer reachable from this machine`,
      evidence: [
        `${closed.map(({address, port}) => `${address}:${port}`).join(', ')}: ${first.error}, although SSH and the servers work`,
        isCommitting(commits)
          ? 'the application still writes, so this may concern only this machine, or only new connections'
          : `the application ${quietSeconds === undefined ? 'does not write now' : `last wrote ${duration(quietSeconds)} ago`}`,
      ],
      remedy: advice`Look for a new rule in the firewall of your provider, and ${inspectionCommand(closed.find(({of}) => of === 'node')?.host ?? first.host, 'sudo iptables -S')}. A switchover does not help if all VMs have the same rules`,
    },
  ];
}
