import type {TemporaryContainerOptions} from '../../../docker/container-command.ts';
import {dockerOn, dockerRun} from '../../../docker/container-command.ts';
import {failedCheck, type HostCheck} from '../../checks/host-check.ts';
import {
  archiveFiles,
  archiveFolderName,
  archiveKeysName,
  archiveParameters,
  archiveSettings,
  archiveSettingsName,
  cipherLine,
  type DesiredArchive,
  formatLocation,
  keysHashIn,
  newStanza,
  stanzaIn,
} from '../../files/archive-files.ts';
import {home} from '../../files/compose-file.ts';
import {projectName} from '../../files/compose-project.ts';
import {type DesiredCluster, folderOn} from '../../files/desired-cluster.ts';
import {mountedFileCommand} from '../../files/password-file.ts';
import type {HostSurvey} from '../../survey/host/facts.ts';
import type {BootstrapStep} from '../step.ts';
import type {PlanPart, SurveyedServers} from './server-steps.ts';

/** Adds the archive and its parameters. The parameters wait while running containers lack the mount, because archiving would fail there. */
export function withArchive(
  cluster: DesiredCluster,
  archive: DesiredArchive | undefined,
  {surveys, rolling, now}: {surveys: readonly HostSurvey[]; rolling: boolean; now: number},
): DesiredCluster {
  if (archive === undefined) return cluster;
  const servers = surveys.flatMap(({servers}) => [...servers.values()]);
  const [kept] = servers.flatMap(({parameters}) => stanzaIn(parameters.get('archive_command')) ?? []);
  const isOutdated = surveys.some(({containers}) =>
    cluster.nodes.some(({container}) => containers.get(container)?.isCurrent === false),
  );
  if (kept === undefined && isOutdated && !rolling) return {...cluster, archive};
  const own = archiveParameters(kept ?? newStanza(cluster.name, now));
  // At most the commits of a minute are in no archive, unless the configuration has another timeout.
  const all = {archive_timeout: '60', ...cluster.settings.parameters, ...own};
  return {...cluster, archive, settings: {...cluster.settings, parameters: all}};
}

/** The hosts of nodes, each with the settings of pgBackRest that it has now. */
function hostsWithSettings({nodes}: DesiredCluster, surveys: readonly HostSurvey[]) {
  return nodes.map(({host}) => {
    const files = surveys.find(each => each.host === host)?.files;
    return {host, files, before: files?.get(archiveSettingsName)};
  });
}

/** Whether the plan leads the running nodes to another repository. They see a new folder only once they are recreated. */
export function movesArchive(cluster: DesiredCluster, surveys: readonly HostSurvey[], rolling: boolean): boolean {
  const {archive} = cluster;
  if (archive === undefined || (archive.place.folder !== undefined && !rolling)) return false;
  const repositoryIn = (settings: string) =>
    settings.match(/^repo1-(path|s3-bucket|s3-endpoint|storage-port)=.*/gm)?.join();
  return hostsWithSettings(cluster, surveys).some(
    ({before}) => before !== undefined && repositoryIn(before) !== repositoryIn(archiveSettings(archive)),
  );
}

