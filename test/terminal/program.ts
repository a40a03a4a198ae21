import {appendFileSync} from 'node:fs';
import {Box, Text, useWindowSize} from 'ink';
import {createElement} from 'react';
import {create} from 'zustand';
import {openTerminal} from '../../source/terminal/terminal.ts';

/**
 * A program for terminal.test.ts to drive in a PTY. Shows `ready`, what was typed last and a counter that runs on; writes
 * the counter to the file that its argument names as well. Keys: q quits, x throws, p rejects, c makes a component throw, s hands the terminal over for
 * one line of input, f floods the screen, ctrl-z stops.
 */
const beat = process.argv[2] ?? '/dev/null';
let typed = '';
let count = 0;
let flooding = false;

const terminal = openTerminal({
  environment: process.env,
  onKey(event) {
    typed = event.kind === 'key' ? event.key : `paste ${event.text}`;
    if (typed === 'q') quit();
    if (typed === 'x') throw new Error('thrown on purpose');
    if (typed === 'p') void Promise.reject(new Error('rejected on purpose'));
    if (typed === 's') handOver();
    if (typed === 'f') flooding = true;
    if (typed === 'ctrl-z') terminal?.stop();
    draw();
  },
  onGone() {
    appendFileSync(beat, 'gone\n');
    process.exit(1);
  },
  onStrayOutput(text) {
    typed = `stray ${text.trim()}`;
  },
});
if (terminal === undefined) {
  process.stderr.write('not a terminal\n');
  process.exit(64);
}

const useShown = create(() => ({typed, count, flooding}));

function Window() {
  const {columns, rows} = useWindowSize();
  const shown = useShown();
  if (shown.typed === 'c') throw new Error('drawn wrong on purpose');
  const flood = Array.from({length: shown.flooding ? rows - 5 : 0}, () => String(shown.count % 10).repeat(columns));
  const lines = [`ready ${columns}x${rows}`, `key ${shown.typed}`, `count ${shown.count}`, '中文 é', ...flood];
  return createElement(Box, {height: rows}, createElement(Text, null, lines.join('\n')));
}

terminal.screen.show(createElement(Window));

function draw(): void {
  useShown.setState({typed, count, flooding});
}

function quit(): void {
  terminal?.close();
  process.exit(0);
}

function handOver(): void {
  terminal?.suspend();
  process.stdout.write('your turn: ');
  process.stdin.once('data', data => {
    typed = `heard ${data.toString().trim()}`;
    process.stdin.pause();
    terminal?.resume();
    draw();
  });
  process.stdin.resume();
}

if (process.argv.includes('--stray')) console.error('words of a library');
setInterval(() => {
  count++;
  appendFileSync(beat, `${count}\n`);
  draw();
}, 5);
