import {execFile} from 'node:child_process';
import {createHash} from 'node:crypto';
import {existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, renameSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {promisify} from 'node:util';
import {routerImage} from '../../../source/bootstrap/files/router/router-image.ts';
import {must, plainEnvironment, run} from '../command.ts';
import {withLock} from '../lock.ts';
import {cacheDirectory, repositoryDirectory, stateRoot} from '../places.ts';
import {type SuiteName, suiteNames} from '../plan.ts';
import {buildArguments, imageOf, imagePackages, machinePackages, packagesOf, systemdPackages} from '../suite.ts';
import {proxies} from './packages.ts';
import {killProcesses} from './processes.ts';

/** The container image as a dockerd keeps it: `data` is a folder to be /var/lib/docker. The folder `mirror` beside it has what it was built from. */
type Image = {data: string; storageDriver: 'overlay2' | 'vfs'};

// Marks the processes that build an image. No lab can have such a name.
const makersOf = (suite: SuiteName) => ({PGAF_LAB: `.image-${suite}`, PGAF_LAB_ROLE: 'image'});
/** The images of different releases can be built concurrently. */
const lockOf = (suite: SuiteName) => (suite === 'bookworm' ? 'image' : `image-${suite}`);
const dockerfile = join(repositoryDirectory, 'config/Dockerfile');

const namespaces = ['unshare', '--mount', '--uts', '--pid', '--ipc', '--net', '--fork', '--mount-proc', '--kill-child'];

/** Returns the cached image. Builds it (two minutes) if the cache has none with the current package versions. */
export async function prepareImage(suite: SuiteName, say: (line: string) => void): Promise<Image> {
  return prepareBuild({suite, name: imageOf(suite), dockerfile, packages: imagePackages(suite)}, say);
}

export function stopBuilds(): Promise<unknown> {
  return Promise.all(suiteNames.map(suite => killProcesses(makersOf(suite).PGAF_LAB, () => true)));
}

/** An image, with the Dockerfile that builds it and the packages that this installs. */
type Recipe = {suite: SuiteName; name: string; dockerfile: string; packages: readonly string[]};

async function prepareBuild(recipe: Recipe, say: (line: string) => void): Promise<Image> {
  const {suite} = recipe;
  mkdirSync(stateRoot, {recursive: true});
  const storageDriver = await storageDriverFor(stateRoot);
  const folder = join(cacheDirectory(), `${await versionKey(recipe)}-${storageDriver}`);
  const data = join(folder, 'docker');
  // The lock may be held for the build of another image.
  if (existsSync(data)) return {data, storageDriver};
  return withLock(lockOf(suite), async () => {
    if (existsSync(data)) return {data, storageDriver};
    // A build that was killed leaves child processes that still work in its folder.
    await killProcesses(makersOf(suite).PGAF_LAB, () => true);
    rmSync(folder, {recursive: true, force: true});
    mkdirSync(folder, {recursive: true});
    say('fetching the base image and its packages from Debian');
    const tar = join(folder, 'base.tar');
    const packages = join(folder, 'mirror/packages');
    mkdirSync(join(packages, 'partial'), {recursive: true});
    await debootstrap(suite, baseCommand(recipe, tar, packages), folder);
    say(`building the container image ${recipe.name}`);
    await buildImage(recipe, folder, storageDriver);
    rmSync(tar);
    renameSync(join(folder, 'unfinished'), data);
    return {data, storageDriver};
  });
}

/** Returns a file for `docker load` with the image of config/router.Dockerfile. No lab machine reaches a mirror, so none could build it. */
export function prepareRouterImage(say: (line: string) => void): Promise<string> {
  return prepareDebian13Image(routerImage, join(repositoryDirectory, 'config/router.Dockerfile'), say);
}

/** Returns a file for `docker load` with the image of a Dockerfile that begins with Debian 13. */
export async function prepareDebian13Image(name: string, file: string, say: (line: string) => void): Promise<string> {
  const packages = packagesOf(readFileSync(file, 'utf8'));
  return savedImage(await prepareBuild({suite: 'trixie', name, dockerfile: file, packages}, say), name);
}

/** Returns a folder with the packages of pgaf's image and these further ones, with all that they depend on. */
export async function preparePackages(suite: SuiteName, more: readonly string[]): Promise<string> {
  const recipe = {suite, name: imageOf(suite), dockerfile, packages: [...imagePackages(suite), ...more]};
  return withLock(lockOf(suite), async () => {
    const folder = join(cacheDirectory(), `${await versionKey(recipe)}-packages`);
    if (existsSync(folder)) return folder;
    const unfinished = `${folder}.unfinished`;
    mkdirSync(join(unfinished, 'partial'), {recursive: true});
    await debootstrap(suite, baseCommand(recipe, '/dev/null', unfinished), cacheDirectory());
    for (const file of readdirSync(unfinished))
      renameSync(join(unfinished, file), join(unfinished, file.replaceAll('%', '')));
    await must(['sh', '-c', 'cd "$0" && apt-ftparchive packages . >Packages', unfinished], {timeout: 600_000});
    renameSync(unfinished, folder);
    return folder;
  });
}

/** Returns a file for `docker load` with an image. */
export async function savedImage({data, storageDriver}: Image, name: string): Promise<string> {
  const saved = `${data}.tar`;
  if (existsSync(saved)) return saved;
  const script = `mount -t tmpfs tmpfs /run
    dockerd --bridge none --iptables=false --exec-root /run/docker --data-root "$1" --storage-driver "$2" >/dev/null 2>&1 &
    until docker version >/dev/null 2>&1; do kill -0 $!; sleep 0.1; done
    docker save "$3" >"$4.unfinished"; mv "$4.unfinished" "$4"; kill $!; wait $! || true`;
  await withLock(lockOf('trixie'), async () => {
    const argv = [...namespaces, 'sh', '-ec', script, 'save', data, storageDriver, name, saved];
    if (!existsSync(saved)) await must(argv, {env: {...plainEnvironment, ...makersOf('trixie')}, timeout: 600_000});
  });
  return saved;
}

/** Returns the root file system for machines with another Debian release than this machine; undefined if they share this machine's. */
export async function prepareRoot(suite: SuiteName, say: (line: string) => void): Promise<string | undefined> {
  const packages = machinePackages(suite);
  return packages === undefined ? undefined : buildRoot(suite, withPackages(packages), say);
}

/** Returns the root file system for the VMs of the shape systemd. Its /var/cache has Docker's package, for a reinstall. */
export function prepareSystemdRoot(say: (line: string) => void): Promise<string> {
  const download = 'APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" apt-get download -qq -o APT::Sandbox::User=root docker.io';
  const hook = `--customize-hook=cd "$1"/var/cache && ${download}`;
  return buildRoot('trixie', [...withPackages(systemdPackages), hook], say);
}

/** Returns a root file system with PostgreSQL and the monitor's extension. */
export function prepareMonitorRoot(suite: SuiteName, say: (line: string) => void): Promise<string> {
  const packages = imagePackages(suite).filter(name => /^postgresql-\d+(-auto-failover)?$/.test(name));
  return buildRoot(suite, withPackages(packages), say);
}

function buildRoot(suite: SuiteName, options: readonly string[], say: (line: string) => void): Promise<string> {
  return withLock(lockOf(suite), async () => {
    const argv = (target: string) => ['mmdebstrap', '--quiet', '--variant=apt', ...options, suite, target];
    const folder = join(cacheDirectory(), `${keyOf(argv(''))}-root`);
    if (existsSync(folder)) return folder;
    say(`making the machines from packages of ${suite}`);
    const unfinished = `${folder}.unfinished`;
    rmSync(unfinished, {recursive: true, force: true});
    mkdirSync(unfinished, {recursive: true});
    await debootstrap(suite, argv(unfinished), cacheDirectory());
    renameSync(unfinished, folder);
    return folder;
  });
}

/** Returns the Compose 2 program. Debian 12 has none, but the one of Debian 13 also runs there. */
export async function prepareCompose(say: (line: string) => void): Promise<string> {
  return withLock('compose', async () => {
    const program = join(cacheDirectory(), 'docker-compose-2');
    if (existsSync(program)) return program;
    say('fetching Compose 2 from Debian');
    const unfinished = `${program}.unfinished`;
    await unpackPackages('trixie', ['docker-compose'], unfinished);
    renameSync(join(unfinished, 'usr/libexec/docker/cli-plugins/docker-compose'), program);
    rmSync(unfinished, {recursive: true});
    return program;
  });
}

/** Returns the newest Compose of conda-forge, which is ahead of Debian's. It needs micromamba. */
export async function prepareNewestCompose(say: (line: string) => void): Promise<string> {
  return withLock('compose', async () => {
    const folder = join(cacheDirectory(), 'newest-compose');
    const program = join(folder, 'bin/docker-compose');
    if (existsSync(program)) return realpathSync(program);
    say('fetching Compose from conda-forge');
    rmSync(folder, {recursive: true, force: true});
    await promisify(execFile)('micromamba', ['create', '-qy', '-p', folder, '-c', 'conda-forge', 'docker-compose']);
    return realpathSync(program);
  });
}

/** Unpacks packages of a release of Debian and their dependencies into a folder, which is emptied first. Nothing is installed. */
export async function unpackPackages(suite: SuiteName, packages: readonly string[], folder: string): Promise<void> {
  rmSync(folder, {recursive: true, force: true});
  await debootstrap(
    suite,
    ['mmdebstrap', '--quiet', '--variant=extract', `--include=${packages.join(',')}`, suite, folder],
    cacheDirectory(),
  );
}

// A cache key from the package versions and the build recipe. A change of either leads to a new image.
async function versionKey(recipe: Recipe): Promise<string> {
  const versions = recipe.suite === 'bookworm' ? await packageVersions(recipe.packages) : [];
  return keyOf([
    versions.join(' '),
    ...[scriptFile(), recipe.dockerfile].map(file => readFileSync(file, 'utf8')),
    ...baseCommand(recipe, '', ''),
  ]);
}

function keyOf(recipe: readonly string[]): string {
  return createHash('sha256').update(recipe.join('\n')).digest('hex').slice(0, 16);
}

/** The package versions according to this machine's apt, which knows only its own release. */
async function packageVersions(packages: readonly string[]): Promise<readonly string[]> {
  const policy = async () => must(['apt-cache', 'policy', ...packages]);
  let text = await policy();
  if (candidates(text).length < packages.length) {
    await run(['apt-get', 'update', '-q'], {env: {...plainEnvironment, ...proxies()}, timeout: 300_000});
    text = await policy();
  }
  const versions = candidates(text);
  if (versions.length < packages.length) throw new Error(`apt does not know all of ${packages.join(', ')}`);
  return versions;
}

function candidates(policy: string): string[] {
  return [...policy.matchAll(/^ {2}Candidate: (\S+)$/gm)].flatMap(([, version]) =>
    version === undefined || version === '(none)' ? [] : [version],
  );
}

/** Runs mmdebstrap with this machine's mirror settings; `temporary` is a folder with enough space. */
async function debootstrap(suite: SuiteName, argv: readonly string[], temporary: string): Promise<void> {
  const env = {...plainEnvironment, ...proxies(), ...makersOf(suite), TMPDIR: temporary};
  // In a separate mount namespace, the mounts of mmdebstrap disappear with it, however it ends.
  await must(['unshare', '--mount', ...argv, ...debianSources(suite), ...(await aptOptions())], {
    env,
    timeout: 1_800_000,
  });
}

/** Builds Debian as in its official image, and downloads the Dockerfile's packages into `packages`, because no lab machine reaches a mirror. */
function baseCommand({suite, packages: names}: Recipe, tar: string, packages: string): string[] {
  const fetch = `apt-get install -qq --download-only --no-install-recommends -o Dir::Cache::archives=${packages} -o APT::Sandbox::User=root`;
  return [
    'mmdebstrap',
    '--quiet',
    '--variant=minbase',
    ...withPackages(['apt']),
    `--customize-hook=APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" ${fetch} ${names.join(' ')}`,
    '--customize-hook=rm -rf "$1"/etc/apt/sources.list* "$1"/etc/apt/apt.conf.d/99mmdebstrap',
    '--customize-hook=echo "deb [trusted=yes] http://127.0.0.1:8080 ./" >"$1"/etc/apt/sources.list',
    suite,
    tar,
  ];
}

function withPackages(packages: readonly string[]): readonly string[] {
  return [
    `--include=${packages.join(',')}`,
    ...['doc', 'man', 'locale'].map(folder => `--dpkgopt=path-exclude=/usr/share/${folder}/*`),
    '--dpkgopt=force-unsafe-io',
  ];
}

// This machine's apt options (proxies, checks) also apply to the image.
async function aptOptions(): Promise<string[]> {
  const dump = await must(['apt-config', 'dump']);
  const lines = dump
    .split('\n')
    .filter(line => /^Acquire::(http|https|ftp|Check|Retries|IndexTargets)\S* "[^"]+";$/i.test(line));
  return lines.filter(line => !/ProxyAutoDetect|IndexTargets/i.test(line)).map(line => `--aptopt=${line}`);
}

/** This machine's Debian mirrors. Other releases come from the same mirrors. */
function debianSources(suite: SuiteName): string[] {
  const files = bookwormSources();
  if (suite === 'bookworm') return files;
  const text = files.map(file => readFileSync(file, 'utf8')).join('\n');
  const mirror = /^(?:URIs:|deb(?: \[.*\])?)\s+(\S+)/m.exec(text)?.[1];
  if (mirror === undefined) throw new Error(`no mirror of Debian in ${files.join(', ')}`);
  return [`deb ${mirror} ${suite} main`];
}

// Third-party sources are left out, because the image would need their keys.
function bookwormSources(): string[] {
  const folder = '/etc/apt/sources.list.d';
  const inFolder = existsSync(folder) ? readdirSync(folder).map(file => join(folder, file)) : [];
  const files = ['/etc/apt/sources.list', ...inFolder].filter(
    file => /\.(list|sources)$/.test(file) && existsSync(file),
  );
  const debian = files.filter(file => {
    const lines = readFileSync(file, 'utf8')
      .split('\n')
      .filter(line => !line.startsWith('#'));
    return lines.some(
      line => /\bbookworm(-updates|-security)?\b.*|^Suites:.*\bbookworm\b/.test(line) && /\bmain\b|^Suites:/.test(line),
    );
  });
  if (debian.length === 0)
    throw new Error('no apt source of Debian bookworm in /etc/apt: the image is made from its packages');
  return debian;
}

async function buildImage({suite, name, dockerfile: file}: Recipe, folder: string, driver: string): Promise<void> {
  const env = {
    ...plainEnvironment,
    ...makersOf(suite),
    ...buildArguments(suite),
    IMAGE_FOLDER: folder,
    IMAGE_NAME: name,
    IMAGE_DOCKERFILE: file,
    IMAGE_STORAGE_DRIVER: driver,
  };
  await must([...namespaces, 'bash', scriptFile()], {env, timeout: 1_800_000});
}

// overlay2 needs a file system that can be the upper layer of an overlay; where it cannot (an overlay itself), vfs copies.
async function storageDriverFor(folder: string): Promise<Image['storageDriver']> {
  const testRestore = mkdtempSync(join(folder, '.overlay-trial-'));
  for (const name of ['lower', 'upper', 'work', 'merged']) mkdirSync(join(testRestore, name), {recursive: true});
  const options = `lowerdir=${testRestore}/lower,upperdir=${testRestore}/upper,workdir=${testRestore}/work`;
  const mount = `mount -t overlay -o ${options} overlay ${testRestore}/merged`;
  const {exitCode} = await run(['unshare', '--mount', 'sh', '-c', `mount --make-rprivate / && ${mount}`]);
  rmSync(testRestore, {recursive: true, force: true});
  return exitCode === 0 ? 'overlay2' : 'vfs';
}

function scriptFile(): string {
  return fileURLToPath(new URL('image.sh', import.meta.url));
}
