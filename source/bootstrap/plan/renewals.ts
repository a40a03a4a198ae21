import {primaryOf} from '../../actions/checks/cluster-facts.ts';
import {isOutdatedStartScript} from '../../cluster/readings/containers/start-script-revision.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {composeFile, registrationOnly} from '../files/compose-file.ts';
import {configurationLabel, isCreatedByBootstrap} from '../files/compose-project.ts';
import {type ComposeService, recordOf, serviceIn} from '../files/compose-services.ts';
import type {DesiredCluster, DesiredContainer} from '../files/desired-cluster.ts';
import {passwordMount} from '../files/password-file.ts';
import type {ContainerSurvey, HostSurvey} from '../survey/host/facts.ts';
import {loweredParameters} from '../survey/lowered-parameters.ts';
import {restartingParameters} from './server-parameters.ts';

/** A container that has to be recreated to match the configuration, with the reason. `id` is the id of the present container. */
export type ContainerRecreation = {
  host: string;
  container: string;
  id: string;
  reason: string;
  isForImage?: true;
  /** Only its PostgreSQL has to be restarted. */
  keepsContainer?: true;
};

const otherImage = 'it runs';
const forParameters = 'PostgreSQL has to be restarted for';

/**
 * The containers that have to be recreated: the monitor, the standbys, the primary. A standby does not start with a lower limit than its primary has, so
 * a lowered parameter counts only for a plan that `lowersFirst` on the primary.
 */
export function renewalsOf(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
  lowersFirst = false,
): readonly ContainerRecreation[] {
  const primary = monitor === undefined ? undefined : primaryOf(monitor)?.name;
  const nodes = cluster.nodes.toSorted((a, b) => Number(a.container === primary) - Number(b.container === primary));
  const lowered = loweredParameters(cluster, surveys, monitor).map(({name}) => name);
  return [cluster.monitor, ...nodes].flatMap(wanted => {
    const survey = surveys.find(each => each.host === wanted.host);
    const found = survey?.containers.get(wanted.container);
    const reason =
      survey === undefined || found === undefined || !isCreatedByBootstrap(cluster, found)
        ? undefined
        : reasonOf(cluster, wanted, survey, found, monitor, lowersFirst && wanted.container !== primary ? [] : lowered);
    return reason === undefined || found === undefined
      ? []
      : [
          {
            host: wanted.host,
            container: wanted.container,
            id: found.id,
            reason,
            ...(reason.startsWith(otherImage) && {isForImage: true}),
            ...(reason.startsWith(forParameters) && {keepsContainer: true}),
          },
        ];
  });
}

function reasonOf(
  cluster: DesiredCluster,
  {host, container}: DesiredContainer,
  survey: HostSurvey,
  found: ContainerSurvey,
  monitor: MonitorReading | undefined,
  lowered: readonly string[],
): string | undefined {
  if (found.image !== cluster.image) return `${otherImage} ${found.image}, not ${cluster.image}`;
  if (survey.image !== undefined && found.imageId !== undefined && found.imageId !== survey.image.id)
    return `${otherImage} an older ${cluster.image} than the one on the host`;
  const file = survey.files.get('docker-compose.yml');
  const wanted = composeFile(cluster, host);
  if (file !== undefined && file !== wanted) {
    const serviceOf = (text: string) => withoutPasswords(serviceIn(text, container));
    const changed = differences(serviceOf(file), serviceOf(wanted));
    const {mem_limit: memory, shm_size: shm} = serviceOf(file);
    const old = new Map([
      ['mem_limit', memory],
      ['shm_size', shm],
    ]);
    const was = (key: string) => (typeof old.get(key) === 'string' ? `${key} (was ${old.get(key)})` : key);
    if (changed.length > 0) return `its ${changed.map(was).join(', ')} changed`;
  }
  if (found.isCurrent === false) return 'it was created from an older file';
  if (isOutdatedStartScript(found.software?.gateRevision)) return 'its start script is outdated';
  // The parameters are not for the monitor. The only node of a cluster needs no new container, because the plan itself restarts its PostgreSQL.
  if (container === cluster.monitor.container || (monitor?.nodes.length ?? 0) < 2) return undefined;
  const restarting = restartingParameters(cluster.settings.parameters, survey.servers.get(container), false);
  const waiting = restarting.filter(name => !lowered.includes(name));
  return waiting.length === 0 ? undefined : `${forParameters} ${waiting.join(', ')}`;
}

/** Removes the password settings from a Compose service before a comparison. No container is recreated only because of them. */
function withoutPasswords({env_file: _, volumes, ...service}: ComposeService): ComposeService {
  return {...service, volumes: Array.isArray(volumes) ? volumes.filter(each => each !== passwordMount) : volumes};
}

/** The health check only calls the start script, and changes with it. */
const noReason = [configurationLabel, 'healthcheck', 'PGAF_DATABASE', ...registrationOnly];

/** The keys in which two Compose services differ. For `environment` and `labels`, the names of the differing entries. */
function differences(one: ComposeService, other: ComposeService): readonly string[] {
  const differ = (a: ComposeService, b: ComposeService) =>
    [...new Set([...Object.keys(a), ...Object.keys(b)])].filter(
      key => !noReason.includes(key) && JSON.stringify(a[key]) !== JSON.stringify(b[key]),
    );
  return differ(one, other).flatMap(key =>
    ['environment', 'labels'].includes(key) ? differ(recordOf(one[key]), recordOf(other[key])) : [key],
  );
}
