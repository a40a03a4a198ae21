/**
 * The entry point of `pgaf`. It checks the version of Node first, because an old Node cannot even parse the program. This file therefore has no import
 * at its top, and uses nothing that Node 10 lacks.
 */
declare const PGAF_OLDEST_NODE: number;
declare const PGAF_LOADER: string;

const found = process.versions.node;

if (Number.parseInt(found, 10) >= PGAF_OLDEST_NODE) {
  void import(PGAF_LOADER);
} else {
  process.stderr.write(
    `pgaf needs Node ${PGAF_OLDEST_NODE} or newer and this is ${found}: install a newer one from https://nodejs.org, or use the pgaf archive for Linux, which brings its own.\n`,
  );
  process.exitCode = 78;
}
