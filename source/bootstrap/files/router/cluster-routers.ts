import {isIPv6} from 'node:net';
import {type RouterSettings, routerContainer} from '../../../config/router-settings.ts';
import {type DesiredCluster, hostsOf} from '../desired-cluster.ts';
import {type RoutedNode, type Router, routerService} from './router-service.ts';

/** The role with which the routers on the VMs query the nodes. It has no privileges. */
export const routerRole = 'pgaf_router';

/**
 * The router on a VM of the cluster. The nodes admit the monitor's health check without a password, and recognize it only by its address. So the router
 * on the monitor's VM never connects directly to another node, because its clients would get that login. It forwards to the router on that node's VM
 * instead.
 */
export function routerOn(cluster: DesiredCluster, {port, readPort}: RouterSettings, host: string): Router {
  const remote = host === cluster.monitor.host ? 'router' : 'direct';
  const nodes = cluster.nodes.map(
    ({container: name, address, port, host: place}): RoutedNode => ({
      ...{name, address, port},
      way: place === host ? 'local' : remote,
    }),
  );
  const admits = cluster.access?.routed ?? [];
  const hasIPv6 = nodes.some(({address}) => isIPv6(address)) || admits.some(each => /^[0-9a-f]+:/i.test(each));
  return {port, readPort, listens: hasIPv6 ? '[::]' : '', admits, nodes};
}

/** The hosts with a router. The monitor's host is last, because its router forwards to the other routers. */
export function routerHosts(cluster: DesiredCluster): readonly string[] {
  const [first = '', ...others] = hostsOf(cluster);
  return [...others, first];
}

/** The service of a VM's router. `x-pgaf-router` keeps the settings, so that `pgaf config init` can read them back. */
export function clusterRouterService(cluster: DesiredCluster, settings: RouterSettings, host: string) {
  const service = routerService(routerOn(cluster, settings, host), routerContainer(cluster));
  return {image: settings.image ?? cluster.image, ...service, [routerKey]: settings};
}

export const routerKey = 'x-pgaf-router';
