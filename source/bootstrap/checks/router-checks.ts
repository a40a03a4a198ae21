import {type RouterSettings, routerAddressMistake} from '../../config/router-settings.ts';
import {type DesiredCluster, databasesOf} from '../files/desired-cluster.ts';
import {ownImages} from '../files/own-image.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {failedCheck, type HostCheck, passed} from './host-check.ts';

type Mistake = readonly [evidence: string, remedy: string];

/** Checks that a host can run the configured router, and that the router would not admit clients that are locked out now. */
export function routerChecks(cluster: DesiredCluster, survey: HostSurvey): readonly HostCheck[] {
  const {router} = cluster.settings;
  if (router === undefined) return [];
  const mistake = accessMistake(cluster, router) ?? hostMistake(cluster, router, survey);
  const title = 'the router can run';
  return [
    mistake === undefined
      ? passed(survey.host, 'router', title, `ports ${router.port} and ${router.readPort}`)
      : failedCheck(survey.host, 'router', title, ...mistake),
  ];
}

const elsewhere = 'remove `bootstrap.router`, and run one beside the application: `pgaf connect --router`';

function accessMistake({settings}: DesiredCluster, {from}: RouterSettings): Mistake | undefined {
  if (settings.network === 'bridge') return ['a router on the VMs needs `network: host`', elsewhere];
  const trusts = settings.hba.find(
    line => /\s(trust|ident)(\s|$)/.test(line) && !/\s(127\.0\.0\.1\/32|::1\/128)\s/.test(line),
  );
  if (settings.authentication === 'trust' || trusts !== undefined)
    return [
      `the clients of a router have the address of its VM, and \`${trusts ?? 'authentication: trust'}\` could let them in without a password`,
      elsewhere,
    ];
  const addresses = from ?? databasesOf(settings).flatMap(database => database.from);
  const name = addresses.find(each => routerAddressMistake(each) !== undefined);
  if (addresses.length > 0 && name === undefined) return undefined;
  return [
    name === undefined
      ? 'the router does not know where the application runs'
      : `the router cannot admit clients by the name ${name}`,
    'write their addresses: `bootstrap.router.from: [10.0.5.0/24]`',
  ];
}

function hostMistake(cluster: DesiredCluster, router: RouterSettings, survey: HostSurvey): Mistake | undefined {
  const {container, lacks = []} = survey.router ?? {};
  const servers = [cluster.monitor, ...cluster.nodes].filter(({host}) => host === survey.host).map(({port}) => port);
  const ports = [router.port, router.readPort];
  const own = container?.state === 'running' ? (survey.router?.ports ?? []) : [];
  const taken = ports.find(
    (port, index) =>
      servers.includes(port) ||
      ports.indexOf(port) < index ||
      (survey.listeningPorts.includes(port) && !own.includes(port)),
  );
  if (container !== undefined && container.isCurrent === undefined)
    return ['pgaf did not create the container that has the name of the router', 'rename it: `docker rename`'];
  if (taken !== undefined)
    return [
      `port ${taken}, needed by the router, is already in use`,
      'choose other ports: `bootstrap.router: {port: 5100, readPort: 5101}`',
    ];
  const getsMonitor = survey.host === cluster.monitor.host && !survey.containers.has(cluster.monitor.container);
  if (getsMonitor && own.length > 0 && cluster.access?.mayStopRouters !== true)
    return ['the monitor moves to a VM whose router has to be recreated for that', 'add `--rolling` to the command'];
  if (lacks.length === 0) return undefined;
  return [
    `the image ${router.image ?? cluster.image} lacks ${lacks.join(' and ')}, which the router needs`,
    `write \`bootstrap.router: {image: ${ownImages.find(({name}) => name !== (router.image ?? cluster.image))?.name}}\`: pgaf builds that image`,
  ];
}
