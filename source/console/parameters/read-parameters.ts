import type {Assessment} from '../../cluster/assessment.ts';
import {type ParametersOfNode, parametersQuery, parseParameters} from '../../postgres/setup/node-parameters.ts';
import type {Collector} from '../../watch/collector.ts';

/** The parameters of each node that answers. */
export async function readParameters(
  {sessions}: Collector,
  {nodes}: Assessment,
  configured: Readonly<Record<string, string>>,
): Promise<readonly ParametersOfNode[]> {
  const answers = nodes.map(async ({name, host}) => {
    const answer = await sessions?.ask(host ?? '', parametersQuery);
    return {node: name, parameters: parseParameters(configured, answer?.ok ? answer.value : [])};
  });
  return (await Promise.all(answers)).filter(({parameters}) => parameters.length > 0);
}
