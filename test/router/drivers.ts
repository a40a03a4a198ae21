import {existsSync, mkdirSync, renameSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {example} from '../connect/examples.ts';
import {must, plainEnvironment} from '../lab/command.ts';
import {withLock} from '../lab/lock.ts';
import {unpackPackages} from '../lab/machines/image.ts';
import {installPackages} from '../lab/machines/packages.ts';
import {cacheDirectory} from '../lab/places.ts';

const hikari = ['HikariCP', 'slf4j-api', 'slf4j-nop'].map(name => `/usr/share/java/${name}.jar`);
/** Debian 12 has a psycopg, a JDBC and a pgx that are older than the examples need. Only Debian testing has pgx 5. */
const newerDrivers = [
  'python3-psycopg',
  'python3-psycopg-pool',
  'python3-typing-extensions',
  'libpostgresql-jdbc-java',
  'golang-go',
  'golang-github-jackc-pgx-v5-dev',
];

async function unpackDrivers(): Promise<string> {
  const debian = join(cacheDirectory(), 'drivers', `debian-${newerDrivers.length}`);
  await withLock('drivers', async () => {
    if (existsSync(debian)) return;
    mkdirSync(dirname(debian), {recursive: true});
    await unpackPackages('forky', newerDrivers, `${debian}.unfinished`);
    renameSync(`${debian}.unfinished`, debian);
  });
  return debian;
}

/** The class path of a JDBC that can require channel binding. */
export async function newerJdbc(): Promise<string> {
  return join(await unpackDrivers(), 'usr/share/java/*');
}

type Sources = Record<'js' | 'java' | 'python' | 'go', string>;

/** Installs the drivers, and compiles the examples of docs/application.md. Returns the command of each example. */
export async function prepareExamples(): Promise<Readonly<Record<string, readonly string[]>>> {
  const sources = {js: example('js'), java: example('java'), python: example('python'), go: example('go')};
  return {sh: ['sh', '-c', example('sh')], ...(await preparePrograms('Orders', sources))};
}

/** Installs the drivers, and compiles a program in each language. `name` is that of the class in Java. Returns the command of each program. */
export async function preparePrograms(
  name: string,
  sources: Sources,
): Promise<Record<keyof Sources, readonly string[]>> {
  await installPackages(
    () => undefined,
    [
      ['javac', 'default-jdk-headless'],
      ['/usr/share/java/HikariCP.jar', 'libhikaricp-java'],
    ],
  );
  const folder = join(cacheDirectory(), 'drivers');
  const debian = await unpackDrivers();
  const classes = [await newerJdbc(), ...hikari, folder].join(':');
  await withLock('drivers', async () => {
    const [java, go] = [join(folder, `${name}.java`), join(folder, `${name}.go`)];
    writeFileSync(java, sources.java);
    writeFileSync(go, sources.go);
    const env = {
      ...plainEnvironment,
      GO111MODULE: 'off',
      GOPATH: join(debian, 'usr/share/gocode'),
      GOCACHE: join(folder, 'go-cache'),
      CGO_ENABLED: '0',
    };
    const options = {env, timeout: 1_200_000};
    await must([join(debian, 'usr/bin/go'), 'build', '-o', join(folder, name), go], options);
    await must(['javac', '-cp', classes, java], options);
  });
  return {
    js: [process.execPath, '--input-type=module', '--eval', sources.js],
    java: ['java', '-cp', classes, name],
    python: ['env', `PYTHONPATH=${join(debian, 'usr/lib/python3/dist-packages')}`, 'python3', '-c', sources.python],
    go: [join(folder, name)],
  };
}
