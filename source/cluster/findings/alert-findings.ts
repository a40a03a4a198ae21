import type {Evidence} from '../analysis/evidence.ts';
import type {Found} from '../assessment.ts';
import {isProduction} from '../environment.ts';

/** Reports a production cluster for which no receiver of alerts is configured. */
export function alertFindings({snapshot, nodes}: Evidence): readonly Found[] {
  const isSilent = snapshot.hasNoReceiver === true && isProduction(snapshot.cluster.environment);
  if (!isSilent || nodes.every(({row}) => row === undefined)) return [];
  return [
    {
      code: 'no-alerts',
      severity: 'info',
      node: null,
      title: 'nobody gets a message when this cluster fails',
      evidence: ['pg_auto_failover tells nobody about a failover, and the configuration has no `notify`'],
      remedy: 'Add `notify` to the configuration, then start the watch: `pgaf serve --install`',
    },
  ];
}
