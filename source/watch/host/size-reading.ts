import {freePart} from '../../cluster/readings/disk/disk-trend.ts';
import {current, failed, latest} from '../../cluster/sample.ts';
import {portInside} from '../../docker/containers/published-ports.ts';
import {readTableSizes} from '../../postgres/read-table-sizes.ts';
import {type HostReading, nodeOn} from './host-reading.ts';

/** Below this free part of a disk, its finding names the largest tables. They are read again after `againMs`. */
const lowPart = 0.2;
const againMs = 3_600_000;

/** Reads the sizes of the tables when somebody asks, and when the disk has become nearly full. It never polls, because it visits every file. */
export const tableSizes: HostReading = {
  isWanted: place => nodeOn(place) !== undefined && !place.once,
  start({host, docker, node, clock, seen, report}) {
    const closing = new AbortController();
    let readAt = Number.NEGATIVE_INFINITY;
    let isReading = false;

    async function read(): Promise<void> {
      const container = latest(seen()?.containers)?.value.find(({name}) => name === node?.container);
      if (node === undefined || container === undefined || isReading) return;
      [isReading, readAt] = [true, clock.now()];
      const port = portInside(container, node.port, 'node');
      const sizes = await readTableSizes({host, docker, container, port}, closing.signal);
      isReading = false;
      if (closing.signal.aborted) return;
      const [at, source] = [clock.now(), host.name];
      report({
        tableSizes: sizes.ok ? {value: sizes.value, at, source} : failed(seen()?.tableSizes, sizes.problem, at, source),
      });
    }

    return {
      see({nodeDisk}) {
        const isLow = current(nodeDisk)?.filesystems.some(each => each.holds === 'data' && freePart(each) < lowPart);
        if (isLow && current(seen()?.postgres) !== undefined && clock.now() - readAt > againMs) void read();
      },
      hear: ({kind}) => (kind === 'sizes-due' ? void read() : undefined),
      close: () => closing.abort(),
    };
  },
};
