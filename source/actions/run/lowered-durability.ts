import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import {latest} from '../../cluster/sample.ts';
import type {MonitorNode} from '../../cluster/servers/monitor-reading.ts';
import {typedWord} from '../../text/quoting.ts';
import type {ActionOutcome, Situation} from '../action.ts';
import {isSecondary} from '../checks/cluster-facts.ts';

/** Adds to the outcome of an action that has not succeeded what it has left lower than it was, and how to restore that. */
export function withLoweredDurability(outcome: ActionOutcome, before: Situation, now: Situation): ActionOutcome {
  const [was, is] = [before, now].map(({snapshot}) => latest(snapshot.monitor)?.value);
  if (outcome.kind === 'done' || was === undefined || is === undefined) return outcome;
  const rowOf = (name: string) => is.nodes.find(node => node.name === name);
  const quorum = was.nodes.filter(node => node.replicationQuorum && node.assignedState !== 'dropped');
  const losses = quorum.flatMap(node => lossOf(node, rowOf(node.name)) ?? []);
  const [from, to] = [was.formation.numberSyncStandbys, is.formation.numberSyncStandbys];
  if (to >= from && losses.length === 0) return outcome;
  const effect = to === 0 ? ', so commits do not wait while no standby is healthy' : '';
  const lower = [
    ...losses.map(({what}) => what),
    ...(to < from ? [`number_sync_standbys is ${to} instead of ${from}${effect}`] : []),
  ];
  const outage = clusterNoteOf(now.snapshot).outages.find(({until}) => until === undefined);
  // A node that joins again brings the number back.
  const raise = to < from && !losses.some(({joins}) => joins) ? [`:set sync-standbys ${from}`] : [];
  const steps =
    outage !== undefined && !losses.some(({joins}) => joins)
      ? [`:outage end ${typedWord(outage.server)}`]
      : [...losses.map(({step}) => step), ...raise];
  const line = `Durability is lower now: ${lower.join('; ')}. To restore it, correct the cause, then: ${steps.join(', then ')}`;
  return {...outcome, message: `${outcome.message}\n${line}`};
}

function lossOf(
  was: MonitorNode,
  is: MonitorNode | undefined,
): {what: string; step: string; joins: boolean} | undefined {
  const {name} = was;
  const word = typedWord(name);
  if (is === undefined) return {what: `${name} is dropped`, step: `:rejoin ${word}`, joins: true};
  if (is.assignedState === 'dropped') return {what: `${name} is dropped`, step: `:reclone ${word}`, joins: true};
  if (isSecondary(was) && ['init', 'wait_standby'].includes(is.reportedState))
    return {what: `${name} is no standby yet, and cannot acknowledge commits`, step: `:reclone ${word}`, joins: true};
  return is.replicationQuorum
    ? undefined
    : {what: `${name} is out of the quorum`, step: `:set ${word} quorum on`, joins: false};
}
