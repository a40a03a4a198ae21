import * as z from 'zod';

/** Matches the name of a key, such as `j`, `G`, `space`, `f5`, `ctrl-o` or `alt-left`. */
const keyPattern =
  /^(?:ctrl-)?(?:alt-)?(?:shift-)?(?:\S|enter|escape|esc|tab|space|backspace|up|down|left|right|home|end|pageup|pagedown|insert|delete|f[1-9]|f1[0-2])$/u;

const shortNames: Readonly<Record<string, string>> = {esc: 'escape'};

const expected = 'expected a key, such as o, G, space, f5 or ctrl-o, or a list of keys';

function key() {
  return z
    .string()
    .regex(keyPattern, {error: expected})
    .transform(name => shortNames[name] ?? name);
}

/** The schema of the user's preferences for the console. They apply to all clusters. */
export function consoleSchema() {
  return {
    theme: z
      .enum(['auto', 'dark', 'light', 'mono'])
      .default('auto')
      .describe(
        'Colors for a dark or a light background. mono: no colors. auto: pgaf asks the terminal for its background.',
      ),
    mouse: z
      .boolean()
      .default(true)
      .describe('true: the wheel scrolls, and a click selects. false: the mouse selects text, as in any terminal.'),
    keys: z
      .record(
        z.string(),
        z.union([key(), z.array(key()).min(1)], {error: expected}).transform(keys => [keys].flat()),
      )
      .default({})
      .describe(
        'Other keys for the commands of the console, such as {logs: o, quit: [q, f10]}. docs/console.md has the names.',
      ),
  };
}
