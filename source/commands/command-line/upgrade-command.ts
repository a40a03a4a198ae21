import {exitMeanings} from './exit-status.ts';
import {actionOptions, text, toggle} from './options.ts';

/** `pgaf upgrade`, which is a command of the console too. */
export const upgradeCommand = {
  usage: 'upgrade [--to VERSION] [--rehearse] [--image IMAGE] [--back] [--delete-old]',
  help: 'move the cluster to a newer major version of PostgreSQL; alone, it continues an interrupted upgrade',
  options: {
    to: text('VERSION', 'the major version, such as 17'),
    rehearse: toggle('upgrade only a copy, and report blockers and how long writes will stop'),
    image: text('IMAGE', "an image of that version; default: pgaf's own"),
    back: toggle('return to the old version, and lose the commits since the upgrade'),
    deleteOld: toggle('delete the data of the version that does not run; no rollback is possible afterwards'),
    ...actionOptions,
  },
  examples: [
    ['pgaf upgrade --to 17 --rehearse', 'change nothing'],
    ['pgaf upgrade --to 17'],
    ['pgaf upgrade --delete-old', 'once the application works with it'],
  ],
  exits: exitMeanings.upgrade,
} as const;
