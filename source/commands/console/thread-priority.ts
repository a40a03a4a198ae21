import {readdirSync} from 'node:fs';
import {constants, getPriority, setPriority} from 'node:os';

/** Such a thread gets a third of the time of a normal one. With less, the main thread could wait long for a helper on an overloaded machine. */
const nicer = 5;

/**
 * Lets the thread that answers keys go before the others of this program. Where cores are short, a key would wait its turn behind V8's four
 * helpers while they mark objects, and behind the simulated cluster. Only Linux has a priority for each thread.
 */
export function preferMainThread(): void {
  const lower = Math.min(constants.priority.PRIORITY_LOW, getPriority() + nicer);
  try {
    const threads = readdirSync('/proc/self/task').map(Number);
    // In another PID namespace than its /proc, these numbers would be those of other programs.
    if (!threads.includes(process.pid)) return;
    for (const thread of threads) if (thread !== process.pid) setPriority(thread, lower);
  } catch {
    // Another system, or a thread has just ended: keys are then answered a little later.
    return;
  }
}
