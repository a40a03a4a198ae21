import type {BootstrapChoices} from '../files/choices.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import type {ImageSoftware} from '../survey/image/software.ts';
import {definitionMistake} from '../survey/parameter-definitions.ts';
import {failedCheck, type HostCheck} from './host-check.ts';

const fix = 'correct `bootstrap.parameters` in the configuration';

/** The parameters that the PostgreSQL of an image refuses, in its own words. */
export function parameterRefusal({
  refusedParameters = [],
}: ImageSoftware): {message: string; remedy: string} | undefined {
  return refusedParameters.length === 0 ? undefined : {message: formatRefusals(refusedParameters), remedy: fix};
}

function formatRefusals(reasons: readonly string[]): string {
  return `PostgreSQL would refuse a parameter: ${reasons.join('; ')}`;
}

/**
 * Refuses the parameters that PostgreSQL would refuse. The image knows PostgreSQL's own, and a running node those of its extensions. An image that no
 * host has yet is asked as soon as it arrives. A recovery or an upgrade must not stop halfway for this.
 */
export function parameterChecks(
  {nodes, settings}: DesiredCluster,
  surveys: readonly HostSurvey[],
  {isRecovering, isUpgrading}: Pick<BootstrapChoices, 'isRecovering' | 'isUpgrading'>,
): readonly HostCheck[] {
  if (isRecovering || isUpgrading) return [];
  const refusals = nodes.flatMap(({host, container}) => {
    const survey = surveys.find(each => each.host === host);
    const [software, server] = [survey?.image?.software, survey?.servers.get(container)];
    const ofExtensions = Object.entries(settings.parameters).flatMap(([name, value]) =>
      server?.parameters.get(name) === value ? [] : (definitionMistake(name, value, server?.definitions ?? []) ?? []),
    );
    const reasons = [...((software?.ok && software.value.refusedParameters) || []), ...ofExtensions];
    return reasons.length === 0 ? [] : {host, reasons};
  });
  return refusals
    .slice(0, 1)
    .map(({host, reasons}) =>
      failedCheck(host, 'parameters', 'PostgreSQL accepts the parameters', formatRefusals(reasons), fix),
    );
}
