import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {needsAnswer} from '../../outcome/outcome.ts';
import type {TimelineFact} from './timeline-event.ts';

/** Records when a console lost and regained its connection to a host. After a power cut, no other source has that host's history. */
export class ConnectionTimeline {
  #lost = new Set<string>();
  /** Each failure that was seen, by its host and its start. Recordings mix several consoles, and one may keep failing where another connects. */
  #failures: readonly string[] = [];
  #facts: readonly TimelineFact[] = [];

  /** The timeline lines, oldest first. The same array is returned until the lines change. */
  get facts(): readonly TimelineFact[] {
    return this.#facts;
  }

  /** Checks the connections to the hosts. This runs many times a second, so it calls `now` only when there is a change to record. */
  see(now: () => number, hosts: readonly Pick<HostSnapshot, 'name' | 'link'>[]): void {
    for (const {name, link} of hosts) {
      // A refused login is the trouble of one console, and says nothing about the host.
      if (link === undefined || ('error' in link && needsAnswer.includes(link.error.kind))) continue;
      const isFailed = 'error' in link;
      if (isFailed) {
        const failure = `${name} ${link.since ?? link.at}`;
        if (this.#failures.includes(failure)) continue;
        this.#failures = [...this.#failures, failure].slice(-mostFacts);
      }
      if (isFailed === this.#lost.has(name)) continue;
      const line = {at: now(), source: 'pgaf', about: null} as const;
      const next: TimelineFact = this.#lost.delete(name)
        ? {...line, text: `pgaf reaches ${name} again`, tone: 'good'}
        : {...line, text: `pgaf does not reach ${name}`, tone: 'bad'};
      if (next.tone === 'bad') this.#lost.add(name);
      this.#facts = [...this.#facts, next].slice(-mostFacts);
    }
  }
}

/** The most timeline lines that are kept, because a console may be open for months. */
const mostFacts = 500;
