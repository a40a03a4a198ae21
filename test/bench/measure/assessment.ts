import {assess} from '../../../source/cluster/assess.ts';
import type {Second} from '../../cluster/play.ts';
import type {Measure} from '../report.ts';

/** The slowest assessment in five simulated incidents. */
export async function measureAssessment(): Promise<Measure[]> {
  const {looks} = await import('../../cluster/troubled-looks.ts');
  return [
    {what: 'assessment of a troubled cluster, worst', unit: 'ms', budget: 5, console: Math.max(...looks.map(quickest))},
  ];
}

/** The fastest of several runs in milliseconds, which excludes other load on this machine. */
function quickest({snapshot, now}: Second): number {
  const times = Array.from({length: 5}, () => {
    const begin = performance.now();
    // The events are copied, so that no run profits from the cache of the previous one.
    assess({...snapshot, events: [...snapshot.events]}, now);
    return performance.now() - begin;
  });
  return Math.min(...times);
}
