import {appendFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {isDeepStrictEqual} from 'node:util';
import {evidenceOf} from '../lab/evidence.ts';
import {repositoryDirectory} from '../lab/places.ts';
import {describeStep, type Episode, hasUpgrade, inventEpisode} from './episode.ts';
import {lastChecks, play} from './play.ts';
import {type SoakCluster, soakCluster} from './soak-cluster.ts';

/*
 * With even seeds, a bulk write outruns the primary's link. With odd seeds, one standby has a slow link, and a report holds up the replay of the other. Some
 * episodes add damaged pages or a read-only disk. The cluster gets 45 s to heal before `pgaf repair` runs, and finally one VM loses power. Twenty episodes
 * share a cluster, and the last includes an update or a major upgrade. A client on every node, router and pool records which writes were acknowledged, and
 * a webhook collects the alerts. The soak requires that:
 *
 * - no acknowledged row is lost, and there is no split-brain,
 * - every statement about lost commits agrees with the clients' records,
 * - all nodes are back within two minutes, without a reclone; with damaged pages, all are sound within eight,
 * - there is no dead end: repeating `pgaf repair` heals the cluster, or it refuses and its advice works,
 * - the cluster survives losing a VM whenever the verdict says so,
 * - the verdict is never wrong for more than 15 s,
 * - actions report their true result and leave nothing behind,
 * - every 20 s outage has an alert; at most one from each side of a partition is urgent, and none after its end,
 * - the last backup and the archive can be restored.
 */

/** `slowness` multiplies the time limits of the promises. A `standing` lab stays as the last episode has left it. `createdBy` is the commit of an older pgaf. */
export type SoakOptions = {slowness?: number; standing?: string | undefined; createdBy?: string | undefined};

export function* invented(firstSeed: number, {episodes = Infinity, minutes = Infinity}): Generator<Episode> {
  const end = Date.now() + minutes * 60_000;
  for (let seed = firstSeed; seed < firstSeed + episodes && Date.now() < end; seed++) yield inventEpisode(seed);
}

/** Plays episodes, and returns the promises that they have broken. Episodes of one shape share a cluster, as long as it heals. */
export async function soak(
  episodes: Iterable<Episode>,
  {slowness = 1, standing, createdBy}: SoakOptions = {},
): Promise<readonly string[]> {
  const broken: string[] = [];
  let cluster: SoakCluster | undefined;
  let last: {episode: Episode; isWhole: boolean; since: string} | undefined;
  async function report(breaches: readonly string[], story = ''): Promise<void> {
    if (cluster === undefined || last === undefined || breaches.length === 0) return;
    const {episode, since} = last;
    const file = join(repositoryDirectory, `failed-soak-${episode.name}.log`);
    writeFileSync(
      file,
      [JSON.stringify(episode), ...breaches, story, await evidenceOf(cluster.lab, since)].join('\n\n'),
    );
    broken.push(...breaches.map(line => `${episode.name}: ${line}`));
    console.log([...breaches.map(line => `  BROKEN: ${line}`), `  steps and logs: ${file}`].join('\n'));
  }
  async function leaveCluster(): Promise<void> {
    if (cluster !== undefined && last?.isWhole) {
      last = {...last, episode: {...last.episode, name: `${last.episode.name}-end`}};
      await report(await lastChecks(cluster, slowness));
    }
    await cluster?.close();
    cluster = undefined;
  }
  try {
    for (const episode of episodes) {
      const fits = last?.isWhole && !hasUpgrade(last.episode) && isDeepStrictEqual(cluster?.shape, episode.shape);
      if (last !== undefined && !fits) {
        if (standing !== undefined) break;
        await leaveCluster();
      }
      if (cluster === undefined) console.log(`a cluster: ${JSON.stringify(episode.shape)}`);
      cluster ??= await soakCluster(episode.shape, standing, createdBy);
      const since = new Date().toISOString();
      const unequal = episode.slowStandby === undefined ? [] : [`slow link (${episode.slowStandby}) and a report`];
      console.log(`${episode.name}: ${[...unequal, ...episode.steps.map(describeStep)].join('; ')}`);
      const {breaches, isWhole, commands, story} = await play(cluster, episode, slowness);
      last = {episode, isWhole, since};
      appendFileSync(join(cluster.lab.directory, 'soak.log'), `== ${episode.name}\n${story}\n`);
      console.log(`  ${[`${Math.round((Date.now() - Date.parse(since)) / 1000)} s`, ...commands].join('; ')}`);
      await report(breaches, story);
    }
    await leaveCluster();
    return broken;
  } finally {
    await cluster?.close();
  }
}
