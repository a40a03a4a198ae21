import {homedir} from 'node:os';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {findConfiguration} from '../../config/find-configuration.ts';
import type {PromptCommand} from '../../console/prompt/prompt.ts';
import {good} from '../../outcome/outcome.ts';
import {typedWord} from '../../text/quoting.ts';
import type {DemoAccess} from '../demo/demo-access.ts';

/** The `:config` command for a real cluster: shows the configuration file and its settings. `given` is the value of --config. */
export function configPromptCommand(cluster: ClusterConfiguration, given: string | undefined): PromptCommand {
  return {
    name: 'config',
    parameters: '',
    help: 'show the configuration file, and how each host is reached',
    async run() {
      const found = await findConfiguration({
        file: given,
        workingDirectory: process.cwd(),
        homeDirectory: homedir(),
        environment: process.env,
      });
      if (!found.ok) return found;
      return good({page: {title: 'Configuration', lines: configurationLines(found.value, cluster)}});
    },
  };
}

/** The `:config` command for a simulated cluster: shows its settings, and how to reach the cluster from a second terminal. */
export function demoConfigCommand(cluster: ClusterConfiguration, {file, command}: DemoAccess): PromptCommand {
  const begin = cluster.bootstrap.database === undefined ? [] : ['bootstrap --plan', 'bootstrap'];
  const examples = [...begin, 'status', 'events', 'switchover --dry-run', 'switchover', 'audit', '--help'];
  const lines = [
    'These commands work there for as long as this console is open:',
    '',
    ...examples.map(words => `    ${command} ${words}`),
    '',
    `${command} is short for pgaf --config ${typedWord(file)}`,
    '',
    ...configurationLines(file, cluster),
  ];
  return {
    name: 'config',
    parameters: '',
    help: 'show commands for a second terminal',
    run: () => good({page: {title: 'This cluster from a second terminal', lines}}),
  };
}

/** The resolved configuration as lines of text. They have no secrets, and do not say where a password comes from. */
export function configurationLines(file: string, cluster: ClusterConfiguration): readonly string[] {
  const {name, environment = 'not given', formation, readOnly, hosts} = cluster;
  const width = Math.max(...hosts.map(host => host.name.length), 'environment'.length);
  const row = (left: string, right: string) => `${left.padEnd(width)}  ${right}`;
  return [
    row('file', file),
    row('cluster', name),
    row('environment', environment),
    row('formation', formation),
    ...(readOnly ? [row('read-only', 'yes')] : []),
    '',
    ...hosts.map(host => row(host.name, hostText(host))),
  ];
}

function hostText({ssh, docker, node, monitor}: HostConfiguration): string {
  const address = ssh.address.includes(':') ? `[${ssh.address}]` : ssh.address;
  const containers = [node, monitor].flatMap(each => (each === undefined ? [] : [`${each.container}:${each.port}`]));
  return [
    `${ssh.user}@${address}:${ssh.port}`,
    ...(ssh.jump.length === 0 ? [] : [`through ${ssh.jump.map(jump => jump.name).join(', ')}`]),
    ...(containers.length === 0 ? [] : [`with ${containers.join(' and ')}`]),
    ...(docker.join(' ') === 'docker' ? [] : [`docker is \`${docker.join(' ')}\``]),
  ].join(', ');
}
