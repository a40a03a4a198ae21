import * as z from 'zod';

/** The schema of a text that holds an address. `mistakeIn` says why the text is refused. */
export function addressText(mistakeIn: (text: string) => string | undefined, text = z.string()) {
  return text.superRefine((value, context) => {
    const message = context.issues.length === 0 ? mistakeIn(value) : undefined;
    if (message !== undefined) context.addIssue({code: 'custom', message});
  });
}
