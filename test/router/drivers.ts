import {existsSync, mkdirSync, renameSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {example} from '../connect/examples.ts';
import {must, plainEnvironment} from '../lab/command.ts';
import {withLock} from '../lab/lock.ts';
import {unpackPackages} from '../lab/machines/image.ts';
import {installPackages} from '../lab/machines/packages.ts';
import {cacheDirectory} from '../lab/places.ts';

const jdbc = '/usr/share/java/postgresql.jar';
/** Debian 12 has a psycopg and a pgx that are older than the examples need. Only Debian testing has pgx 5. */
const newerDrivers = ['python3-psycopg', 'python3-typing-extensions', 'golang-go', 'golang-github-jackc-pgx-v5-dev'];

/** Installs the drivers, and compiles the examples of docs/application.md. Returns the command of each example. */
export async function prepareExamples(): Promise<Readonly<Record<string, readonly string[]>>> {
  await installPackages(
    () => undefined,
    [
      ['javac', 'default-jdk-headless'],
      [jdbc, 'libpostgresql-jdbc-java'],
    ],
  );
  const folder = join(cacheDirectory(), 'drivers');
  const debian = join(folder, 'debian');
  await withLock('drivers', async () => {
    mkdirSync(folder, {recursive: true});
    if (!existsSync(debian)) {
      await unpackPackages('forky', newerDrivers, `${debian}.unfinished`);
      renameSync(`${debian}.unfinished`, debian);
    }
    const [java, go] = [join(folder, 'Orders.java'), join(folder, 'main.go')];
    writeFileSync(java, example('java'));
    writeFileSync(go, example('go'));
    const env = {
      ...plainEnvironment,
      GO111MODULE: 'off',
      GOPATH: join(debian, 'usr/share/gocode'),
      GOCACHE: join(folder, 'go-cache'),
      CGO_ENABLED: '0',
    };
    const options = {env, timeout: 1_200_000};
    await must([join(debian, 'usr/bin/go'), 'build', '-o', join(folder, 'orders'), go], options);
    await must(['javac', '-cp', jdbc, java], options);
  });
  return {
    sh: ['sh', '-c', example('sh')],
    js: [process.execPath, '--input-type=module', '--eval', example('js')],
    java: ['java', '-cp', `${jdbc}:${folder}`, 'Orders'],
    python: ['env', `PYTHONPATH=${join(debian, 'usr/lib/python3/dist-packages')}`, 'python3', '-c', example('python')],
    go: [join(folder, 'orders')],
  };
}
