import type {Window} from '../../backup/archive/stanza.ts';
import {dockerOn} from '../../docker/container-command.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {readArchiveBackups} from '../../postgres/archive-backups.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {stanzaIn} from '../files/archive-files.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {readWindows} from './restore-archive.ts';

type Reach = {
  host(name: string): HostConnection | undefined;
  docker: ReadonlyMap<string, readonly string[]>;
  surveys: readonly HostSurvey[];
};

/** Asks a node that archives. An archive that does not answer counts as having a backup, so that it holds up no other change. */
export async function archiveHasBackup({nodes}: DesiredCluster, {host, docker, surveys}: Reach): Promise<boolean> {
  const node = nodes.find(each => {
    const server = surveys.find(survey => survey.host === each.host)?.servers.get(each.container);
    return (
      stanzaIn(server?.parameters.get('archive_command')) !== undefined && !server?.waiting.includes('archive_mode')
    );
  });
  const connection = node && host(node.host);
  if (node === undefined || connection === undefined) return false;
  const read = await readArchiveBackups(connection, dockerOn(docker, node.host), node, new AbortController().signal);
  return !read.ok || typeof read.value.newestAt === 'number';
}

/** Undefined without an archive, and while the host of the first node lacks the image. */
export async function windowsOnFirstHost(
  cluster: DesiredCluster,
  {host, docker, surveys}: Reach,
  stanza?: string,
): Promise<Outcome<readonly Window[]> | undefined> {
  const survey = surveys.find(each => each.host === cluster.nodes[0]?.host);
  const connection = survey && host(survey.host);
  if (cluster.archive === undefined || survey?.image === undefined || connection === undefined) return undefined;
  return readWindows(cluster, {host: connection, docker: dockerOn(docker, survey.host)}, stanza);
}

/** The last moment of an earlier cluster with this name. `place` is the word that restores it. */
export async function lastInArchive(
  cluster: DesiredCluster,
  reach: Reach,
): Promise<{at: number; place: string} | undefined> {
  const windows = await windowsOnFirstHost(cluster, reach);
  const ends = windows?.ok === true ? windows.value.map(({until}) => until) : [];
  return ends.length === 0 ? undefined : {at: Math.max(...ends), place: 'latest'};
}
