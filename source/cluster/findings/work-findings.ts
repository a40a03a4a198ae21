import {fewNames} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import {hasNoPrimaryYet, type MissingPart, missingParts} from '../analysis/hosts/missing-parts.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {RuleFinding} from '../assessment.ts';
import {advice, asConditional, type Fix, fixAction} from '../fixes/fix.ts';
import {formatWorkNote, unfinishedWork, type WorkNote} from '../readings/notes/work-note.ts';
import {current} from '../sample.ts';

/** Reports a bootstrap or change that has not ended. One that runs is reported only while it creates the cluster. */
export function workFindings({snapshot}: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  const note = unfinishedWork(snapshot);
  if (note === undefined) return [];
  const parts = missingParts(snapshot);
  const ofServers = parts.filter(({kind}) => kind === 'server' || kind === 'maintenance');
  const writesWork = situations.some(({group}) => group.primary?.proof.writable === true);
  // The user may have gone into production with half a cluster, so an old note must not hide an incident.
  const explainsAll =
    note.phase === 'creating' &&
    ofServers.length > 0 &&
    (writesWork || hasNoPrimaryYet(snapshot)) &&
    snapshot.hosts.every(({link, containers}) => current(link) !== undefined && current(containers) !== undefined);
  if (note.isRunning && !explainsAll) return [];
  return [
    {
      code: 'unfinished-work',
      ...(explainsAll && {kind: 'unfinished-cluster'}),
      severity: 'warning',
      node: null,
      hosts: parts.map(({host}) => host),
      title: [formatWorkNote(note), ...partLines(parts)].join('; '),
      evidence: [`${note.by} began it${note.isRunning ? '' : ', and no pgaf works on it now'}`],
      remedy: note.isRunning ? 'Wait for its end' : continuation(note),
    },
  ];
}

function partLines(parts: readonly MissingPart[]): readonly string[] {
  const of = (wanted: MissingPart['kind']) => parts.filter(({kind}) => kind === wanted);
  const missing = [
    ...of('server').map(({container}) => container),
    ...(['router', 'watcher'] as const).flatMap(kind => {
      const [first, second] = of(kind);
      return first === undefined
        ? []
        : second === undefined
          ? `the ${kind} on ${first.host}`
          : `${of(kind).length} ${kind}s`;
    }),
  ];
  const resting = of('maintenance').map(({container}) => container);
  return [
    ...(missing.length === 0 ? [] : [`missing: ${missing.join(', ')}`]),
    ...(resting.length === 0 ? [] : [`still in maintenance: ${fewNames(resting)}`]),
  ];
}

function continuation({verb, operand, options, at, phase}: WorkNote): Fix {
  // The end of `update` renews the watchers, which `apply` does not.
  const isRest = phase === 'finishing' && verb !== 'bootstrap' && verb !== 'update';
  const move = isRest ? fixAction('apply') : fixAction(verb, operand, {options, ...(at !== undefined && {at})});
  // If it had just ended, the application would get yet another password.
  return advice`Continue it: ${verb === 'change-passwords' && !isRest ? asConditional(move) : move}`;
}
