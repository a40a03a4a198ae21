import type {Situation} from './action.ts';

/** What actions see of a cluster. Without `docker` it is enough to say what is possible, not to plan it. */
export function situationOf(
  {snapshot, assessment, now}: Omit<Situation, 'docker'>,
  docker: Situation['docker'] = new Map(),
): Situation {
  return {snapshot, assessment, now, docker};
}
