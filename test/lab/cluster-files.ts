import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {stringify} from 'yaml';
import {networkOf} from './machines/machine.ts';
import {portOf} from './machines/network.ts';
import {labDirectory} from './places.ts';
import {type LabPlan, machinesOf} from './plan.ts';
import {accessTo, foreignPasswords, hostName, type ServerDefinition, shapeOf} from './shape.ts';
import {imageOf} from './suite.ts';

/** Writes the ssh configuration, and the pgaf configuration with which the cluster is created and found. */
export function writeClusterFiles(plan: LabPlan): void {
  const directory = labDirectory(plan.name);
  const texts = {
    three: configuration,
    two: configuration,
    ubuntu: configuration,
    systemd: configuration,
    foreign: foreignConfiguration,
    bridge: bridgeConfiguration,
  };
  writeFileSync(configurationFile(plan.name), texts[plan.shape](plan));
  if (plan.shape === 'foreign')
    writeFileSync(join(directory, 'monitor-password'), `${foreignPasswords.monitor}\n`, {mode: 0o600});
  writeFileSync(join(directory, 'ssh_config'), sshConfiguration(plan));
}

/** Path of the console's configuration for this lab. */
export function configurationFile(lab: string): string {
  return join(labDirectory(lab), 'cluster.yaml');
}

function configuration(plan: LabPlan): string {
  const directory = labDirectory(plan.name);
  const {nodes, monitor} = shapeOf(plan);
  const place = ({container, port}: ServerDefinition) => ({container, port});
  const used = machinesOf(plan).filter(index => [monitor, ...nodes].some(({machine}) => machine === index));
  const hosts = used.map(index => ({
    name: hostName(plan, index),
    address: portOf(networkOf(plan), index).address,
    port: 22,
    user: accessTo(plan, index).user,
    identityFile: join(directory, 'id_ed25519'),
    knownHostsFile: join(directory, 'known_hosts'),
    ...Object.fromEntries(nodes.filter(({machine}) => machine === index).map(node => ['node', place(node)])),
    ...(index === monitor.machine ? {monitor: place(monitor)} : {}),
  }));
  // For a bare lab, the test that bootstraps it supplies its own settings.
  const bootstrap = {numberSyncStandbys: Math.min(1, nodes.length - 2)};
  const cluster = {name: plan.name, environment: 'lab', formation: 'default', image: imageOf(plan.suite), hosts};
  return stringify({clusters: [plan.bare ? cluster : {...cluster, bootstrap}]});
}

/** A configuration as the person on call would write it manually: with the host names of ssh_config, and without a bootstrap section. */
function foreignConfiguration(plan: LabPlan): string {
  const directory = labDirectory(plan.name);
  const host = ({machine}: ServerDefinition) => hostLines(plan, machine).join('\n');
  const place = ({container, port}: ServerDefinition) => `{container: ${container}, port: ${port}}`;
  const {nodes, monitor} = shapeOf(plan);
  return [
    '# The database of the orders: three nodes and a monitor, set up with docker-compose in /opt/orders on each host.',
    'clusters:',
    '  - name: orders',
    '    environment: lab',
    '    hosts:',
    ...nodes.flatMap(node => [host(node), `        node: ${place(node)}`]),
    host(monitor),
    '        monitor:',
    `          container: ${monitor.container}`,
    `          password: {command: [cat, ${directory}/monitor-password]}`,
    '',
  ].join('\n');
}

/** A configuration as `pgaf config init` writes it. */
function bridgeConfiguration(plan: LabPlan): string {
  const {nodes, monitor} = shapeOf(plan);
  return [
    'clusters:',
    '  - name: shop',
    '    environment: lab',
    '    hosts:',
    ...hostLines(plan, monitor.machine),
    '        nodes:',
    ...nodes.map(({container, port}) => `          - {container: ${container}, port: ${port}}`),
    `        monitor: {container: ${monitor.container}, port: ${monitor.port}}`,
    '',
  ].join('\n');
}

/** The configuration lines for a host and its SSH access. */
function hostLines(plan: LabPlan, machine: number): readonly string[] {
  const directory = labDirectory(plan.name);
  const {user, port, jump, docker} = accessTo(plan, machine);
  return [
    `      - name: ${hostName(plan, machine)}`,
    `        address: ${portOf(networkOf(plan), machine).address}`,
    ...(port === 22 ? [] : [`        port: ${port}`]),
    `        user: ${user}`,
    ...(jump === undefined ? [] : [`        jump: ${hostName(plan, jump)}`]),
    `        identityFile: ${directory}/id_ed25519`,
    `        knownHostsFile: ${directory}/known_hosts`,
    ...(docker.length === 1 ? [] : [`        docker: [${docker.join(', ')}]`]),
  ];
}

function sshConfiguration(plan: LabPlan): string {
  const directory = labDirectory(plan.name);
  const entries = machinesOf(plan).map(index => {
    const {user, port, jump} = accessTo(plan, index);
    return [
      `Host ${hostName(plan, index)}`,
      `  HostName ${portOf(networkOf(plan), index).address}`,
      `  Port ${port}`,
      `  User ${user}`,
      ...(jump === undefined ? [] : [`  ProxyJump ${hostName(plan, jump)}`]),
      `  IdentityFile ${join(directory, 'id_ed25519')}`,
      '  IdentitiesOnly yes',
      `  UserKnownHostsFile ${join(directory, 'known_hosts')}`,
      '',
    ].join('\n');
  });
  return entries.join('\n');
}
