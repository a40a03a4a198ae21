import {mayHaveUpgradeNote} from '../../cluster/analysis/upgrade.ts';
import {isUnderWay} from '../../cluster/readings/upgrade-note.ts';
import {latest} from '../../cluster/sample.ts';
import {systemFolder} from '../../config/bootstrap-settings.ts';
import {pollSamples} from '../../docker/poll-samples.ts';
import {parseUpgradeNote, upgradeNoteScript} from '../../docker/upgrade-note.ts';
import {good} from '../../outcome/outcome.ts';
import type {HostReading} from './host-reading.ts';

/** An upgrade writes its note before it stops a container. So pgaf reads the note after every change of a container, and seldom otherwise. */
export const upgradeNote: HostReading = {
  isWanted: (_place, host) => mayHaveUpgradeNote(host),
  start({host, cluster, clock, seen, report}) {
    const folders = () => {
      const containers = latest(seen()?.containers)?.value ?? [];
      return [cluster.folder ?? [], containers.flatMap(({compose}) => compose?.directory ?? []), systemFolder].flat();
    };
    const poller = pollSamples(
      {
        source: `upgrade.json on ${host.name}`,
        clock,
        async read(signal) {
          const argv = ['sh', '-c', upgradeNoteScript, 'pgaf', cluster.name, ...new Set(folders())];
          const ran = await host.run(argv, {deadlineMs: 8000, signal});
          return ran.ok ? good(parseUpgradeNote(ran.value.stdout)) : ran;
        },
        restMs: note => (note !== null && isUnderWay(note) ? 2000 : 60_000),
        backOff: {firstMs: 2000, maxMs: 30_000},
      },
      upgrade => report({upgrade}),
    );
    return {
      refresh: poller.refresh,
      see: ({containers}) => (containers === undefined ? undefined : poller.refresh()),
      close: poller.close,
    };
  },
};
