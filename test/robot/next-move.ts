import {hostCommandIn, withoutConditions} from './driver/read-remedy.ts';

/** What a person does who follows a finding to the letter and knows nothing else. */
export type NextMove =
  /** Types it after a colon. */
  | {kind: 'type'; words: string}
  /** Presses `!`, which runs this command on a host after a confirmation. */
  | {kind: 'run'; host: string; line: string}
  /** Logs in to a host and types it there: it is right in one case only, so `!` does not start it. */
  | {kind: 'log in'; host: string; line: string}
  /** Somebody at the machines does it: `:fault` in a simulated cluster. */
  | {kind: 'repair'; faults: readonly string[]}
  | {kind: 'wait'};

/** What only somebody at the machines can do, and how the simulated cluster calls it. */
const repairs: ReadonlyArray<readonly [pattern: RegExp, faults: (name: string) => readonly string[]]> = [
  [/bring the machine ([\w-]+) back/i, host => [`poweron ${host}`, `heal ${host}`, `thaw ${host}`]],
  [/check that ([\w-]+) is up and that ssh reaches it/i, host => [`poweron ${host}`, `heal ${host}`, `thaw ${host}`]],
  [/repair Docker on ([\w-]+)/i, host => [`thaw ${host}`]],
  [/repair the network/i, () => ['heal']],
  [/make the disk of ([\w-]+) larger/i, host => [`disk ${host} 40`]],
];

/** The first thing that a finding tells to do. `node` is the one that it is about. */
export function nextMove(remedy: string, node: string | null): NextMove {
  if (/^(?:wait|do nothing)\b/i.test(remedy)) return {kind: 'wait'};
  const words = /(?<![\w`:]):((?!explain )[a-z][\w-]*(?: (?:--)?[\w@-]+)*)/.exec(remedy)?.[1];
  if (words !== undefined) return {kind: 'type', words};
  if (/^look at the network/i.test(remedy)) return {kind: 'repair', faults: [`lag ${node} off`]};
  for (const [pattern, faults] of repairs) {
    const found = pattern.exec(remedy);
    if (found !== null) return {kind: 'repair', faults: faults(found[1] ?? '')};
  }
  const command = hostCommandIn(remedy);
  if (command === undefined) return {kind: 'wait'};
  return {kind: hostCommandIn(withoutConditions(remedy)) === undefined ? 'log in' : 'run', ...command};
}
