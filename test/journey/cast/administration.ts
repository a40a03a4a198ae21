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

/** Pastes the rules for ufw that pgaf has printed, with their indentation. */
export async function pasteUfwRules(printed: string, {host}: LabServer): Promise<void> {
  const [block] = /^ *allow\(\).*(?:\n *allow .*)+/m.exec(printed) ?? expect.unreachable(printed);
  await output(`ssh ${host} sh <<'END'\n${block}\nEND`);
}

let mistyped: Promise<Robot> | undefined;

/** A second console, which stays open. Its configuration has a user that no VM knows. */
export function mistypedConsole(): Promise<Robot> {
  mistyped ??= output("sed 's/- name: ubuntu.*/&\\n        user: onkall/' pgaf.yaml >mistyped.yaml").then(() =>
    onTerminal('--config mistyped.yaml'),
  );
  return mistyped;
}
