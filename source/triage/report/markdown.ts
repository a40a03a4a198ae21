/** Escapes a text, so that Markdown shows it literally. */
export function escapeMarkdown(text: string): string {
  return text.replaceAll(/[\\`*<>|[\]]/g, String.raw`\$&`);
}
