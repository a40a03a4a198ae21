import {duration} from '../../../text/duration.ts';
import {size} from '../../../text/size.ts';
import {counted} from '../../../text/words.ts';
import type {NodeEvidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {SlowWrites} from '../../application/clients-reading.ts';
import type {NodeClients} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import type {Fix} from '../../fixes/fix.ts';
import {advice, fixAction} from '../../fixes/fix.ts';
import {waitsForReplay} from '../../readings/postgres/commit-stall.ts';
import {fixToEndSession, formatBlamedSession, formatSessionState} from '../../sessions/blamed-session.ts';
import type {ClientExperience} from '../../verdict/experience.ts';
import {firstHarmful} from '../../verdict/harm.ts';
import type {CommitActivity} from '../../writes/commits.ts';

/** One or two long writes are a batch job. Three count if nothing else commits, and five count anyway. */
const piledUp = {few: 3, many: 5};
/** A server that writes this much WAL in a second works on its long statements. */
const busyWalBytes = 100_000;

/** Reports writes that pile up on the primary without an error, whatever holds them up. */
export function slowWriteFindings(
  {node, clients: {slowWrites}}: NodeClients,
  situation: GroupSituation,
  backlog: CommitActivity['backlog'],
  seen: ClientExperience,
): readonly RuleFinding[] {
  if (backlog !== undefined) return [behindBacklog(node, backlog)];
  if (slowWrites === undefined || (node.postgres?.work?.rates?.walBytes ?? 0) >= busyWalBytes) return [];
  const {count, longestSeconds, holder, wait} = slowWrites;
  // This reading is some seconds old, and a standby may have come back since.
  if (wait?.event === 'SyncRep' && node.postgres?.waitingForSyncRep === 0) return [];
  const isMany = count >= piledUp.many;
  // If one commit gets no answer from a standby, the next one gets none either.
  const isClosed = isMany || wait?.event === 'SyncRep';
  const hang = {...obstructs('writes', isClosed ? 'closed' : 'partial', {countsIf: 'quiet'}), others: 'none commits'};
  const slow = {
    ...obstructs('writes', 'partial'),
    others: seen.quietSeconds === undefined ? 'it is not known whether others commit' : 'others commit',
  };
  const met = firstHarmful([...(isClosed || count >= piledUp.few ? [hang] : []), ...(isMany ? [slow] : [])], seen);
  if (met === undefined) return [];
  const {others, ...obstruction} = met;
  return [
    {
      code: 'slow-writes',
      node: node.name,
      ...obstruction,
      title: `writes ${met === hang ? 'hang' : 'are slow'} on ${node.name}: ${formatWait(slowWrites, node)}`,
      evidence: [
        ...(holder === undefined
          ? []
          : [`${node.name} itself: ${formatBlamedSession(holder)} has the lock; ${formatSessionState(holder)}`]),
        `${node.name} itself: ${counted(count, 'write')} under way, the oldest for ${duration(longestSeconds)}; ${others}`,
      ],
      remedy: fixOf(node.name, slowWrites, situation),
    },
  ];
}

function behindBacklog({name}: NodeEvidence, {seconds, bytes}: NonNullable<CommitActivity['backlog']>): RuleFinding {
  return {
    code: 'slow-writes',
    node: name,
    ...obstructs('writes', 'closed', {isUncounted: true}),
    title: `writes hang on ${name}: they wait for standbys that are ${size(bytes)} behind`,
    evidence: [`${name} itself: WAL needs ${duration(seconds)} until a synchronous standby has it`],
    remedy:
      'Writes resume when a standby has caught up. Stop or slow down the import or migration that writes the WAL: :sessions. Do not cancel waiting commits',
  };
}

function formatWait({wait}: SlowWrites, {postgres}: NodeEvidence): string {
  if (wait === undefined) return 'they use the CPU, or wait for it';
  if (wait.event === 'advisory') return 'they wait for an advisory lock';
  if (wait.event === 'SyncRep')
    return `they wait for a standby${postgres !== undefined && waitsForReplay(postgres) ? ' to replay them (remote_apply)' : ''}`;
  return `they wait for ${isDisk(wait) ? 'the disk' : wait.kind} (${wait.event})`;
}

function isDisk({kind, event}: NonNullable<SlowWrites['wait']>): boolean {
  return kind === 'IO' || event === 'WALWrite';
}

function fixOf(node: string, {wait, holder}: SlowWrites, {tolerates, change}: GroupSituation): Fix {
  if (holder !== undefined) return fixToEndSession(node, holder);
  if (wait?.event === 'SyncRep')
    return 'Do not cancel them: the primary has stored them already. Look at the network to the standbys, and at their disks';
  // Little WAL is written, so a wait for it is the fault of this disk. Statements that read much would do so on a standby too.
  if (wait !== undefined && /^WAL(?:Sync|Write)$/i.test(wait.event) && (tolerates ?? 0) > 0 && change === undefined)
    return advice`The disk of ${node} is slow, and a standby has a disk of its own. Move the primary there: ${fixAction('switchover')}`;
  return wait !== undefined && isDisk(wait)
    ? `Look at the disk of ${node}, and see which statements use it: :sessions`
    : 'The cause is not known. See which statements they are: :sessions. If they belong to a batch job, do nothing';
}
