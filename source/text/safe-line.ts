/** Matches nearly every line: printable ASCII needs no cleaning. */
const printableAscii = /^[\x20-\x7e]*$/;

/**
 * Makes untrusted text one line that is safe to draw, print and store. Control sequences are removed, and other control characters become `·`.
 * Characters that hide text or reverse its direction become U+FFFD. Line ends become spaces, and tabs are expanded to multiples of eight.
 */
export function safeLine(text: string): string {
  if (printableAscii.test(text)) return text;
  const plain = control.test(text) ? withoutControls(text) : text;
  const shown = mayDeceive.test(plain) || !plain.isWellFormed() ? withoutDeceit(plain) : plain;
  return shown.includes('\t') ? expandTabs(shown) : shown;
}

/**
 * Writes control characters and characters that hide or reverse text as escapes, such as `\u001b`. Line ends and tabs stay. Nothing is lost, and JSON
 * keeps its meaning, so this is for files and for output that programs read.
 */
export function escapeControls(text: string): string {
  if (!escapedControl.test(text) && !mayDeceive.test(text)) return text;
  return text.replace(escapedControls, escaped).replace(deceiving, escaped);
}

const escapedControl = /[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u2028\u2029]|\r(?!\n)/;
const escapedControls = new RegExp(escapedControl, 'g');

function escaped(character: string): string {
  return character.replace(/./gs, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Makes a server's message one safe line. It is trimmed, and cut at a length that no normal message reaches. */
export function safeMessage(text: string): string {
  return safeLine(text.slice(0, longestMessage)).trim();
}

/** A server's message made safe to print, with its line breaks. */
export function safeMessageLines(text: string): string {
  return text.slice(0, longestMessage).split('\n').map(safeLine).join('\n').trimEnd();
}

const longestMessage = 2000;

function withoutControls(text: string): string {
  const plain = text.replace(controlSequences, '');
  if (!control.test(plain)) return plain;
  return plain.replace(/\r$/, '').replace(/\r?\n/g, ' ').replace(controls, '·');
}

/**
 * OSC, DCS, SOS, PM and APC with their terminator, or to the end of the line: an unfinished one would swallow the screen. Then CSI, whole or
 * cut off, and the other escapes (character sets, single characters). In the seven-bit and the eight-bit form.
 */
const controlSequences =
  /(?:\x1b[\]PX^_]|[\x90\x98\x9d\x9e\x9f])[^\n\x07\x1b\x9c]*(?:\x07|\x1b\\|\x9c)?|(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]?|\x1b[ -/]*[0-~]?/g;

/** Matches the control characters: the C0 range except tab, DEL, and the C1 range. */
const control = /[\x00-\x08\x0a-\x1f\x7f-\x9f]/;
const controls = new RegExp(control, 'g');

/** Replaces invisible and direction-changing characters. A byte-order mark at the start is just removed, as Windows programs write one. */
function withoutDeceit(text: string): string {
  return text
    .replace(/^\ufeff/, '')
    .replace(/[\u2028\u2029]/g, ' ')
    .replace(deceiving, '\ufffd');
}

/**
 * Matches characters that are invisible or change the reading direction, and lone surrogates. Joiners and variation selectors match only where no
 * script or emoji needs them: after Latin letters or spaces, or after each other.
 */
const deceiving =
  /[\p{Default_Ignorable_Code_Point}--\p{Variation_Selector}--[\u200c\u200d]]|[\ufff9-\ufffb\p{Surrogate}]|(?<=^|[\p{ASCII}\p{Script=Latin}\u200c\u200d])[\u200c\u200d]|(?<=^|[\s\p{Script=Latin}\p{Variation_Selector}\u200c\u200d])\p{Variation_Selector}/gv;

/** A quick pre-check for `deceiving` that misses only lone surrogates. It matches code units, which takes half the time. */
const mayDeceive =
  /[\u034f\u180b-\u180f\ufe00-\ufe0f\xad\u061c\u115f\u1160\u17b4\u17b5\u200b-\u200f\u2028-\u202e\u2060-\u206f\u3164\ufeff\uffa0\ufff0-\ufffb\ud82f\ud834\udb40-\udb43]/;

function expandTabs(text: string): string {
  let line = '';
  let from = 0;
  for (let tab = text.indexOf('\t'); tab !== -1; tab = text.indexOf('\t', from)) {
    line += text.slice(from, tab);
    line += ' '.repeat(8 - (line.length % 8));
    from = tab + 1;
  }
  return line + text.slice(from);
}

/** A text of a server as a finding quotes it. */
export function plainText(text: string): string {
  return text.replaceAll(/[\u0000-\u001f\u007f-\u009f]+/g, ' ');
}

/** What a decoder leaves of another encoding. Such a text is refused, because it would silently change a name or a password. */
export const undecodable = /[\0\ufffd]/;
