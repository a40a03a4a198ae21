import {current} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {bootScript, parseBoot} from '../../docker/machine/boot.ts';
import {pollSamples} from '../../docker/poll-samples.ts';
import type {HostReading} from './host-reading.ts';

/** Starts afresh whenever Docker answers again, which it does after every reboot. A restart of Docker may show only in the containers. */
export const machineBoot: HostReading = {
  isWanted: (_place, {containers}) => current(containers) !== undefined,
  start({host, clock, report}) {
    const poller = pollSamples(
      {
        source: `/proc on ${host.name}`,
        clock,
        async read(signal) {
          const ran = await host.run(['sh', '-c', bootScript], {deadlineMs: 8000, signal});
          return ran.ok ? parseBoot(ran.value.stdout) : ran;
        },
        restMs: () => 300_000,
        backOff: {firstMs: 2000, maxMs: 300_000},
      },
      boot => report({boot}),
    );
    return {
      refresh: poller.refresh,
      close: poller.close,
      see(more, before) {
        if (lastStartOf(more) > lastStartOf(before)) poller.refresh();
      },
    };
  },
};

function lastStartOf({containers}: Partial<HostSnapshot>): number {
  return Math.max(0, ...(current(containers) ?? []).map(({startedAt = 0}) => startedAt));
}
