import {localDay, localTimeOfDay} from '../console/local-time.ts';
import type {ConsoleState} from '../console/store.ts';
import type {Capabilities} from '../terminal/capabilities.ts';
import {createStyle} from '../terminal/style.ts';
import {safeLine} from '../text/safe-line.ts';
import {drawFrame, type FrameSize} from './frame.ts';
import type {LogLines} from './log-screen.ts';
import {shownNodeName} from './node-columns.ts';

/** What the window shows as plain lines, without what is typed and said at its bottom. */
export function windowLines(
  state: ConsoleState,
  log: LogLines | undefined,
  {screen: size, capabilities: {unicode}}: {screen: FrameSize; capabilities: Pick<Capabilities, 'unicode'>},
): readonly string[] {
  const plain = {style: createStyle(0, false), unicode, timeOfDay: localTimeOfDay, day: localDay};
  const {header, body, footer, panes} = drawFrame(
    {...state, prompt: undefined, notice: undefined},
    log,
    {columns: size.columns, rows: size.rows},
    plain,
  );
  const lines = [...header, ...body, ...footer];
  for (const {rectangle, lines: over} of panes) {
    for (const [index, line] of over.entries()) lines[rectangle.top + index] = ' '.repeat(rectangle.left) + line;
  }
  return lines.map(line => safeLine(line).trimEnd());
}

/** The node that a row of the window is about: the one whose name begins it. */
export function nodeInLine(line: string, nodes: readonly {name: string}[]): string | undefined {
  const words = line.replace(/^[\s▶>]+/, '');
  // Of pg_node1 and pg_node10 the longer one.
  return nodes
    .map(({name}) => name)
    .filter(name => words.startsWith(shownNodeName(name)) && !/^\S/.test(words.slice(shownNodeName(name).length)))
    .toSorted((one, other) => other.length - one.length)[0];
}
