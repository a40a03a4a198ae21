import {problemOf} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import type {Observation} from '../recording/recording.ts';
import type {Told} from './story-line.ts';

/** When a console lost its connection to a host, and had it again. After a power cut nobody else can tell of that host. */
export class ConnectionStory {
  #lost = new Set<string>();
  #told: readonly Told[] = [];

  /** Oldest first. Another list only when there is something new. */
  get told(): readonly Told[] {
    return this.#told;
  }

  /** Looks at the hosts. This happens many times a second, so the time is asked for only when there is something to tell. */
  see(now: () => number, hosts: readonly Pick<HostSnapshot, 'name' | 'link'>[]): void {
    for (const {name, link} of hosts) {
      if (link === undefined || (problemOf(link) !== undefined) === this.#lost.has(name)) continue;
      const line = {at: now(), source: 'pgaf', about: null} as const;
      const next: Told = this.#lost.delete(name)
        ? {...line, text: `pgaf reaches ${name} again`, tone: 'good'}
        : {...line, text: `pgaf does not reach ${name}`, tone: 'bad'};
      if (next.tone === 'bad') this.#lost.add(name);
      this.#told = [...this.#told, next].slice(-mostTold);
    }
  }
}

/** A console may be open for months. */
const mostTold = 500;

/** When connections to hosts were lost and came back, according to a recording. */
export function connectionStory(observations: readonly Observation[]): readonly Told[] {
  const story = new ConnectionStory();
  for (const {at, snapshot} of observations) story.see(() => at, snapshot.hosts);
  return story.told;
}
