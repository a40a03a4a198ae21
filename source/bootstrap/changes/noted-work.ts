import type {ActionOutcome, SubActionRunner} from '../../actions/action.ts';
import {missingParts} from '../../cluster/analysis/hosts/missing-parts.ts';
import {
  lastWork,
  unfinishedWork,
  type WorkCommand,
  type WorkNote,
  workNoteName,
  workNoteText,
} from '../../cluster/readings/notes/work-note.ts';
import {current} from '../../cluster/sample.ts';
import {holdWorkNote, type NoteHolder} from '../../docker/machine/hold-work-note.ts';
import type {BootstrapContext, HostInspection} from '../apply/inspect-hosts.ts';
import {hasNoData} from '../checks/backup-check.ts';
import {commandOf} from '../files/change-request.ts';
import {folderOn, hostsOf} from '../files/desired-cluster.ts';

/** The work as a continuation, if the hosts have the note of an interrupted one. Call it before the work writes its own note. */
export function resuming<Work extends BootstrapContext>(work: Work): Work {
  return {...work, choices: {...work.choices, isResumed: unfinishedWork(work.adapters.snapshot()) !== undefined}};
}

/** The command that continues a request; undefined if none may. It names the backup that was chosen, because `latest` may mean another one by then. */
export function workCommandOf({
  choices,
  backup,
}: Pick<BootstrapContext, 'choices' | 'backup'>): WorkCommand | undefined {
  const {verb} = choices;
  if (verb === 'change-application-password' || verb === 'recover' || verb === 'teardown') return undefined;
  const command = {...commandOf(choices), verb: verb === 'move-monitor' ? 'rebuild-monitor' : verb} as const;
  if (backup === undefined || !('name' in backup)) return command;
  return {...command, operand: command.operand?.includes('/') ? backup.folder : backup.name};
}

/** Runs a bootstrap. It calls `finishing` when the servers are as the configuration says. */
type Conduct = (parts: SubActionRunner, finishing: () => Promise<void>) => Promise<ActionOutcome>;

/** Notes a bootstrap on the hosts from its first change to its end, so that any pgaf can explain and continue one that was interrupted. */
export async function withWorkNote(
  work: BootstrapContext,
  found: HostInspection,
  parts: SubActionRunner,
  conduct: Conduct,
): Promise<ActionOutcome> {
  const {adapters} = work;
  const command = workCommandOf(work);
  if (command === undefined) return conduct(parts, async () => undefined);
  const noted = {...command, by: parts.situation().operator ?? 'somebody'};
  const earlier = unfinishedWork(adapters.snapshot());
  const isNew = hasNoData(found.surveys) || noted.verb === 'restore' || earlier?.phase === 'creating';
  const notes = notesOn(work, found);
  let begun: Promise<void> | undefined;
  const perform: SubActionRunner['perform'] = async (...part) => {
    begun ??= notes.write({...noted, phase: isNew ? 'creating' : 'changing'});
    await begun;
    return parts.perform(...part);
  };
  try {
    const outcome = await conduct({...parts, perform}, async () => {
      if (begun !== undefined) await notes.write({...noted, phase: 'finishing'});
    });
    // The user has read why it has failed. The note then stays only if it explains something.
    const explains = parts.signal.aborted || isNew || missingParts(adapters.snapshot()).length > 0;
    const isLeft = {done: false, refused: earlier !== undefined, failed: explains, unknown: true}[outcome.kind];
    if (!isLeft && (begun !== undefined || earlier?.isRunning === false)) await notes.write({...noted, phase: 'over'});
    return outcome;
  } finally {
    await notes.close();
  }
}

/** Ends the note of an interrupted bootstrap when the hosts have nothing left to do. */
export async function endLeftWork(work: BootstrapContext, found: HostInspection): Promise<void> {
  const earlier = unfinishedWork(work.adapters.snapshot());
  if (earlier?.isRunning !== false) return;
  const notes = notesOn(work, found);
  await notes.write({...earlier, phase: 'over'}).finally(notes.close);
}

/** A host that cannot take a note stops nothing: the other hosts have it. */
function notesOn({adapters}: BootstrapContext, {cluster}: HostInspection) {
  let serial = 0;
  let holders: readonly NoteHolder[] | undefined;
  const hold = (name: string) => {
    const host = adapters.host(name);
    const file = `${folderOn(cluster, name)}/${workNoteName(cluster.name)}`;
    return host === undefined || current(host.link()) === undefined ? [] : holdWorkNote(host, file, adapters.now);
  };
  return {
    async write(note: Omit<WorkNote, 'serial' | 'isRunning'>): Promise<void> {
      // The time outranks the note of a host that does not answer now.
      serial = Math.max(serial + 1, (lastWork(adapters.snapshot())?.serial ?? 0) + 1, adapters.now());
      holders ??= hostsOf(cluster).flatMap(hold);
      await Promise.all(holders.map(each => each.write(workNoteText({...note, serial, isRunning: true}))));
    },
    async close(): Promise<void> {
      if (holders === undefined) return;
      for (const each of holders) each.close();
      adapters.refresh();
    },
  };
}
