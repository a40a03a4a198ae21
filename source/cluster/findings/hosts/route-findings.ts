import type {Evidence} from '../../analysis/evidence.ts';
import type {RuleFinding} from '../../assessment.ts';
import {formatObject, objectInspectionOf} from '../../causes/named-object.ts';
import {advice, asConditional, fixCommand} from '../../fixes/fix.ts';

/** Reports a VM that sends the packets for another VM into a Docker network. */
export function routeFindings({nodes}: Evidence): readonly RuleFinding[] {
  return nodes.flatMap(({name, host}): readonly RuleFinding[] => {
    const look = objectInspectionOf(host);
    if (host === undefined || look?.kind !== 'address' || look.network === undefined) return [];
    const other = nodes.find(each => each.name !== name && [each.row?.host, each.host?.address].includes(look.name));
    if (other === undefined) return [];
    const remove = asConditional(fixCommand(host.name, `docker network rm ${look.network}`));
    return [
      {
        code: 'docker-route',
        severity: 'warning',
        node: name,
        title: `${name} cannot reach ${other.name}: the Docker network ${look.network} on ${host.name} covers its address`,
        evidence: [formatObject(look)],
        remedy: advice`Stop the containers that use ${look.network}, if there are any. Then remove it, ${remove}. Give it another subnet before you create it again. ${name} needs no restart`,
      },
    ];
  });
}
