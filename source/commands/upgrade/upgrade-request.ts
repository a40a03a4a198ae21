import {builtImages} from '../../bootstrap/files/built-image.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import type {UpgradeRequest} from '../../upgrade/propose-upgrade.ts';
import {wrongUsage} from '../command-line/options.ts';
import {upgradeCommand} from '../command-line/upgrade-command.ts';

export type UpgradeFlags = {
  to: string | undefined;
  image: string | undefined;
  rehearse: boolean;
  back: boolean;
  deleteOld: boolean;
};

/** pg_upgrade carries the locale of a cluster over from this version on. */
const leastMajor = 16;

export function upgradeRequestOf({to, image, rehearse, back, deleteOld}: UpgradeFlags): Outcome<UpgradeRequest> {
  const usage = `usage: ${upgradeCommand.usage}`;
  if ([to !== undefined, back, deleteOld].filter(Boolean).length > 1)
    return wrongUsage('give only one of --to, --back and --delete-old', usage);
  if (to === undefined) {
    if (rehearse || image !== undefined) return wrongUsage(`--${rehearse ? 'rehearse' : 'image'} needs --to`, usage);
    return good({kind: back ? 'back' : deleteOld ? 'delete-old' : 'continue'});
  }
  const major = Number(to);
  if (!/^\d\d$/.test(to) || major < leastMajor)
    return wrongUsage(`--to needs a major version from ${leastMajor} on, such as 17`, usage);
  const name = image ?? builtImages.find(({postgres}) => postgres === major)?.name;
  if (name === undefined)
    return wrongUsage(`pgaf builds no image of PostgreSQL ${major}`, 'name one with --image, or write --to 17');
  if (!/^\w[\w./:@-]*$/.test(name)) return wrongUsage(`${name} is no name of an image`, usage);
  return good({kind: rehearse ? 'rehearse' : 'upgrade', target: {major, image: name}});
}
