import type {RouterRefusal} from '../../cluster/readings/containers/router-reading.ts';
import type {Sample} from '../../cluster/sample.ts';
import {good} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {runInContainer} from '../container-command.ts';
import {pollSamples, type SamplePoller} from '../poll-samples.ts';

/** Logs in to every node as the router's check does, with the router's own variables. Prints the first line of each error after the node's name. */
export const routerLoginsScript = `
for node in $PGAF_NODES; do
  place=\${node#*=}
  psql -XAtqw -h "\${place%:*}" -p "\${place##*:}" -d 'application_name=pgaf connect_timeout=2 target_session_attrs=any' -c '' 2>&1 |
    sed -n "1s/^/\${node%%=*} /p" &
done
wait`.trim();

/** Keeps the logins that a node has refused. A node that is down or full refuses nobody in particular. */
export function parseRouterRefusals(output: string): readonly RouterRefusal[] {
  const refused =
    /password|authentication|pg_hba|does not exist|permission denied|not permitted|not currently accepting/;
  return [...output.matchAll(/^(\S+) (?:.*? failed: )?(?:FATAL: +)?(.*)$/gm)].flatMap(([, node = '', text = '']) =>
    refused.test(text) ? [{node, text}] : [],
  );
}

/** A router keeps its connections for weeks, so only a new login shows that it would be refused. pgaf tries one every five minutes. */
export function watchRouterLogins(
  place: {host: HostConnection; docker: readonly string[]; container: string},
  clock: AdapterClock,
  listener: (sample: Sample<readonly RouterRefusal[]>) => void,
): SamplePoller<readonly RouterRefusal[]> {
  return pollSamples(
    {
      source: `psql ${place.container}@${place.host.name}`,
      clock,
      async read(signal) {
        const ran = await runInContainer(place, ['sh', '-c', routerLoginsScript], {deadlineMs: 8000, signal});
        return ran.ok ? good(parseRouterRefusals(ran.value.stdout)) : ran;
      },
      restMs: refusals => (refusals.length === 0 ? 300_000 : 15_000),
      backOff: {firstMs: 30_000, maxMs: 300_000},
    },
    listener,
  );
}
