import {systemFolder} from '../../../config/bootstrap-settings.ts';
import {archiveFolderName, archiveKeysName} from '../../files/archive-files.ts';
import {configurationLabel, projectName} from '../../files/compose-project.ts';
import type {DesiredCluster} from '../../files/desired-cluster.ts';
import type {SurveyCommandRunner} from './run-on-host.ts';

/** The folder in which a host keeps a cluster's files, and the facts that decide whether the folder is suitable. */
export type FolderSurvey = {
  path: string;
  /** Whether the SSH user may write to the folder, or create it. */
  isWritable: boolean;
  /** The type of the folder's file system, as `stat -f` prints it: `ext2/ext3`, `nfs`. */
  fileSystem: string;
  /** The names of the files in the folder. */
  names: readonly string[];
  user: string;
  home: string;
  /** Whether Docker is installed as a snap. Such a Docker sees little of the host except the home folders. */
  isSnap: boolean;
  /** The value of ID in /etc/os-release. */
  distribution: string;
  /** The directory in which Docker keeps its images, which need not be on the disk of the volumes. */
  imageStore?: {path: string; freeBytes: number};
};

/**
 * Prints facts about the cluster's folder, one a line. Arguments: the cluster, its Compose project, the configured folder or '', and the docker
 * command. An existing cluster keeps its folder: the one that its containers were created from, or else one that has its files.
 */
export const folderScript = [
  'cluster=$1 project=$2 folder=$3 own=$HOME/pgaf/$2 snap=; shift 3',
  'exec 2>/dev/null',
  'store=$("$@" info --format "{{.DockerRootDir}}|{{.DriverStatus}}")',
  'images=$(echo "$store" | cut -d "|" -f 1)',
  'case $images in /var/snap/*) snap=yes ;; esac',
  // The system's containerd does not follow Docker's data-root. Docker from a snap, or without root, starts a containerd of its own.
  'case $store in /var/snap/* | "$HOME"/*) ;; *io.containerd.snapshotter*) [ ! -d /var/lib/containerd ] || images=/var/lib/containerd ;; esac',
  `[ -z "$images" ] || df -Pk "$images" | awk -v images="$images" 'NR == 2 {print "images", $4, images}'`,
  'writable() { at=$1; while [ ! -e "$at" ]; do at=$(dirname "$at"); done; [ -d "$at" ] && [ -w "$at" ] && [ -x "$at" ]; }',
  `[ -n "$folder" ] || folder=$("$@" ps --all --filter label=${configurationLabel} --filter "label=com.docker.compose.project=$project" \\`,
  `  --format '{{.Label "com.docker.compose.project.working_dir"}}' | grep ^/ | head -n 1)`,
  'if [ -n "$folder" ]; then :',
  `elif grep -qiF " of the cluster $cluster: " ${systemFolder}/docker-compose.yml; then folder=${systemFolder}`,
  `elif [ ! -d "$own" ] && [ -z "$snap" ] && writable ${systemFolder}; then folder=${systemFolder}`,
  'else folder=$own; fi',
  'if writable "$folder"; then echo "writable yes"; fi',
  'echo "file-system $(stat -f -c %T "$at")"',
  // Skip subfolders: Docker creates a folder in place of a missing file that it should mount.
  'ls -p "$folder" | sed -n "/\\/$/!s/^/name /p"',
  `if [ -e "$folder/${archiveKeysName}" ]; then echo 'name ${archiveFolderName}'; fi`,
  'echo "user $(id -un)"; echo "home $HOME"; echo "snap $snap"',
  'echo "distribution $(. /etc/os-release; echo "$ID")"',
  'echo "folder $folder"',
].join('\n');

/** Finds the cluster's folder on a host. Returns undefined if the host did not answer. */
export async function surveyFolder(
  {name, settings}: Pick<DesiredCluster, 'name' | 'settings'>,
  docker: readonly string[],
  run: SurveyCommandRunner,
): Promise<FolderSurvey | undefined> {
  const answer = await run([
    'sh',
    '-c',
    folderScript,
    'folder',
    name,
    projectName(name),
    settings.folder ?? '',
    ...docker,
  ]);
  return answer.ok ? parseFolder(answer.value.stdout) : undefined;
}

export function parseFolder(output: string): FolderSurvey | undefined {
  const all = (name: string) =>
    output.split('\n').flatMap(line => (line.startsWith(`${name} `) ? [line.slice(name.length + 1)] : []));
  const one = (name: string) => all(name)[0] ?? '';
  if (!one('folder').startsWith('/')) return undefined;
  const [, free, store] = /^(\d+) (\/.*)$/.exec(one('images')) ?? [];
  return {
    ...(store !== undefined && {imageStore: {path: store, freeBytes: Number(free) * 1024}}),
    path: one('folder'),
    isWritable: one('writable') === 'yes',
    fileSystem: one('file-system'),
    names: all('name'),
    user: one('user'),
    home: one('home'),
    isSnap: one('snap') === 'yes',
    distribution: one('distribution'),
  };
}
