let segmenter: Intl.Segmenter | undefined;

/** Splits a text into user-perceived characters (UAX 29), each with its index. The segmenter is created on first use. */
export function graphemes(text: string): Iterable<{segment: string; index: number}> {
  segmenter ??= new Intl.Segmenter();
  return segmenter.segment(text);
}
