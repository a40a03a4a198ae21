import {expect, test} from 'vitest';
import {configurationLines} from '../../../source/commands/config/config-command.ts';
import {type ClusterConfiguration, defaultBootstrap} from '../../../source/config/configuration.ts';
import type {HostSettings} from '../../../source/ssh/host-settings.ts';

const ssh = (name: string, more: Partial<HostSettings> = {}): HostSettings => ({
  name,
  address: '10.0.0.11',
  port: 22,
  user: 'ops',
  identityFiles: [],
  identitiesOnly: false,
  agentSocket: undefined,
  knownHostsFiles: [],
  jump: [],
  ...more,
});

const cluster: ClusterConfiguration = {
  name: 'orders',
  environment: 'production',
  formation: 'default',
  image: 'citusdata/pg_auto_failover:15',
  readOnly: true,
  actions: [],
  bootstrap: defaultBootstrap,
  hosts: [
    {name: 'db-1', ssh: ssh('db-1'), docker: ['docker'], node: {container: 'pg_node1', port: 5432}},
    {
      name: 'db-monitor',
      ssh: ssh('db-monitor', {address: 'fd00::3', jump: [ssh('bastion')]}),
      docker: ['sudo', '-n', 'docker'],
      monitor: {
        container: 'pg_monitor',
        port: 6000,
        database: 'pg_auto_failover',
        password: {command: ['pass', 'show', 'monitor']},
      },
    },
  ],
};

test(':config shows the file, the cluster and how each host is reached, but nothing about passwords', () => {
  expect(configurationLines('/home/me/pgaf.yaml', cluster)).toEqual([
    'file         /home/me/pgaf.yaml',
    'cluster      orders',
    'environment  production',
    'formation    default',
    'read-only    yes',
    '',
    'db-1         ops@10.0.0.11:22, with pg_node1:5432',
    'db-monitor   ops@[fd00::3]:22, through bastion, with pg_monitor:6000, docker is `sudo -n docker`',
  ]);
});
