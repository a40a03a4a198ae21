import {constants} from 'node:os';
import type {Problem} from '../cluster/problem.ts';
import type {ProcessEnd} from '../ssh/host-connection.ts';

/** How a session ended: its program exited, the user left it, or it was lost or never began. */
export type SessionEnd = {kind: 'exited'; status: number} | {kind: 'left'} | {kind: 'lost'; problem: Problem};

/** Converts the end of a remote process into the end of a session. As in a shell, a signal gives the status 128 plus its number. */
export function sessionEnd({exitCode, signal, problem}: ProcessEnd): SessionEnd {
  if (problem !== undefined) return {kind: 'lost', problem};
  if (exitCode !== null) return {kind: 'exited', status: exitCode};
  const name = signal === null ? undefined : signalNames.find(each => each === `SIG${signal.replace(/^SIG/, '')}`);
  return {kind: 'exited', status: 128 + (name === undefined ? 9 : constants.signals[name])};
}

const signalNames = Object.keys(constants.signals).filter(
  (name): name is keyof typeof constants.signals => name in constants.signals,
);
