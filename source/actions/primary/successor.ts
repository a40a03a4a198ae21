import {isBesideMonitor} from '../../cluster/analysis/failover/machine-loss.ts';
import {type UnreachedNode, unreachedNodes} from '../../cluster/application/unreached-nodes.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {literal, typedWord} from '../../text/quoting.ts';
import type {Check, CommandStep, Situation} from '../action.ts';
import {check, warning} from '../checks/check.ts';
import {candidatesOf, damageOfNode, locateServer, standbysOf} from '../checks/cluster-facts.ts';
import {perform} from '../commands.ts';

export function isOnMonitorMachine(situation: Situation, {name}: MonitorNode): boolean {
  return isBesideMonitor(situation.snapshot, locateServer(situation, name)?.host);
}

/** The standbys among which the monitor would choose the next primary. */
export function bestCandidates(reading: MonitorReading, primary: MonitorNode | undefined): readonly MonitorNode[] {
  const candidates = candidatesOf(reading, primary);
  return candidates.filter(node => node.candidatePriority === candidates[0]?.candidatePriority);
}

/** The standby that pgaf promotes by name, because the monitor might choose one that is damaged or unreachable, or an equal one on its own VM. */
export function explicitSuccessor(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
): MonitorNode | undefined {
  const sound = candidatesOf(reading, primary).filter(
    ({name}) => (damageOfNode(situation, name) ?? unreached(situation, name)) === undefined,
  );
  const ofMonitor = bestCandidates(reading, primary);
  const best =
    sound.length === 0 ? ofMonitor : sound.filter(node => node.candidatePriority === sound[0]?.candidatePriority);
  const away = best.filter(node => !isOnMonitorMachine(situation, node));
  const wanted = away.length === 0 ? best : away;
  return ofMonitor.every(node => wanted.includes(node)) ? undefined : wanted[0];
}

/** Fails if the next primary may be a node with damaged files. */
export function successorIsUndamaged(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
  target: MonitorNode | undefined,
): readonly Check[] {
  const sound = candidatesOf(reading, primary).find(({name}) => damageOfNode(situation, name) === undefined);
  return (target ? [target] : bestCandidates(reading, primary)).flatMap(({name}) => {
    const damage = damageOfNode(situation, name);
    if (damage === undefined) return [];
    return check(`damage-${name}`, false, `no damage is known on ${name}`, damage.reason, {
      fault: `the files of ${name} are damaged: ${damage.reason}`,
      remedy: sound
        ? `:promote ${typedWord(sound.name)} instead`
        : 'statements that read the page would fail there: :explain damaged-node',
    });
  });
}

export function successorOf(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
): MonitorNode | undefined {
  return explicitSuccessor(situation, reading, primary) ?? bestCandidates(reading, primary)[0];
}

/** Whether a switchover would put the primary on the monitor's VM, although the cluster survives the loss of that VM now. */
export function movesToMonitor(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode,
  next: MonitorNode,
): boolean {
  const hasOtherStandby = standbysOf(reading, primary).some(node => !isOnMonitorMachine(situation, node));
  return hasOtherStandby && isOnMonitorMachine(situation, next) && !isOnMonitorMachine(situation, primary);
}

export function staysAwayFromMonitor(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
  target: MonitorNode | undefined,
): readonly Check[] {
  const next = (target ? [target] : bestCandidates(reading, primary)).find(
    node => primary && movesToMonitor(situation, reading, primary, node),
  );
  if (next === undefined) return [];
  return [
    warning('monitor-machine', false, "the next primary is not on the monitor's VM", `${next.name} is`, {
      fault: `${next.name} is on the monitor's VM: while it is the primary, no failover follows the loss of that VM`,
    }),
  ];
}

function unreached(situation: Situation, name: string): UnreachedNode | undefined {
  return unreachedNodes(situation.snapshot).find(({host}) => host === locateServer(situation, name)?.host.name);
}

/** Fails if a router does not reach the next primary. An outdated router of a VM only warns, because the rolling change that renews it may switch over. */
export function routersFollow(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
  target: MonitorNode | undefined,
): readonly Check[] {
  const names = (target ? [target] : bestCandidates(reading, primary)).map(({name}) => name);
  const [lockout] = names.flatMap(name => unreached(situation, name) ?? []);
  if (lockout !== undefined) {
    const {fault, remedy} = lockout;
    return [check('routers', false, 'every router reaches the next primary', fault, {fault, remedy})];
  }
  const blind = situation.assessment.findings.find(
    ({code, node}) => code === 'router-disagrees' && names.includes(node ?? ''),
  );
  if (blind === undefined) return [];
  return [
    warning('routers', false, 'every router knows the next primary', blind.title, {
      fault: blind.title,
      remedy: blind.remedy,
    }),
  ];
}

export function promotionStep(situation: Situation, name: string): CommandStep | undefined {
  const {formation} = situation.snapshot.cluster;
  const call = `perform_promotion(${literal(formation)}, ${literal(name)})`;
  return perform(situation, call, ['promotion', '--formation', formation, '--name', name]);
}
