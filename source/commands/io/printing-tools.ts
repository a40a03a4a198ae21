import type {StepTools} from '../../actions/action.ts';
import {followTransfer} from '../../actions/run/transfer.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {CommandIo} from './command-io.ts';

const progressMs = 3000;

/** Prints the progress of work that comes before an action. */
export function printingTools({stderr, signal}: CommandIo): StepTools {
  const noteOf = followTransfer(Date.now);
  let printedAt = Date.now();
  const note = (line: string) => {
    printedAt = Date.now();
    stderr(`${safeLine(line)}\n`);
  };
  return {
    signal,
    note,
    transferred(transfer) {
      const text = noteOf(transfer)?.text;
      if (text !== undefined && Date.now() - printedAt > progressMs) note(text);
    },
  };
}
