/** How many colours the terminal may be sent: none, its own sixteen, or the palette of 256. */
export type Colours = 0 | 16 | 256;

/**
 * Meaning to SGR. Every function wraps text and closes only what it opened, so `inverse(danger('x') + ' y')` nests.
 * Use these instead of Ink's colour properties: they alone know about NO_COLOR.
 */
export type Style = {
  /** Writes or data are in danger. */
  readonly danger: Paint;
  /** Redundancy is reduced, or something is changing. */
  readonly warning: Paint;
  /** Only for the verdict. */
  readonly ok: Paint;
  /** Old or unimportant. */
  readonly dim: Paint;
  /** The primary, the selection, headings. */
  readonly bold: Paint;
  readonly underline: Paint;
  /** The selected row, the mark of production. */
  readonly inverse: Paint;
  readonly plain: Paint;
};

type Paint = (text: string) => string;

/** A name of a style, for data that says how it is to look: a cell of a table, the tone of a notice. */
export type Tone = keyof Style;

/** Several tones at once, the innermost first. `false` and `undefined` are none, so that `[isPrimary && 'bold', 'dim']` works. */
export type Tones = Tone | false | undefined | readonly Tones[];

/** The text in these tones. */
export function paint(text: string, tones: Tones, style: Style): string {
  if (tones === undefined || tones === false) return text;
  if (typeof tones === 'string') return style[tones](text);
  return tones.reduce<string>((painted, tone) => paint(painted, tone, style), text);
}

/**
 * Style for a number of colours. Without colours the attributes stay (NO_COLOR asks for no colour, not for no bold), unless `attributes` is false.
 * `isLight` is asked each time, because a terminal says late what its background is.
 */
export function createStyle(colours: Colours, attributes = true, isLight: () => boolean = () => false): Style {
  const colour = (onDark: string, onLight: {16: string; 256: string}) => {
    if (colours === 0) return unchanged;
    const [dark, light] = [wrap(onDark, '39'), wrap(onLight[colours], '39')];
    return (text: string) => (isLight() ? light(text) : dark(text));
  };
  const attribute = (open: string, close: string) => (attributes ? wrap(open, close) : unchanged);
  return {
    // On a dark background the terminal's own palette. On a light one its yellow cannot be read, and its green hardly.
    danger: colour('31', {16: '31', 256: '38;5;160'}),
    warning: colour('33', {16: '35', 256: '38;5;130'}),
    ok: colour('32', {16: '32', 256: '38;5;28'}),
    dim: attribute('2', '22'),
    bold: attribute('1', '22'),
    underline: attribute('4', '24'),
    inverse: attribute('7', '27'),
    plain: unchanged,
  };
}

function unchanged(text: string): string {
  return text;
}

function wrap(open: string, close: string): Paint {
  const before = `\u001B[${open}m`;
  const after = `\u001B[${close}m`;
  // An inner style with the same closing code would end this one too: open again after it.
  return text => (text === '' ? '' : before + text.replaceAll(after, after + before) + after);
}
