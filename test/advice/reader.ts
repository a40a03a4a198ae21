import {PassThrough} from 'node:stream';
import {setImmediate} from 'node:timers/promises';
import type {Action, Situation} from '../../source/actions/action.ts';
import {actionKinds} from '../../source/actions/registry.ts';
import {type ActionRun, openAction} from '../../source/actions/run/action-run.ts';
import {runAction} from '../../source/actions/run/run-action.ts';
import {readRequest} from '../../source/actions/usage.ts';
import {assess} from '../../source/cluster/assess.ts';
import {guardedCommand, guardRefusalIn} from '../../source/docker/guarded-command.ts';
import {bad, good, type Outcome} from '../../source/outcome/outcome.ts';
import {containerProgram} from '../../source/simulator/container-programs/container-program.ts';
import {runOnHost} from '../../source/simulator/host-shell/host.ts';
import {createObserver} from '../../source/simulator/model/observer.ts';
import {outside, type World} from '../../source/simulator/model/world.ts';
import {quoteArgv} from '../../source/ssh/quote.ts';
import type {StagedSituation} from './staged.ts';
// Simulated time does not wait for a module that is loaded when it is first needed.
import '../../source/simulator/container-programs/bootstrap-scripts.ts';

/** A simulated user who reads the findings and types their fixes. Everything runs in simulated time, without a network. */
export type Reader = {
  situation(): Situation;
  /** Advances the time, with one reading per second. */
  wait(seconds: number): Promise<void>;
  /** Advances the time, while nobody reads. */
  leave(seconds: number): Promise<void>;
  /** Runs `:words`, confirms at once, and returns the outcome as text. */
  act(words: string): Promise<{kind: string; said: string}>;
  perform(action: Action, forced: boolean): Promise<{kind: string; said: string}>;
  /** Runs a command line on a host. */
  type(host: string, line: string): Promise<Outcome<{exitCode: number}>>;
  close(): void;
};

/** Simulated milliseconds between two readings while something runs. */
const stepMs = 250;
/** The longest time that an action is watched. */
const patienceMs = 150_000;

export function openReader(
  world: World,
  {observer: options = {}, seen = snapshot => snapshot}: Pick<StagedSituation, 'observer' | 'seen'>,
): Reader {
  const observer = createObserver(world, options);
  const docker = new Map(world.hosts().map(({name}) => [name, ['docker']]));
  const listeners = new Set<() => void>();
  let last: Situation | undefined;
  const situation = (): Situation => {
    const now = world.now();
    if (last?.now === now) return last;
    const snapshot = seen(observer.snapshot());
    last = {snapshot, assessment: assess(snapshot, now), now, docker};
    return last;
  };
  const pass = async (milliseconds: number) => {
    world.advance(milliseconds);
    // A program of a host takes some turns of the event loop between two of its waits.
    for (let turn = 0; turn < 4; turn += 1) await setImmediate();
    for (const listener of [...listeners]) listener();
  };
  /** Advances the time until the promise settles or the limit is reached. */
  const during = async <T>(running: Promise<T>, limitMs: number, giveUp: () => void): Promise<T> => {
    let over = false;
    void running.finally(() => {
      over = true;
    });
    for (let spent = 0; !over; spent += stepMs) {
      if (spent === limitMs) giveUp();
      await pass(stepMs);
    }
    return running;
  };

  const run = async (
    host: string,
    line: string,
    onLine: (line: string) => void,
  ): Promise<Outcome<{exitCode: number}>> => {
    const view = world.host(host);
    if (view === undefined || view.frozen.sshd || world.path(outside, host).state !== 'open')
      return bad('not-connected', `no connection to ${host}`);
    const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
    stdin.end();
    for (const stream of [stdout, stderr])
      stream.on('data', chunk => {
        for (const each of String(chunk).split('\n')) if (each !== '') onLine(each);
      });
    const process = {argv: [], environment: {}, stdin, stdout, stderr, signal: AbortSignal.timeout(60_000)};
    const exitCode = await runOnHost({world, host, programs: containerProgram}, line, process);
    // A machine that is down returns no exit status.
    return world.path(outside, host).state === 'open'
      ? good({exitCode})
      : bad('closed', `${host} closed the connection`);
  };

  const reader: Reader = {
    situation,
    async wait(seconds) {
      for (let second = 0; second < seconds; second += 1) {
        await pass(1000);
        // Without regular readings, the console would not see how long commits have waited.
        situation();
      }
    },
    async leave(seconds) {
      for (let second = 0; second < seconds; second += 1) await pass(1000);
    },
    async act(words) {
      const forced = words.startsWith('force ');
      const typed = words.replace(/^force /, '').split(/\s+/);
      const [options, plain] = [typed.filter(isOption), typed.filter(word => !isOption(word))];
      const given = new Map(options.map(option => [option.slice(2), true as const]));
      const request = readRequest(plain, given, actionKinds);
      if (!request.ok) return {kind: 'no action', said: request.problem.message};
      return reader.perform(request.value.kind.of(request.value.request), forced);
    },
    async perform(action, forced) {
      const available = action.available(situation());
      if (!available.available) return {kind: 'not available', said: available.reason};
      const leave = new AbortController();
      const running = runAction(
        openAction(action, situation(), forced),
        action.identity(situation()),
        {
          execute: async (step, onLine, proof) => {
            const argv = proof === undefined ? good(step.argv) : guardedCommand(step.argv, proof);
            const line = argv.ok ? quoteArgv(argv.value) : argv;
            return line.ok
              ? run(step.host, line.value, text => onLine((proof && guardRefusalIn(text, proof)) ?? text))
              : line;
          },
          lock: () => Promise.resolve({kind: 'held', release: () => undefined}),
          record: () => good(undefined),
          situation,
          subscribe(listener) {
            listeners.add(listener);
            return () => listeners.delete(listener);
          },
          now: world.now,
          onChange: () => undefined,
        },
        {leave: leave.signal},
      );
      return outcomeOf(await during(running, patienceMs, () => leave.abort()));
    },
    type: (host, line) =>
      during(
        run(host, line, () => undefined),
        patienceMs,
        () => undefined,
      ),
    close: observer.close,
  };
  return reader;
}

function isOption(word: string): boolean {
  return word.startsWith('--');
}

function outcomeOf({outcome, steps}: ActionRun): {kind: string; said: string} {
  const printed = steps.flatMap(step => [`${step.argv.join(' ')} (${step.state} ${step.exitCode})`, ...step.output]);
  return {kind: outcome?.kind ?? 'none', said: [outcome?.message ?? '', ...printed].join('\n')};
}
