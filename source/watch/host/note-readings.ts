import {mayHaveNotes} from '../../cluster/readings/containers/start-script-revision.ts';
import {isUpgradeRunning} from '../../cluster/readings/notes/upgrade-note.ts';
import {workNoteName} from '../../cluster/readings/notes/work-note.ts';
import {latest, type Sample} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {systemFolder} from '../../config/bootstrap-settings.ts';
import {parseUpgradeNote, upgradeNoteScript} from '../../docker/machine/upgrade-note.ts';
import {parseWorkNotes, readWorkNoteScript} from '../../docker/machine/work-note.ts';
import {pollSamples} from '../../docker/poll-samples.ts';
import {good} from '../../outcome/outcome.ts';
import type {HostReading} from './host-reading.ts';

/** A note in the folder of the cluster. Its script gets `nameOf` the cluster, and the folders. */
type NoteOnHost<Note> = {
  what: string;
  script: string;
  nameOf(cluster: string): string;
  parse(output: string): Note | null;
  isOpen(note: Note): boolean;
  sampleOf(host: HostSnapshot): Sample<Note | null> | undefined;
  inSnapshot(sample: Sample<Note | null>): Partial<HostSnapshot>;
};

/** Work writes its note before it changes a container. So pgaf reads the note after every change of a container, and seldom otherwise. */
function noteReading<Note>({what, script, nameOf, parse, isOpen, sampleOf, inSnapshot}: NoteOnHost<Note>): HostReading {
  return {
    // An open note is read until it has ended. Otherwise its last sample would say for ever that the work runs.
    isWanted(_place, host) {
      const note = latest(sampleOf(host))?.value;
      return mayHaveNotes(host) || (note !== undefined && note !== null && isOpen(note));
    },
    start({host, cluster, clock, seen, report}) {
      const folders = () => {
        const containers = latest(seen()?.containers)?.value ?? [];
        return [cluster.folder ?? [], containers.flatMap(({compose}) => compose?.directory ?? []), systemFolder].flat();
      };
      // On an empty host, minutes may pass between the note and the first container.
      const isEmpty = () => latest(seen()?.containers)?.value.length === 0;
      const poller = pollSamples(
        {
          source: `${what} on ${host.name}`,
          clock,
          async read(signal) {
            const argv = ['sh', '-c', script, 'note', nameOf(cluster.name), ...new Set(folders())];
            const ran = await host.run(argv, {deadlineMs: 8000, signal});
            return ran.ok ? good(parse(ran.value.stdout)) : ran;
          },
          restMs: note => ((note !== null && isOpen(note)) || isEmpty() ? 2000 : 60_000),
          backOff: {firstMs: 2000, maxMs: 30_000},
        },
        sample => report(inSnapshot(sample)),
      );
      return {
        refresh: poller.refresh,
        see: ({containers}) => (containers === undefined ? undefined : poller.refresh()),
        close: poller.close,
      };
    },
  };
}

export const upgradeNote = noteReading({
  what: 'upgrade.json',
  script: upgradeNoteScript,
  nameOf: cluster => cluster,
  parse: parseUpgradeNote,
  isOpen: isUpgradeRunning,
  sampleOf: ({upgrade}) => upgrade,
  inSnapshot: upgrade => ({upgrade}),
});

export const workNote = noteReading({
  what: 'the note of the last change',
  script: readWorkNoteScript,
  nameOf: workNoteName,
  parse: parseWorkNotes,
  isOpen: ({phase}) => phase !== 'over',
  sampleOf: ({work}) => work,
  inSnapshot: work => ({work}),
});
