import {partsOfNight} from '../test/parts.ts';

// The nightly workflow reads its jobs from this line.
const jobs = partsOfNight(new Date().getUTCDay()).map(({command, name, files, journey}) => ({
  command,
  name,
  needsNewestCompose: journey === 'newest',
  needsS3: files.some(each => each.includes('s3-')),
}));
console.log(`parts=${JSON.stringify(jobs)}`);
