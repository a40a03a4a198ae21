import {hasOtherOwner, namedObject} from '../../cluster/causes/named-object.ts';
import type {NamedObject} from '../../cluster/readings/postgres/object-inspection.ts';
import {current, latest} from '../../cluster/sample.ts';
import {portInside} from '../../docker/containers/published-ports.ts';
import {inspectionArgv, parseObjectInspection} from '../../postgres/inspect-object.ts';
import {type HostReading, nodeOn} from './host-reading.ts';

const deadlineMs = 20_000;
/** The pause before a look at another object, and before one at the same object. */
const pauseMs = {other: 10_000, same: 120_000};

/** Looks at the object that an error or a slow statement names. Nothing runs while none is named. */
export const objectInspection: HostReading = {
  isWanted: place => nodeOn(place) !== undefined,
  start({host, docker, node, clock, seen, report}) {
    const closing = new AbortController();
    let last: {name: string | undefined; at: number} | undefined;
    let isLooking = false;
    let looking = Promise.resolve();

    async function look(object: NamedObject): Promise<void> {
      const container = latest(seen()?.containers)?.value.find(({name}) => name === node?.container);
      if (node === undefined || container === undefined) return;
      isLooking = true;
      const argv = inspectionArgv(object, docker, container, portInside(container, node.port, 'node'));
      const ran = await host.run(argv, {deadlineMs, signal: closing.signal});
      isLooking = false;
      // A look that got no answer is repeated as soon as one at another object.
      last = {name: ran.ok ? object.name : undefined, at: clock.now()};
      const value = ran.ok ? parseObjectInspection(object, ran.value.stdout) : undefined;
      if (ran.ok) report({objectLook: value && {value, at: clock.now(), source: host.name}});
    }

    return {
      see() {
        const now = seen();
        const object = now && namedObject(now);
        if (object === undefined || isLooking) return;
        // Somebody is probably correcting a wrong owner.
        const isKnown = last?.name === object.name && !hasOtherOwner(current(now?.objectLook));
        if (last === undefined || clock.now() - last.at > (isKnown ? pauseMs.same : pauseMs.other))
          looking = look(object);
      },
      lookAgain: () => looking,
      close: () => closing.abort(),
    };
  },
};
