/** Compares strings independently of the locale. */
export function byText(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