/** The keys are needed on this machine only to change the settings. A colleague can apply everything else without them. */
export function archiveChecks(cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly HostCheck[] {
  const {archive} = cluster;
  if (archive === undefined || archive.keys.ok) return [];
  const fault = `the keys of the archive are needed, and ${archive.keys.problem.message}`;
  return hostsWithSettings(cluster, surveys)
    .filter(({before}) => before !== archiveSettings(archive, before))
    .map(({host}) =>
      failedCheck(host, 'archive-keys', 'the keys of the archive are known', fault, 'set it on this machine'),
    );
}

/** What a temporary container needs to see the archive, with further options of `docker run`. */
export function seeingArchive({settings}: DesiredCluster, more: readonly string[] = []): TemporaryContainerOptions {
  const mounts = (settings.mounts ?? []).flatMap(path => ['--mount', `type=bind,source=${path},target=${path}`]);
  return {interactive: true, network: 'host', options: [...mounts, ...more]};
}

/** These lines read the settings and the keys from standard input. So they work before any file is on the host, and no argument has a key. */
export const readSettingsLines =
  '(umask 077; cat >/tmp/pgbackrest.conf); export PGBACKREST_CONFIG=/tmp/pgbackrest.conf';

export function settingsInput(archive: DesiredArchive): string {
  return `${archiveSettings(archive)}${archive.keys.ok ? archive.keys.value : ''}`;
}

/** The first host writes a file, every host reads and lists it, and the last one deletes it. So a folder that is not shared fails too. */
export const sharedFolderTestScript = `${readSettingsLines}
fail() { echo "$1: $(grep -m 1 . /tmp/errors)" >&2; exit 1; }
backrest() { pgbackrest --io-timeout=10 --log-level-console=off "$@" 2>/tmp/errors; }
command -v pgbackrest >/dev/null || { echo 'the image lacks pgbackrest' >&2; exit 1; }
[ "$2" != first ] && [ "$2" != only ] || echo tried | backrest --raw repo-put "$1" || fail "the user $(id -u) of the image cannot write to the archive"
[ "$(backrest --raw repo-get "$1")" = tried ] || fail 'this host does not see the file that the first one has written to the archive'
[ "$(backrest --filter="^$1$" repo-ls)" = "$1" ] || fail 'the archive does not let pgBackRest list its files (in S3, the key needs s3:ListBucket)'
[ "$2" != last ] && [ "$2" != only ] || backrest repo-rm "$1" || fail 'the archive does not let pgBackRest delete a file'
if grep -qx '${cipherLine}' "$PGBACKREST_CONFIG" && backrest --output=json info | grep -q -E 'CryptoError|FormatError'; then
  echo 'the archive was encrypted with another passphrase' >&2
  exit 1
fi`;

/** Gives an empty folder to the image's user. A server that does not let root do that fails in the next step. */
const ownScript = '[ -n "$(ls -A "$1")" ] || chown "$(stat -c %u:%g "$2")" "$1" || :';

/** Tries new settings on every host with a node, and then writes them. */
export function archiveSteps(cluster: DesiredCluster, {surveys, docker}: SurveyedServers): PlanPart {
  const {archive, image} = cluster;
  if (archive === undefined) return {exists: [], steps: []};
  const hosts = hostsWithSettings(cluster, surveys);
  const where = formatLocation(archive.place);
  const step = (
    host: string,
    summary: string,
    title: string,
    argv: readonly string[],
    secret?: string,
  ): BootstrapStep => ({
    ...{kind: 'archive', host, summary, title, argv},
    ...(secret !== undefined && {secret}),
  });
  const tries = hosts.flatMap(({host}, index) => {
    const run = (argv: readonly string[], options?: readonly string[]) =>
      dockerRun(dockerOn(docker, host), image, argv, seeingArchive(cluster, options));
    const turn = hosts.length === 1 ? 'only' : index === 0 ? 'first' : index === hosts.length - 1 ? 'last' : 'other';
    const summary = `Try ${where} from HOSTS.`;
    const {folder} = archive.place;
    const owner = run(['sh', '-c', ownScript, 'owner', folder ?? '', home], ['--user', '0']);
    return [
      ...(index === 0 && folder
        ? [step(host, summary, `give ${folder} to the user of the image if it is empty`, owner)]
        : []),
      step(
        host,
        summary,
        `try ${where}`,
        run(['sh', '-c', sharedFolderTestScript, 'try', `pgaf-try-${projectName(cluster.name)}`, turn]),
        settingsInput(archive),
      ),
    ];
  });
  const writes = hosts.flatMap(({host, files, before}) => {
    const folder = folderOn(cluster, host);
    const wanted = archiveFiles(archive, before);
    const changed = [...wanted].filter(([name, content]) => files?.get(name) !== content);
    const summary = 'Keep the keys of the archive on HOSTS.';
    const subfolders = [`${folder}/${archiveFolderName}`, `${folder}/${archiveFolderName}/conf.d`];
    const keys = archive.keys.ok ? archive.keys.value : '';
    const write = mountedFileCommand(image, `${folder}/${archiveKeysName}`, keys, dockerOn(docker, host), home);
    // The keys come before the settings, whose last line says that they are there.
    const hasKeys = keysHashIn(before ?? '') === keysHashIn(archiveSettings(archive, before));
    return [
      ...(hasKeys
        ? []
        : [step(host, summary, `create ${subfolders[0]}`, ['install', '-d', '-m', '755', ...subfolders])]),
      ...(hasKeys ? [] : [step(host, summary, 'write the keys, readable only by the user of the image', write, keys)]),
      ...changed.map(
        ([name, content]): BootstrapStep => ({
          kind: 'file',
          host,
          path: `${folder}/${name}`,
          content,
          before: files?.get(name),
        }),
      ),
    ];
  });
  const isNew = hosts.some(({before}) => before !== archiveSettings(archive, before));
  return {exists: writes.length === 0 ? [`the archive in ${where}`] : [], steps: [...(isNew ? tries : []), ...writes]};
}
