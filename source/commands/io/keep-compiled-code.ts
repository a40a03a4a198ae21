/** source/loader.ts passes this function to the bundle. */
declare const PGAF_KEEP_CODE: ((purpose: string) => void) | undefined;

/** Adds the code of this run to the cache of compiled code, once for each purpose and build. Saving takes a tenth of a second, so few commands ask for it. */
export function keepCompiledCode(purpose: 'console' | 'status'): void {
  if (typeof PGAF_KEEP_CODE !== 'undefined') PGAF_KEEP_CODE(purpose);
}
