import {type ChildProcess, spawn} from 'node:child_process';
import {
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import {request} from 'node:http';
import {connect} from 'node:net';
import {dirname, join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {type CommandOptions, type LocalCommandResult, must, plainEnvironment, run} from '../command.ts';
import {labDirectory, repositoryDirectory, stateDirectory} from '../places.ts';
import {type LabPlan, machinesOf, writePlan} from '../plan.ts';
import {accessTo, distantMachine, hostName, personsMachine, shapeOf} from '../shape.ts';
import {waitUntil} from '../wait.ts';
import {accountFiles} from './accounts.ts';
import {createDiskImage, loseUnsyncedData, untilUnmounted} from './disk-images.ts';
import {cloudSettings, hostKeys, sshdConfiguration} from './keys.ts';
import {cutCable, type Network, plugIn, portOf, unplug} from './network.ts';
import {firstChild, killProcesses, labProcesses, leader, marks, readProcess} from './processes.ts';

/** The numbers that the machines of any lab can have. */
const machineIndexes = [1, 2, 3, 4] as const;

/** A machine's name among the lab's processes and folders. In some shapes its host name differs, see shape.ts. */
function machineName(index: number): string {
  return `vm${index}`;
}

/** Creates a machine's disk, accounts and keys, unless they exist. Returns its known_hosts lines. */
export async function prepareMachine(plan: LabPlan, index: number, authorizedKey: string): Promise<string[]> {
  const etc = etcDirectory(plan, index);
  for (const folder of ['ssh', 'sudoers.d', 'docker']) mkdirSync(join(etc, folder), {recursive: true});
  const {address} = portOf(networkOf(plan), index);
  const {port, jump, loginShell} = accessTo(plan, index);
  const from = jump === undefined ? undefined : portOf(networkOf(plan), jump).address;
  const files = {
    ...accountFiles(loginShell, hasSystemd(plan, index) ? plan.root : ''),
    hostname: `${hostName(plan, index)}\n`,
    hosts: hostsFile(plan, index),
    ...(isBareVm(plan, index) && {
      'docker/daemon.json': JSON.stringify({
        'registry-mirrors': ['http://127.0.0.1:5000'],
        ...(plan.newestDocker && {features: {'containerd-snapshotter': true}}),
      }),
    }),
    // Without a name server, a lookup fails at once instead of after the resolver's timeout.
    'resolv.conf': '\n',
    motd: '',
    'ssh/sshd_config': sshdConfiguration({port, from}) + (isBareVm(plan, index) ? 'RekeyLimit 1M\n' : ''),
    // Debian's sudo reads this folder.
    'sudoers.d/ops': 'ops ALL=(root) NOPASSWD: /usr/bin/docker, /usr/local/bin/docker\n',
    ...(hasSystemd(plan, index) && {
      'ssh/sshd_config': cloudSettings + sshdConfiguration({port, from}),
      'sudoers.d/oncall': 'oncall ALL=(ALL) NOPASSWD: ALL\n',
    }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(etc, name), text);
  const knownHosts = await hostKeys(join(etc, 'ssh'), address, port);
  await prepareDisk(plan, index, authorizedKey);
  return knownHosts;
}

/** Switches a machine on and waits until its sshd and dockerd answer. Does nothing for one that runs. */
export async function bootMachine(plan: LabPlan, index: number): Promise<void> {
  const name = hostName(plan, index);
  const isOff = leader(plan.name, machineName(index)) === undefined;
  if (isOff) await untilUnmounted(diskDirectory(plan, index));
  const started = isOff ? startFirstProcess(plan, index, (await plugIn(networkOf(plan), index)).namespace) : undefined;
  await waitUntil(`${name} answers (see ${consoleLog(plan, index)})`, 60_000, async () => {
    if (started !== undefined && (started.exitCode ?? started.signalCode) !== null) {
      throw new Error(`${name} stopped while it booted: see ${consoleLog(plan, index)}`);
    }
    return sshdListens(plan, index) && (await dockerdAnswers(plan, index));
  });
}

/** Cuts a machine's power: all of it is gone at once, nothing is sent to anybody, and its disk images lose what was not synced. */
export async function cutPower(plan: LabPlan, index: number): Promise<void> {
  await cutCable(networkOf(plan), index);
  const pid = firstProcess(plan.name, index);
  if (pid !== undefined) await loseUnsyncedData(diskDirectory(plan, index), pid);
  await killProcesses(plan.name, role => role === machineName(index));
  await unplug(networkOf(plan), index);
}

/** Replaces the disk of a powered-off machine with a fresh one. */
export async function replaceDisk(plan: LabPlan, index: number, authorizedKey: string): Promise<void> {
  rmSync(diskDirectory(plan, index), {recursive: true, force: true});
  await prepareDisk(plan, index, authorizedKey);
}

/** Gives a powered-off machine a fresh disk, new host keys and a new address. No known_hosts file learns of them. */
export async function replaceMachine(plan: LabPlan, index: number, authorizedKey: string): Promise<void> {
  plan.replaced = [...(plan.replaced ?? []), index];
  writePlan(plan);
  for (const folder of [diskDirectory, etcDirectory]) rmSync(folder(plan, index), {recursive: true, force: true});
  await prepareMachine(plan, index, authorizedKey);
}

/** Copies the disk of a powered-off machine. The copy replaces an earlier one. */
export async function takeSnapshot(plan: LabPlan, index: number): Promise<void> {
  const [disk, snapshot] = [diskDirectory(plan, index), snapshotDirectory(plan, index)];
  await untilUnmounted(disk);
  rmSync(snapshot, {recursive: true, force: true});
  await must(['cp', '-a', '--one-file-system', '--reflink=auto', disk, snapshot], {timeout: 300_000});
}

/** Makes that copy the disk of a powered-off machine. */
export async function restoreSnapshot(plan: LabPlan, index: number): Promise<void> {
  const [disk, snapshot] = [diskDirectory(plan, index), snapshotDirectory(plan, index)];
  if (!existsSync(snapshot)) throw new Error(`${hostName(plan, index)} has no snapshot`);
  await untilUnmounted(disk);
  rmSync(disk, {recursive: true, force: true});
  renameSync(snapshot, disk);
}

/** The process number, as this machine sees it, of a running machine's first process. */
export function firstProcess(lab: string, index: number): number | undefined {
  const outer = leader(lab, machineName(index));
  const child = outer && firstChild(outer);
  if (child === undefined || readProcess(String(outer), 'comm') === 'unshare\n') return child;
  // The children of boot-systemd.sh see this machine's files and processes until one has become systemd.
  const init = firstChild(child);
  return readProcess(String(init), 'comm') === 'systemd\n' ? init : undefined;
}

/** The argv that runs a command in a machine as root, or undefined while the machine is off. It needs neither sshd nor the network. */
export function inside(lab: string, index: number, argv: readonly string[]): string[] | undefined {
  const pid = firstProcess(lab, index);
  if (pid === undefined) return undefined;
  return ['nsenter', `--target=${pid}`, '--mount', '--uts', '--ipc', '--net', '--pid', ...argv];
}

/** Runs argv inside a machine as root. */
export async function runInside(
  lab: string,
  index: number,
  argv: readonly string[],
  options: CommandOptions = {},
): Promise<LocalCommandResult> {
  const whole = inside(lab, index, argv);
  if (whole === undefined) throw new Error(`${machineName(index)} of lab ${lab} is off`);
  return run(whole, options);
}

/** Whether something listens on the port of the machine's sshd. Asks its kernel: a partition hides nothing from this. */
function sshdListens(plan: LabPlan, index: number): boolean {
  const pid = firstProcess(plan.name, index);
  if (pid === undefined) return false;
  const port = accessTo(plan, index).port.toString(16).toUpperCase().padStart(4, '0');
  const listens = new RegExp(`: 0+:${port} 0+:0000 0A `);
  return ['net/tcp', 'net/tcp6'].some(file => listens.test(readProcess(String(pid), file)));
}

/** Whether the machine's sshd sends its greeting over the network within a second. */
export function sshdAnswers(plan: LabPlan, index: number): Promise<boolean> {
  const {address} = portOf(networkOf(plan), index);
  return new Promise(resolve => {
    const socket = connect({host: address, port: accessTo(plan, index).port});
    const end = (answer: boolean) => {
      socket.destroy();
      resolve(answer);
    };
    socket.setTimeout(1000, () => end(false));
    socket.once('data', data => end(data.toString('latin1').startsWith('SSH-')));
    socket.once('error', () => end(false));
    socket.once('close', () => end(false));
  });
}

/** Whether the machine's dockerd answers within a second. Its socket is reached through the root of the machine's first process. */
export function dockerdAnswers(plan: LabPlan, index: number): Promise<boolean> {
  const pid = firstProcess(plan.name, index);
  if (pid === undefined) return Promise.resolve(false);
  return new Promise(resolve => {
    const ping = request({socketPath: `/proc/${pid}/root/run/docker.sock`, path: '/_ping', timeout: 1000}, response => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    ping.once('timeout', () => ping.destroy(new Error('no answer')));
    ping.once('error', () => resolve(false));
    ping.end();
  });
}

/** Removes the cgroups of the machines' containers. */
export function removeControlGroups(lab: string): void {
  const base = '/sys/fs/cgroup';
  if (!existsSync(base)) return;
  const hierarchies = [
    base,
    ...readdirSync(base, {withFileTypes: true}).flatMap(entry => (entry.isDirectory() ? [join(base, entry.name)] : [])),
  ];
  for (const hierarchy of hierarchies) {
    for (const index of machineIndexes) removeGroup(join(hierarchy, controlGroup(lab, index)));
  }
}

/** Whether anything of the lab's machines runs. */
export function anyMachineRuns(lab: string): boolean {
  return labProcesses(lab).some(({role}) => machineIndexes.some(index => role === machineName(index)));
}

/** The network of an existing lab. */
export function networkOf(plan: LabPlan): Network {
  const {name, networkNumber, shape, replaced = []} = plan;
  return {lab: name, number: networkNumber, replaced, ...(shape === 'ubuntu' && {distant: distantMachine})};
}

/** The path of a machine's boot log in the lab's folder. The logs of its sshd and dockerd are in its disk folder. */
function consoleLog(plan: LabPlan, index: number): string {
  return join(labDirectory(plan.name), machineName(index), 'console.log');
}

function startFirstProcess(plan: LabPlan, index: number, namespace: string): ChildProcess {
  const name = machineName(index);
  const log = openSync(consoleLog(plan, index), 'a');
  const namespaces = ['--mount', '--uts', '--pid', '--ipc', '--fork', '--mount-proc', '--kill-child'];
  const script = (file: string) => ['bash', fileURLToPath(new URL(file, import.meta.url))];
  const boot = hasSystemd(plan, index) ? script('boot-systemd.sh') : ['unshare', ...namespaces, ...script('boot.sh')];
  const argv = [`--net=/run/netns/${namespace}`, ...boot];
  const env = {
    ...plainEnvironment,
    ...marks(plan.name, name),
    VM_NAME: hostName(plan, index),
    VM_DISK: diskDirectory(plan, index),
    VM_ETC: etcDirectory(plan, index),
    VM_REPOSITORY: repositoryDirectory,
    VM_NODE: process.execPath,
    VM_IMAGE: isBareVm(plan, index) ? '' : plan.image.data,
    VM_MIRROR: isBareVm(plan, index) ? join(dirname(plan.image.data), 'mirror') : '',
    VM_STORAGE_DRIVER: plan.newestDocker && isBareVm(plan, index) ? 'overlayfs' : plan.image.storageDriver,
    VM_CGROUP: `/${controlGroup(plan.name, index)}`,
    VM_ROOT: plan.shape === 'systemd' && index === personsMachine ? '' : (plan.root ?? ''),
  };
  // Not `ip netns exec`: that mounts another /sys, without the control groups that dockerd needs.
  const child = spawn('nsenter', argv, {env, cwd: '/', detached: true, stdio: ['ignore', log, log]});
  child.on('error', () => undefined);
  child.unref();
  closeSync(log);
  return child;
}

async function prepareDisk(plan: LabPlan, index: number, authorizedKey: string): Promise<void> {
  const disk = diskDirectory(plan, index);
  mkdirSync(join(disk, 'root/.ssh'), {recursive: true, mode: 0o700});
  for (const folder of ['opt', 'home']) mkdirSync(join(disk, folder), {recursive: true, mode: 0o755});
  writeFileSync(join(disk, 'root/.ssh/authorized_keys'), `${authorizedKey}\n`, {mode: 0o600});
  const docker = join(disk, 'docker');
  if (existsSync(docker)) return;
  if (plan.compose !== undefined && !hasSystemd(plan, index))
    cpSync(plan.compose, join(disk, 'home/oncall/.docker/cli-plugins/docker-compose'));
  if (isBareVm(plan, index)) {
    // The smallest disk that the manual allows.
    await createDiskImage(join(disk, 'system.img'), '20G');
    mkdirSync(docker);
    return;
  }
  const unfinished = `${docker}.unfinished`;
  rmSync(unfinished, {recursive: true, force: true});
  await copyWithoutLayers(plan.image.data, unfinished);
  renameSync(unfinished, docker);
}

// The layers themselves are mounted over the empty folders at boot, see boot.sh. Owners and modes matter, hence cp.
async function copyWithoutLayers(from: string, to: string): Promise<void> {
  mkdirSync(to);
  const layers = '--exclude=./overlay2/*/diff/*';
  const script = 'set -o pipefail; tar -C "$1" "$3" -cf - . | tar -C "$2" --same-owner -xpf -';
  // The disk of a busy machine takes its time.
  await must(['bash', '-c', script, 'copy', from, to, layers], {timeout: 300_000});
}

/** A VM of the shape ubuntu: it has a disk of its own, no container image, and a mirror from which it can build one. */
function isBareVm(plan: LabPlan, index: number): boolean {
  return plan.shape === 'ubuntu' && index !== personsMachine;
}

function hasSystemd(plan: LabPlan, index: number): boolean {
  return plan.shape === 'systemd' && index !== personsMachine;
}

function hostsFile(plan: LabPlan, own: number): string {
  const {domain} = shapeOf(plan);
  const others = machinesOf(plan).map(index => {
    const name = hostName(plan, index);
    if (index === own && (isBareVm(plan, own) || hasSystemd(plan, own))) return `127.0.1.1 ${name}`;
    return `${portOf(networkOf(plan), index).address} ${domain === undefined ? name : `${name}.${domain} ${name}`}`;
  });
  return ['127.0.0.1 localhost', '::1 localhost ip6-localhost ip6-loopback', ...others, ''].join('\n');
}

export function diskDirectory(plan: LabPlan, index: number): string {
  return join(stateDirectory(plan.name), machineName(index));
}

function snapshotDirectory(plan: LabPlan, index: number): string {
  return `${diskDirectory(plan, index)}.snapshot`;
}

function etcDirectory(plan: LabPlan, index: number): string {
  return join(labDirectory(plan.name), machineName(index), 'etc');
}

function controlGroup(lab: string, index: number): string {
  return `pgaf-lab-${lab}-${machineName(index)}`;
}

function removeGroup(folder: string): void {
  if (!existsSync(folder)) return;
  for (const entry of readdirSync(folder, {withFileTypes: true}))
    if (entry.isDirectory()) removeGroup(join(folder, entry.name));
  rmdirSync(folder);
}
