import {posix} from 'node:path';
import {dockerExec, dockerRun} from '../../../docker/container-command.ts';
import {parseStartScriptRevision, startScriptRevisionLine} from '../../../docker/pg-autoctl/start-script-facts.ts';
import {bad, good, type Outcome} from '../../../outcome/outcome.ts';
import {home} from '../../files/compose-file.ts';
import type {SurveyCommandRunner} from '../host/run-on-host.ts';

/** The software in an image or a running container. A version is undefined if its program is missing or does not report it. */
export type ImageSoftware = {
  userId: number;
  user: string;
  home: string;
  /** The revision of the start script in a running container. */
  gateRevision?: number;
  /** The folders that the container's user needs to write to, but may not. */
  closed: readonly string[];
  /** Programs that a cluster needs and that are not in the PATH. */
  lacks: readonly string[];
  /** The major version of PostgreSQL. */
  postgres: number | undefined;
  /** The version of the extension that pg_autoctl works with. */
  extension: string | undefined;
  /** The version of the C library, which sorts text. */
  libc: string | undefined;
  /** The locales as `locale -a` lists them; empty if they are unknown. */
  locales: readonly string[];
  /** The extensions that can be created, and the libraries that can be loaded. Absent if they are unknown. */
  extensions?: readonly string[];
  libraries?: readonly string[];
  /** Why its PostgreSQL refuses parameters that the survey has asked about, one sentence each. */
  refusedParameters?: readonly string[];
};

const programs = [
  ...['pg_autoctl', 'postgres', 'pg_ctl', 'initdb', 'psql', 'pg_isready', 'pg_controldata', 'pg_basebackup'],
  ...['pg_rewind', 'pg_verifybackup', 'openssl', 'awk', 'sed', 'grep', 'tar'],
];

/** Prints the facts for `parseSoftware`, one a line. The arguments are parameters to try, as `NAME=VALUE`. */
export const softwareScript = [
  'echo "user $(id -u) $(id -un 2>/dev/null)"',
  'echo "home $HOME"',
  startScriptRevisionLine,
  `for folder in ${home} /var/run/postgresql; do [ -w "$folder" ] || echo "closed $folder"; done`,
  `for program in ${programs.join(' ')}; do command -v "$program" >/dev/null || echo "lacks $program"; done`,
  'exec 2>/dev/null',
  'libraries=$(pg_config --pkglibdir) && [ -d "$libraries" ] && [ ! -f "$libraries/pgautofailover.so" ] && echo "lacks pgautofailover.so"',
  '[ -d "$libraries" ] && (cd "$libraries" && echo libraries ./*.so && cd "$(pg_config --sharedir)/extension" && echo extensions ./*.control)',
  'postgres --version',
  // PostgreSQL checks its options first, and then ends because it has no data.
  `for each do LC_ALL=C postgres -D /nonexistent -c "$each" -C port 2>&1 | awk 'sub(/^.*(FATAL|DETAIL|HINT):  /, "") {all = all (all ? ". " : "refused ") $0} END {print all}'; done`,
  'pg_autoctl version --json',
  'getconf GNU_LIBC_VERSION',
  'echo locales $(locale -a)',
].join('\n');

/** The command that runs `softwareScript` in a temporary container of an image. */
export function imageSurveyCommand(
  docker: readonly string[],
  image: string,
  parameters: Readonly<Record<string, string>> = {},
): readonly string[] {
  // The library of an extension checks a parameter with a dot, and is not loaded here.
  const settings = Object.entries(parameters).flatMap(([name, value]) =>
    name.includes('.') ? [] : `${name}=${value}`,
  );
  return dockerRun(docker, image, ['sh', '-c', softwareScript, 'software', ...settings]);
}

export function containerSurveyCommand(docker: readonly string[], container: string): readonly string[] {
  return dockerExec(docker, container, ['sh', '-c', softwareScript, 'software']);
}

/** Runs the command from `imageSurveyCommand` or `containerSurveyCommand`, and parses its output. */
export async function surveySoftware(
  argv: readonly string[],
  run: SurveyCommandRunner,
): Promise<Outcome<ImageSoftware>> {
  const answer = await run(argv, 60_000);
  if (!answer.ok) return answer;
  const software = parseSoftware(answer.value.stdout);
  if (software !== undefined) return good(software);
  return bad('command-failed', answer.value.stderr.trim().split('\n')[0] || 'it printed nothing');
}

/** Parses the output of `softwareScript`. Returns undefined if the script did not run to its end. */
export function parseSoftware(output: string): ImageSoftware | undefined {
  const all = (name: string) =>
    [...output.matchAll(new RegExp(`^${name} (.*)$`, 'gm'))].flatMap(([, value]) => value ?? []);
  const [, userId, user = ''] = /^user (\d+) ?(.*)$/m.exec(output) ?? [];
  if (userId === undefined || !/^locales/m.test(output)) return undefined;
  const postgres = /^postgres \(PostgreSQL\) (\d+)/m.exec(output)?.[1];
  const refusedParameters = all('refused').map(reason => reason.replaceAll(/\.(?=\. |$)/g, ''));
  const [extensions, libraries] = ['extensions', 'libraries'].map(kind =>
    all(kind)[0]
      ?.split(' ')
      .map(file => posix.parse(file).name),
  );
  return {
    ...(extensions && libraries && {extensions, libraries}),
    ...(refusedParameters.length > 0 && {refusedParameters}),
    userId: Number(userId),
    user,
    home: all('home')[0] ?? '',
    ...parseStartScriptRevision(output),
    closed: all('closed'),
    lacks: all('lacks'),
    postgres: postgres === undefined ? undefined : Number(postgres),
    extension: /"pgautofailover": *"([\d.]+)"/.exec(output)?.[1],
    libc: all('glibc')[0],
    locales: all('locales')[0]?.split(' ') ?? [],
  };
}
