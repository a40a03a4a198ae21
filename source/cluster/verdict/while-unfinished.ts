import {hasNoPrimaryYet, missingParts} from '../analysis/hosts/missing-parts.ts';
import type {Assessment, RuleFinding} from '../assessment.ts';
import {formatWorkNote, unfinishedWork} from '../readings/notes/work-note.ts';
import type {Snapshot} from '../snapshot.ts';
import {notCreated} from './nothing-created.ts';

/** The assessment of a cluster whose bootstrap or restore has not created all servers, or undefined. Those servers have not failed. */
export function whileUnfinished(
  snapshot: Snapshot,
  assessment: Assessment,
  found: readonly RuleFinding[],
): Assessment | undefined {
  const finding = assessment.findings.find(({code}) => code === 'unfinished-work');
  const note = unfinishedWork(snapshot);
  if (finding === undefined || note === undefined || found.every(({kind}) => kind !== 'unfinished-cluster'))
    return undefined;
  const {change: _change, countdown: _countdown, resumesInSeconds: _seconds, ...verdict} = assessment.verdict;
  const missing = missingParts(snapshot).map(({container}) => container);
  const isNew = hasNoPrimaryYet(snapshot);
  return {
    ...assessment,
    verdict: {
      ...verdict,
      level: note.isRunning ? 'changing' : isNew ? 'down' : 'degraded',
      // An application waits for a restore, but not for a new cluster.
      ...(isNew && {writable: false, toleratesFailures: 0, ...(note.verb !== 'restore' && {isCreated: false})}),
      summary: note.isRunning ? formatWorkNote(note) : `${formatWorkNote(note)}: press !, or run \`pgaf repair\``,
    },
    nodes: assessment.nodes.map(node => ({
      ...node,
      ...(missing.includes(node.container ?? '') && {condition: notCreated}),
      error: node.error && {...node.error, remedy: finding.remedy},
    })),
    // The further evidence is that of servers which do not exist yet.
    findings: [{...finding, evidence: finding.evidence.slice(0, 1)}],
  };
}
