import type {Situation} from '../actions/action.ts';
import {situationOf} from '../actions/context.ts';
import {assess} from '../cluster/assess.ts';
import {type ClusterConfiguration, dockerByHost} from '../config/configuration.ts';
import type {Collector} from './collector.ts';

/** What actions see of a cluster that is being watched, judged at each call. */
export function currentSituation(
  configuration: Pick<ClusterConfiguration, 'hosts'>,
  {snapshot}: Pick<Collector, 'snapshot'>,
): () => Situation {
  const docker = dockerByHost(configuration);
  return () => {
    const now = Date.now();
    const seen = snapshot();
    return situationOf({snapshot: seen, assessment: assess(seen, now), now}, docker);
  };
}
