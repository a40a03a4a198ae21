import {createObserver} from '../../source/simulator/model/observer.ts';
import type {World} from '../../source/simulator/model/world.ts';
import type {NamedContainerEvent} from '../../source/triage/timeline/container-facts.ts';
import type {TimelineSources} from '../../source/triage/timeline/event-timeline.ts';
import {entriesOf} from '../logs/read-entries.ts';

/** Collects what a simulated cluster leaves behind from now on: the monitor's events, Docker's, and the logs. */
export function watchWorld(world: World): {
  sources(): Required<Omit<TimelineSources, 'hosts' | 'audit' | 'facts' | 'gaps' | 'restarts'>>;
} {
  const observer = createObserver(world);
  const containers: NamedContainerEvent[] = [];
  world.listen(happening => {
    if (happening.kind !== 'docker') return;
    const {at, container, action, exitCode} = happening;
    containers.push({name: container, event: {at, container, action, ...(exitCode === undefined ? {} : {exitCode})}});
  });
  return {
    sources: () => ({
      events: observer.snapshot().events,
      containers,
      logs: world.hosts().flatMap(({name: host}) =>
        world.containers(host).flatMap(({name}) => {
          const text = world.lines(host, name).map(line => `${new Date(line.at).toISOString()} ${line.text}\n`);
          return entriesOf(text.join('')).map(entry => ({entry, name}));
        }),
      ),
    }),
  };
}
