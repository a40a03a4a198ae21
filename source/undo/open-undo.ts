import type {Action, StepTools} from '../actions/action.ts';
import {folderOf} from '../backup/tasks/newest-backup.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {interrupted} from '../exec/program.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {untilAborted} from '../scheduling/timer.ts';
import type {SshPrompter} from '../ssh/ask.ts';
import {utcText} from '../text/utc-text.ts';
import {collect} from '../watch/collect.ts';
import type {Collector} from '../watch/collector.ts';
import {answerMs} from '../watch/settled.ts';
import {openCopy, type UndoCopy} from './copy/open-copy.ts';
import {
  backupWithoutWalAt,
  endOf,
  findUndoSources,
  formerBackupAt,
  type UndoSources,
  undoWindowOf,
} from './find-sources.ts';
import {leftoversAction} from './leftovers.ts';
import {firstCommitAfter, listLosses} from './list-losses.ts';
import type {LossList} from './loss.ts';
import type {UndoContext} from './undo-context.ts';
import type {UndoTarget} from './undo-target.ts';
import {despiteRecycling} from './wal/recycled.ts';

/** The steps of an undo, for the command and for the console. Each of them asks the nodes again for their WAL. */
export type Undo = {
  list(tools: StepTools): Promise<Outcome<LossList>>;
  /** The first commit after a time. Without the WAL of that time, it is the end of the last backup before it. */
  after(time: number, tools: StepTools): Promise<Outcome<{lsn: UndoTarget['lsn']} | {backupAt: number}>>;
  /** The copy lives until its signal aborts, its action has run, or `close`. */
  copy(moment: UndoTarget, tools: StepTools, isWhole?: boolean): Promise<Outcome<UndoCopy>>;
  leftovers(signal: AbortSignal): Promise<Outcome<Action>>;
  close(): Promise<void>;
};

export function openUndo(cluster: ClusterConfiguration, collector: Collector): Undo {
  const copies: Promise<Outcome<UndoCopy>>[] = [];

  async function withWays<T>(tools: StepTools, use: (work: UndoContext, ways: UndoSources) => Promise<Outcome<T>>) {
    await untilAborted(collector.settled(answerMs), tools.signal);
    const work = {...tools, cluster, collector, folder: folderOf(cluster)};
    return despiteRecycling(async () => {
      const ways = tools.signal.aborted ? interrupted : await findUndoSources(work);
      return ways.ok ? use(work, ways.value) : ways;
    });
  }

  async function close(): Promise<void> {
    for (const copy of await Promise.all(copies.splice(0))) if (copy.ok) await copy.value.remove();
  }

  return {
    list: tools => withWays(tools, listLosses),
    after: (time, tools) =>
      withWays(tools, async (work, ways): ReturnType<Undo['after']> => {
        const backup = backupWithoutWalAt(ways, time);
        if (backup !== undefined) return good({backupAt: endOf({backup})});
        if (formerBackupAt(ways, time) !== undefined) return good({lsn: undefined});
        const reach = Math.min(
          undoWindowOf(ways),
          ...[...ways.former, ...ways.withoutWal].map(backup => endOf({backup})),
        );
        if (time < reach)
          return bad('configuration', `undo reaches back to ${utcText(reach)}, and not to ${utcText(time)}`);
        const lsn = await firstCommitAfter(work, ways, time);
        return lsn.ok ? good({lsn: lsn.value}) : lsn;
      }),
    copy(moment, tools, isWhole) {
      // The disk has space for only one.
      const copy = close().then(() => withWays(tools, (work, ways) => openCopy(work, ways, moment, isWhole)));
      copies.push(copy);
      return copy;
    },
    async leftovers(signal) {
      await untilAborted(collector.settled(answerMs), signal);
      return leftoversAction({cluster, collector, signal});
    },
    close,
  };
}

/** An undo with its own connections, because a transfer would delay the readings of a console. */
export function connectUndo(cluster: ClusterConfiguration, ask: SshPrompter): Undo {
  const collector = collect(cluster, {now: Date.now, random: Math.random, ask, readOnly: true});
  const undo = openUndo(cluster, collector);
  return {...undo, close: () => undo.close().finally(() => collector.close())};
}
