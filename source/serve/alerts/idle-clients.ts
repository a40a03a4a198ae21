import {type AssessedSnapshot, assess} from '../../cluster/assess.ts';
import {current} from '../../cluster/sample.ts';
import {withoutClientText} from '../../cluster/secrets/client-text.ts';

/** Assesses the cluster as if nothing were known of idle clients, which may only mean that it is night. A pause then counts once pgaf knows the nights. */
export function withoutIdleClients(seen: AssessedSnapshot): AssessedSnapshot {
  const hasStopped = seen.snapshot.hosts.some(({load}) => current(load)?.stoppedSince !== undefined);
  if (!hasStopped || seen.assessment.verdict.level === 'healthy' || seen.assessment.verdict.writable === false)
    return seen;
  const hosts = seen.snapshot.hosts.map(({load, ...host}) =>
    load === undefined
      ? host
      : {...host, load: 'value' in load ? {...load, value: {...load.value, stoppedSince: undefined}} : load},
  );
  const snapshot = {...seen.snapshot, hosts};
  return withoutClientText({...seen, snapshot, assessment: assess(snapshot, seen.now)});
}
