import type {KeyEvent} from '../../terminal/key-decoder.ts';

/** The name of the pressed key. A paste has an empty name, so it triggers no binding. */
export function keyOf(event: KeyEvent): string {
  return event.kind === 'key' ? event.key : '';
}

/** Applies a key or a paste to the text of a one-line field. Backspace, ctrl-w and ctrl-u delete text. */
export function typeInto(text: string, event: KeyEvent): string {
  const key = keyOf(event);
  if (key === 'backspace' || key === 'ctrl-h') return [...text].slice(0, -1).join('');
  if (key === 'ctrl-u') return '';
  if (key === 'ctrl-w') return text.replace(/\S*\s*$/u, '');
  // The field has one line, so pasted text is cut at its first line break.
  return text + event.text.replace(/[\r\n].*$/su, '').replace(/\p{Cc}/gu, '');
}
