import * as fc from 'fast-check';

// Property tests get the same inputs in every run. To try others: PGAF_SEED=7 npm run test:quick
fc.configureGlobal({seed: Number(process.env.PGAF_SEED ?? 1)});
