import {setTimeout} from 'node:timers/promises';
import type {Assessment} from '../../cluster/assessment.ts';
import {current} from '../../cluster/sample.ts';
import {type ParametersOfNode, parametersQuery, parseParameters} from '../../postgres/setup/node-parameters.ts';
import type {Collector} from '../../watch/collector.ts';

const retryMs = 250;

/** The parameters of each node that answers. One late sample restarts a node's psql, which `patienceMs` waits for. */
export async function readParameters(
  {sessions, host: connectionTo}: Pick<Collector, 'sessions' | 'host'>,
  {nodes}: Assessment,
  configured: Readonly<Record<string, string>>,
  patienceMs = 0,
): Promise<readonly ParametersOfNode[]> {
  const deadline = performance.now() + patienceMs;
  async function ask(host: string): Promise<readonly string[]> {
    const answer = await sessions?.ask(host, parametersQuery);
    if (answer?.ok !== false) return answer?.value ?? [];
    const isRestarting =
      ['timeout', 'not-connected'].includes(answer.problem.kind) && current(connectionTo(host)?.link());
    return isRestarting && performance.now() < deadline ? setTimeout(retryMs, host).then(ask) : [];
  }
  const answers = nodes.map(async ({name, host}) => ({
    node: name,
    parameters: parseParameters(configured, await ask(host ?? '')),
  }));
  return (await Promise.all(answers)).filter(({parameters}) => parameters.length > 0);
}
