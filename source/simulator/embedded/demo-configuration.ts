import {type ClusterConfiguration, defaultBootstrap, type HostConfiguration} from '../../config/configuration.ts';
import type {KeyFolder} from '../../config/demo-folder.ts';
import type {Scenario} from '../scenarios/scenario.ts';
import type {ServedHost} from './serve-cluster.ts';

/** The configuration with which the console reaches a simulated cluster. It uses neither the ssh agent nor any file in ~/.ssh. */
export function demoConfiguration(
  hosts: readonly ServedHost[],
  files: Pick<KeyFolder, 'key' | 'knownHosts'>,
  begin: Scenario['begin'] = 'settled',
): ClusterConfiguration {
  return {
    name: 'demo',
    environment: 'simulated',
    formation: 'default',
    image: 'citusdata/pg_auto_failover:15',
    readOnly: false,
    bell: true,
    windowTitle: true,
    actions: [],
    bootstrap: begin === 'empty' ? {...defaultBootstrap, database} : {...defaultBootstrap, ssl: 'none'},
    hosts: hosts.map(host => hostConfiguration(host, files)),
  };
}

/** An application database, so that a bootstrap in the demo has a database and a user to create. */
const database = {name: 'orders', user: 'orders', from: ['127.0.0.0/8']};

function hostConfiguration(
  {name, address, port, node, monitor}: ServedHost,
  {key, knownHosts}: Pick<KeyFolder, 'key' | 'knownHosts'>,
): HostConfiguration {
  return {
    name,
    ssh: {
      name,
      address,
      port,
      user: 'root',
      identityFiles: [key],
      identitiesOnly: true,
      agentSocket: undefined,
      knownHostsFiles: [knownHosts],
      jump: [],
    },
    docker: ['docker'],
    ...(node === undefined ? {} : {node}),
    ...(monitor === undefined ? {} : {monitor: {...monitor, database: 'pg_auto_failover'}}),
  };
}
