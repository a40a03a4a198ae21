import {guardDefect, isGuarded} from '../../cluster/analysis/monitor/guard-state.ts';
import {dockerExec, dockerOn} from '../../docker/container-command.ts';
import {installGuardArgv} from '../../monitor/install-guard.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {PlanPart, SurveyedServers} from './server-steps.ts';

/** Installs or updates the election guard. A monitor that does not answer yet gets the step too, which then decides on the monitor. */
export function guardSteps({monitor: {host, container, port}}: DesiredCluster, found: SurveyedServers): PlanPart {
  if (found.monitor !== undefined && guardDefect(found.monitor) === undefined)
    return {exists: isGuarded(found.monitor) ? [`${host}: ${container} has the election guard`] : [], steps: []};
  const argv = dockerExec(dockerOn(found.docker, host), container, installGuardArgv(port), {interactive: true});
  return {exists: [], steps: [{kind: 'guard', host, container, argv}]};
}
