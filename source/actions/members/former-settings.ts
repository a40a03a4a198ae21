import {ownPriority} from '../../cluster/analysis/failover/candidate-priority.ts';
import {isCreatedByPgaf} from '../../cluster/readings/containers/start-script-revision.ts';
import {type ClusterNote, clusterNoteOf, type DroppedNode} from '../../cluster/readings/notes/cluster-note.ts';
import {literal} from '../../text/quoting.ts';
import type {Progress, Situation, Step} from '../action.ts';
import {isSecondary, locateServer, monitorOf, nodeNamed, primaryOf, standbysOf} from '../checks/cluster-facts.ts';
import {monitorFunction} from '../commands.ts';
import {storeNoteSteps} from '../store-note.ts';
import {primarySettles} from './joining.ts';

/**
 * The settings that a node and its formation get back when the node joins again. A drop lowers number_sync_standbys, and a join only ever changes it
 * from 0 to 1. A node that registers gets its quorum from its command line. Undefined if the monitor's values are all that is known.
 */
function formerSettings(situation: Situation, name: string): DroppedNode | undefined {
  const [node, present] = [nodeNamed(situation, name), syncStandbysOf(situation)];
  const noted = node !== undefined && isSecondary(node) ? undefined : notedFor(situation, name);
  const others = otherQuorumStandbys(situation, name);
  const fitting = (wasInQuorum: boolean, wanted: number): DroppedNode => ({
    node: name,
    wasInQuorum,
    syncStandbys: Math.min(wanted, Math.max(0, others + Number(wasInQuorum) - 1)),
  });
  if (noted === undefined) {
    if (node === undefined || node.assignedState === 'dropped') return undefined;
    // A 0 beside a broken standby has kept writes going. It ends with the repair.
    return fitting(node.replicationQuorum, isSecondary(node) ? present : afterJoin(present, others));
  }
  const left = afterDrop(noted.syncStandbys, others);
  // Any other value is one that somebody has chosen since.
  const isUntouched = present === left || present === afterJoin(left, others);
  return fitting(noted.wasInQuorum, isUntouched ? noted.syncStandbys : present);
}

/** Notes the settings before a drop, so that any later run can restore them. The usual ones need no note. */
export function noteSettingsSteps(situation: Situation, name: string): readonly Step[] {
  const former = formerSettings(situation, name);
  if (former === undefined || !needsNote(situation, former)) return [];
  const note = withoutNode(clusterNoteOf(situation.snapshot), name);
  const dropped = [...(note.dropped ?? []), former];
  return storeNoteSteps(situation, 'note the replication settings', {...note, dropped}, hostOf(situation, name));
}

/** Restores the settings once the node is secondary, and ends their note. The monitor accepts a value only if enough standbys are in the quorum. */
export function restoreSettingsSteps(situation: Situation, name: string): readonly Step[] {
  const formation = literal(situation.snapshot.cluster.formation);
  const of = `${formation}, ${literal(name)}`;
  const again = (what: string, call: string, holds: (now: Situation) => boolean): readonly Step[] => {
    const step = monitorFunction(situation, call);
    const until = (_before: Situation, now: Situation): Progress =>
      holds(now) && monitorOf(now)?.nodes.every(each => each.reportedState === each.assignedState) === true
        ? {state: 'done', message: 'the primary has applied it'}
        : {state: 'pending', waitingFor: 'the primary to apply it'};
    const ready = (now: Situation) => primarySettles(now, nodeNamed(now, name)?.group);
    return step === undefined ? [] : [{...step, title: `restore ${what}`, ready, holds, until}];
  };
  const priority = formerPriority(situation, name);
  const ofPriority =
    priority === undefined
      ? []
      : again(
          'the candidate priority',
          `set_node_candidate_priority(${of}, ${priority})`,
          now => nodeNamed(now, name)?.candidatePriority === priority,
        );
  const former = formerSettings(situation, name);
  if (former === undefined) return ofPriority;
  const {wasInQuorum, syncStandbys} = former;
  const ofNumber = again(
    'number_sync_standbys',
    `set_formation_number_sync_standbys(${formation}, ${syncStandbys})`,
    now => syncStandbysOf(now) === syncStandbys,
  );
  const ofQuorum = again(
    'the replication quorum',
    `set_node_replication_quorum(${of}, ${wasInQuorum})`,
    now => nodeNamed(now, name)?.replicationQuorum === wasInQuorum,
  );
  const note = withoutNode(clusterNoteOf(situation.snapshot), name);
  // The same run may store a note before this one.
  const ofNote = storeNoteSteps(
    situation,
    'note that the settings are back',
    {...note, serial: note.serial + 1},
    hostOf(situation, name),
  );
  return [
    ...ofPriority,
    ...(wasInQuorum ? [...ofQuorum, ...ofNumber] : [...ofNumber, ...ofQuorum]),
    ...(needsNote(situation, former) ? ofNote : []),
  ];
}

export function hasFormerSettings(before: Situation, now: Situation, name: string): boolean {
  const [priority, former, node] = [formerPriority(before, name), formerSettings(before, name), nodeNamed(now, name)];
  if (priority !== undefined && priority !== node?.candidatePriority) return false;
  if (former === undefined) return true;
  return former.wasInQuorum === node?.replicationQuorum && former.syncStandbys === syncStandbysOf(now);
}

function formerPriority(situation: Situation, name: string): number | undefined {
  const node = nodeNamed(situation, name);
  return node === undefined || hasDeclinedElection(situation, name) ? undefined : ownPriority(node.candidatePriority);
}

/** The repair `lost-wal` sets the priority of a standby to 0 until its reclone. */
function hasDeclinedElection(situation: Situation, name: string): boolean {
  const hasLostWal = situation.assessment.findings.some(
    ({code, node}) => node === name && ['R25', 'R28'].includes(code),
  );
  const isOwn = isCreatedByPgaf(locateServer(situation, name)?.inspected);
  return hasLostWal && isOwn && nodeNamed(situation, name)?.candidatePriority === 0;
}

function needsNote(situation: Situation, {node, wasInQuorum, syncStandbys}: DroppedNode): boolean {
  const others = otherQuorumStandbys(situation, node);
  const automatic = afterJoin(afterDrop(syncStandbys, others), others);
  return !wasInQuorum || syncStandbys !== automatic || notedFor(situation, node) !== undefined;
}

function afterDrop(syncStandbys: number, otherStandbys: number): number {
  return Math.min(syncStandbys, Math.max(0, otherStandbys - 1));
}

/** The value after a standby has joined the quorum (register_node in node_active_protocol.c). */
function afterJoin(syncStandbys: number, otherStandbys: number): number {
  return syncStandbys === 0 && otherStandbys === 1 ? 1 : syncStandbys;
}

function otherQuorumStandbys(situation: Situation, name: string): number {
  const reading = monitorOf(situation);
  const standbys = reading ? standbysOf(reading, primaryOf(reading, nodeNamed(situation, name)?.group)) : [];
  return standbys.filter(node => node.name !== name && node.replicationQuorum).length;
}

function syncStandbysOf(situation: Situation): number {
  return monitorOf(situation)?.formation.numberSyncStandbys ?? 0;
}

function notedFor({snapshot}: Situation, name: string): DroppedNode | undefined {
  return clusterNoteOf(snapshot).dropped?.find(({node}) => node === name);
}

function withoutNode(note: ClusterNote, name: string): ClusterNote {
  return {...note, dropped: (note.dropped ?? []).filter(({node}) => node !== name)};
}

function hostOf(situation: Situation, name: string): string | undefined {
  return locateServer(situation, name)?.host.name;
}
