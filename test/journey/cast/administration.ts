import {expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import type {Robot} from '../../robot/driver/robot.ts';
import {lab, minutes, onTerminal, output, typed} from './person.ts';

// What the person types on the VMs of the shape systemd.

export function overSsh({host}: LabServer, command: string): Promise<string> {
  return output(`ssh ${host} '${command}'`);
}

/** The connection may end before the command does. */
export async function reboot({host}: LabServer): Promise<void> {
  const firstProcess = () => lab.hosts().find(({name}) => name === host)?.pid;
  const before = firstProcess();
  await typed(`ssh ${host} sudo reboot`);
  await waitUntil(`${host} has rebooted`, 5 * minutes, () => (firstProcess() ?? before) !== before);
}

/** Types the ufw commands that a screen has printed. Returns one of them. */
export async function typeUfwCommands(printed: string, vms: readonly LabServer[]): Promise<string> {
  const commands = new Set(printed.replaceAll(/\s+/g, ' ').match(/sudo ufw allow [^;]+? port [\d,]+/g));
  expect(commands.size, printed).toBe(lab.nodes.length);
  await Promise.all(vms.map(vm => overSsh(vm, [...commands].join(' && '))));
  return [...commands][0] ?? '';
}

/** Presses B, which ufw makes pgaf refuse, and opens the ports as its dialog says: for the VMs, and for the application. */
export async function openFirewall(robot: Robot): Promise<void> {
  robot.press('B');
  await robot.waitFor('Refused: ', 5 * minutes);
  const command = await typeUfwCommands(robot.screen(), lab.nodes);
  const laptop = lab.hosts().find(({name}) => name === 'laptop')?.address;
  const [, ports] = /([\d,]+)\s+for\s+the\s+application/.exec(robot.screen()) ?? expect.unreachable();
  const forApplication = command.replace(/from .*/, `from ${laptop} to any port ${ports}`);
  await Promise.all(lab.nodes.map(vm => overSsh(vm, forApplication)));
  robot.press('esc');
  await robot.waitUntilGone('Refused: ');
}

let mistyped: Promise<Robot> | undefined;

/** A second console, which stays open. Its configuration has a user that no VM knows. */
export function mistypedConsole(): Promise<Robot> {
  mistyped ??= output("sed 's/- name: ubuntu.*/&\\n        user: onkall/' pgaf.yaml >mistyped.yaml").then(() =>
    onTerminal('--config mistyped.yaml'),
  );
  return mistyped;
}
