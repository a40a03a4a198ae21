import {copyFileSync, mkdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {labDirectory} from '../places.ts';
import {type LabPlan, machinesOf} from '../plan.ts';
import {hostName, personsMachine} from '../shape.ts';
import {diskDirectory} from './machine.ts';

/**
 * Sets up the account `oncall` for a shape with a laptop. On its own machine it has a key, no ssh_config, and the VMs' host keys
 * under their names, as after `ssh NAME`. `knownHosts` has the lines of each machine.
 */
export function prepareAccounts(plan: LabPlan, knownHosts: readonly (readonly string[])[]): void {
  const vms = machinesOf(plan).filter(machine => machine !== personsMachine);
  const byName = vms.flatMap(machine =>
    (knownHosts[machine - 1] ?? []).map(line => line.replace(/^\S+/, hostName(plan, machine))),
  );
  const ssh = join(diskDirectory(plan, personsMachine), 'home/oncall/.ssh');
  mkdirSync(ssh, {recursive: true});
  writeFileSync(join(ssh, 'known_hosts'), `${byName.join('\n')}\n`);
  copyFileSync(join(labDirectory(plan.name), 'id_ed25519'), join(ssh, 'id_ed25519'));
}
