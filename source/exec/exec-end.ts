import {constants} from 'node:os';
import type {Problem} from '../outcome/outcome.ts';
import type {ProcessEnd} from '../ssh/host-connection.ts';

/** How an exec ended: its program exited, the user left it, or it was lost or never began. */
export type ExecEnd = {kind: 'exited'; status: number} | {kind: 'left'} | {kind: 'lost'; problem: Problem};

/** Converts the end of a remote process into the end of an exec. As in a shell, a signal gives the status 128 plus its number. */
export function execEnd({exitCode, signal, problem}: ProcessEnd): ExecEnd {
  if (problem !== undefined) return {kind: 'lost', problem};
  if (exitCode !== null) return {kind: 'exited', status: exitCode};
  const name = signal === null ? undefined : signalNames.find(each => each === `SIG${signal.replace(/^SIG/, '')}`);
  return {kind: 'exited', status: 128 + (name === undefined ? 9 : constants.signals[name])};
}

const signalNames = Object.keys(constants.signals).filter(
  (name): name is keyof typeof constants.signals => name in constants.signals,
);
