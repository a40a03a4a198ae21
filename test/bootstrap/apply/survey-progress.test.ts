import {afterEach, expect, test, vi} from 'vitest';
import {followSurvey} from '../../../source/bootstrap/apply/survey-progress.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import type {HostConnection} from '../../../source/ssh/host-connection.ts';

afterEach(() => {
  vi.useRealTimers();
});

/** Starts a survey of a host on which no command ever finishes. Time is advanced synchronously, so that no other file's code can add a timer. */
function lookAtSilentHost() {
  vi.useFakeTimers();
  const refused = () => Promise.resolve(bad('not-connected', 'nothing is connected in this test'));
  const signals: (AbortSignal | undefined)[] = [];
  const host: HostConnection = {
    ...{name: 'vm2', link: () => undefined, subscribe: () => () => undefined, retryNow: () => undefined},
    ...{stream: refused, session: refused, forward: refused, close: () => Promise.resolve()},
    run(_argv, {signal}) {
      signals.push(signal);
      return new Promise(() => undefined);
    },
  };
  const said: string[] = [];
  const person = new AbortController();
  const looked = followSurvey(
    async hosts => hosts('vm2')?.run(['docker', 'version'], {deadlineMs: 1000}),
    () => host,
    {note: line => said.push(line), signal: person.signal},
  );
  return {looked, said, person, isEnded: () => signals.map(signal => signal?.aborted)};
}

test('when a host does not answer, the survey names it and ends its commands', async () => {
  const {looked, said, isEnded} = lookAtSilentHost();
  vi.advanceTimersByTime(10_000);
  expect(said.at(-1)).toBe('no answer yet from vm2');
  expect(isEnded()).toEqual([false]);
  vi.advanceTimersByTime(600_000);
  expect(await looked).toMatchObject({
    ok: false,
    problem: {kind: 'timeout', message: 'no answer from vm2 within 4 min'},
  });
  expect(isEnded()).toEqual([true]);
  expect(vi.getTimerCount()).toBe(0);
});

test('when the person leaves, the survey ends its commands', async () => {
  const {looked, person, isEnded} = lookAtSilentHost();
  person.abort();
  expect(await looked).toMatchObject({ok: false, problem: {kind: 'cancelled'}});
  expect(isEnded()).toEqual([true]);
});

test('when all hosts answer, the survey returns what they said', async () => {
  vi.useFakeTimers();
  const {signal} = new AbortController();
  const looked = followSurvey(
    async () => 'three bare hosts',
    () => undefined,
    {note: () => undefined, signal},
  );
  expect(await looked).toEqual(good('three bare hosts'));
  expect(vi.getTimerCount()).toBe(0);
});
