/** Whether the long tests and the long repeats of a file are left out, as in `npm test` and `npm run test:lab`. A suite and a named file run them all. */
export const isShortRun = process.env.PGAF_SHORT_RUN === '1';
