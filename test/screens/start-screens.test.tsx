import {afterEach, expect, it, vi} from 'vitest';
import {actionKinds} from '../../source/actions/registry.ts';
import {bindingsOf} from '../../source/console/keys/bindings.ts';
import {navigation} from '../../source/console/keys/navigation.ts';
import type {SshPrompt} from '../../source/console/questions/question.ts';
import type {Urgency} from '../../source/console/state/state-changes.ts';
import {type ConsoleState, createConsoleStore} from '../../source/console/store.ts';
import {startScreens, windowLines} from '../../source/screens/start-screens.tsx';
import {TerminalScreen} from '../../source/terminal/screen.ts';
import type {FrameSink} from '../../source/terminal/sink.ts';
import {createStyle} from '../../source/terminal/style.ts';
import {consoleOnSnapshots} from '../console/console-on-snapshots.ts';
import {at} from '../snapshots/snapshot.ts';
import {Emulator} from '../terminal/emulator.ts';
import {degraded, healthy} from './fixtures/assessments.ts';
import {partlyDown, seenWithEvents} from './fixtures/snapshots.ts';

/** How long a busy machine may take to draw; a test that passes does not wait for it. */
const patience = 60_000;

let stop: (() => void) | undefined;
afterEach(() => {
  stop?.();
  stop = undefined;
});

/** The screens on an emulated terminal; `show` waits for a text to stand on it. */
function start(more: Partial<ConsoleState> = {}, size = {columns: 80, rows: 24}) {
  const emulator = new Emulator(size.columns, size.rows);
  const written: string[] = [];
  const sink: FrameSink = {
    busy: false,
    write: frame => written.push(String(frame)),
    onDrain: () => () => undefined,
    onGone: () => undefined,
    finish: () => true,
    close: () => undefined,
  };
  const screen = new TerminalScreen({sink, ...size});
  const store = createConsoleStore(seenWithEvents, healthy, at, actionKinds, bindingsOf(actionKinds));
  store.setState(more);
  const draws = new Set<(urgency: Urgency) => void>();
  const redraws = new Set<() => void>();
  const resized: number[] = [];
  screen.enter();
  const screens = startScreens(
    {
      store,
      logPane: () => undefined,
      setVisibilityCheck: () => undefined,
      setRowLookup: () => undefined,
      setPane: () => undefined,
      scrolled: navigation({store, set: more => store.setState(more), now: () => at}).scrolled,
      resize: rows => resized.push(rows),
      onDraw(listener) {
        draws.add(listener);
        return () => draws.delete(listener);
      },
      onRedraw(listener) {
        redraws.add(listener);
        return () => redraws.delete(listener);
      },
    },
    {screen, style: createStyle(16), capabilities: {unicode: true, colours: 16, attributes: true}},
  );
  stop = () => {
    screens.stop();
    screen.close();
    emulator.dispose();
  };
  let bytes = 0;
  const look = async () => {
    const data = written.splice(0).join('');
    bytes += data.length;
    await emulator.write(data);
    return emulator.text().join('\n');
  };
  return {
    store,
    screen,
    emulator,
    resized,
    look,
    bytes: () => bytes,
    draw: (urgent: boolean) => {
      for (const listener of draws) listener(urgent ? 'soon' : 'later');
    },
    redraw: () => {
      for (const listener of redraws) listener();
    },
    listeners: () => draws.size + redraws.size,
    shows: (text: string) => vi.waitFor(async () => expect(await look()).toContain(text), {timeout: patience}),
  };
}

it('the console draws the current state when it starts', async () => {
  const {shows, resized} = start();
  await shows('can write');
  await shows('enter node');
  expect(resized.at(-1)).toBe(24);
});

it('the console draws a change when it is notified, and nothing if no row differs', async () => {
  const {store, draw, shows, look, bytes} = start();
  await shows('HEALTHY');
  store.setState({snapshot: partlyDown, assessment: degraded});
  draw(true);
  await shows('DEGRADED');
  const before = bytes();
  store.setState({snapshot: {...partlyDown}});
  draw(true);
  store.setState({notice: {text: 'after it', tone: 'info', at}});
  draw(true);
  await shows('after it');
  await look();
  // The output is one row and the cursor movement to it, not a whole frame.
  expect(bytes() - before).toBeLessThan(300);
});

it('shows what changes in a quiet second, and what a key opens after it', async () => {
  const {store, draw, shows, look} = start();
  await shows('HEALTHY');
  store.setState({snapshot: partlyDown, assessment: degraded});
  draw(false);
  await shows('DEGRADED');
  store.setState({screens: [{name: 'cluster'}, {name: 'help', scroll: 0}]});
  draw(true);
  await shows('LOOK');
  expect(await look()).not.toContain('HEALTH ');
  store.setState({screens: [{name: 'cluster'}], question: passwordQuestion});
  draw(false);
  await shows('of oncall on vm2');
  store.setState({question: undefined});
  draw(false);
  await vi.waitFor(async () => expect(await look()).not.toContain('of oncall on vm2'), {timeout: patience});
  expect(await look()).toContain('HEALTH ');
});

const passwordQuestion: SshPrompt = {
  title: 'Password',
  lines: ['of oncall on vm2'],
  kind: 'secret',
  typed: 'hunter2',
  answer: () => undefined,
};

it('an SSH question covers everything, and disappears when it is answered', async () => {
  const {store, draw, shows} = start();
  store.setState({question: passwordQuestion});
  draw(true);
  await shows('of oncall on vm2');
  store.setState({question: undefined});
  draw(true);
  await shows('HEALTH ');
});

it('the console never shows a typed secret', async () => {
  const {store, draw, shows, look} = start();
  store.setState({question: passwordQuestion});
  draw(true);
  await shows('(typing)');
  expect(await look()).not.toContain('hunter2');
});

it('the console follows the size of the window', async () => {
  const {screen, emulator, shows, resized} = start();
  await shows('ROLE');
  emulator.resize(120, 35);
  screen.resize(120, 35);
  await shows('SYNC');
  expect(resized.at(-1)).toBe(35);
});

it('the console does not scroll past the end of a page', async () => {
  const {store, draw, shows} = start({screens: [{name: 'cluster'}, {name: 'help', scroll: 9999}]});
  draw(true);
  await shows('MARKS');
  const top = store.getState().screens.at(-1);
  store.setState({screens: [{name: 'cluster'}, {name: 'help', scroll: 0}]});
  draw(true);
  await shows(` ${top !== undefined && 'scroll' in top ? top.scroll : undefined} more below`);
});

it('the console stops listening when it is stopped', async () => {
  const {listeners, shows} = start();
  await shows('HEALTHY');
  expect(listeners()).toBe(2);
  stop?.();
  stop = undefined;
  expect(listeners()).toBe(0);
});

it(':copy has the text of the window, without colours and without its own prompt', () => {
  const {running, press} = consoleOnSnapshots();
  running.notify('a notice', 'info');
  press(':', ...'cl');
  const text = windowLines(running, {screen: {columns: 100, rows: 30}, capabilities: {unicode: true}}).join('\n');
  expect(text).toContain('HEALTHY');
  expect(text).toMatch(/pg_node2 +secondary/);
  expect(text).not.toMatch(/\u001B|a notice|:cl/);
});
