import {realpathSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {installPackages} from '../lab/machines/packages.ts';

const jdbc = '/usr/share/java/postgresql.jar';

const ofPython = (name: string) => [`/usr/lib/python3/dist-packages/${name}`, `python3-${name}`] as const;
const drivers = [['javac', 'default-jdk-headless'], [jdbc, 'libpostgresql-jdbc-java'], ofPython('psycopg2')] as const;

/** Installs only JDBC and psycopg. */
export function installDrivers(): Promise<void> {
  return installPackages(() => undefined, drivers);
}

export function installClients(): Promise<void> {
  return installPackages(
    () => undefined,
    [
      ...drivers,
      ...['django', 'sqlalchemy', 'asyncpg'].map(ofPython),
      ...['ruby-activerecord', 'ruby-pg', 'php-cli', 'php-pgsql', 'php-illuminate-database'].map(
        name => [`/var/lib/dpkg/info/${name}.md5sums`, name] as const,
      ),
    ],
  );
}

const python = (text: string) => [
  '/usr/bin/python3',
  '-c',
  `import sys, time\nsetting, first, *again = sys.argv[1:]\n${text}`,
];
const java = ['java', '-cp', jdbc, fileURLToPath(new URL('Client.java', import.meta.url))];
const loop = `
run(first)
while again:
    try: run(again[0])
    except Exception: connection.close()
    time.sleep(0.25)`;

/**
 * Real clients, by the name that `pgaf connect` takes. Their arguments are the printed setting, and a statement that has to succeed at the first
 * attempt. They repeat a further statement for ever on one connection, and reconnect after an error.
 */
export const writers = {
  django: python(`exec(setting)
from django.conf import settings
settings.configure(DATABASES=DATABASES)
from django.db import connection
def run(statement): connection.cursor().execute(statement)${loop}`),
  python: python(`import psycopg2
connection = psycopg2.connect(setting)
def run(statement):
    global connection
    if connection.closed: connection = psycopg2.connect(setting)
    connection.cursor().execute(statement)
    connection.commit()${loop}`),
  node: [
    realpathSync(process.execPath),
    '--input-type=module',
    '--eval',
    `import pg from '${import.meta.resolve('pg')}';
    import {setTimeout} from 'node:timers/promises';
    const [, connectionString, first, again] = process.argv;
    const pool = new pg.Pool({connectionString}).on('error', () => {});
    for (await pool.query(first); again; await setTimeout(250)) await pool.query(again).catch(() => {});
    await pool.end();`,
  ],
  java,
  spring: java,
};

/** The writers, and clients that run only the first statement. */
export const clients = {
  ...writers,
  sqlalchemy: python('import sqlalchemy\nsqlalchemy.create_engine(setting).connect().execute(sqlalchemy.text(first))'),
  asyncpg: python(
    'import asyncio, asyncpg\nasync def main(): await (await asyncpg.connect(setting)).execute(first)\nasyncio.run(main())',
  ),
  rails: [
    'ruby',
    '-e',
    `require 'active_record'; require 'yaml'
    ActiveRecord::Base.configurations = YAML.load(ARGV[0])
    ActiveRecord::Base.establish_connection(:production)
    ActiveRecord::Base.connection.execute(ARGV[1])`,
  ],
  laravel: [
    'php',
    '-r',
    String.raw`require 'Illuminate/Database/autoload.php';
    $env = parse_ini_string($argv[1], false, INI_SCANNER_RAW);
    $manager = new Illuminate\Database\Capsule\Manager;
    $manager->addConnection(['driver' => $env['DB_CONNECTION'], 'url' => $env['DB_URL']]);
    $manager->getConnection()->unprepared($argv[2]);`,
  ],
};
