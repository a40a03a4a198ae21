import {startScriptPath} from '../../cluster/readings/containers/start-script-revision.ts';
import type {Container} from '../../cluster/snapshot.ts';
import {shownCommand} from '../../ssh/quote.ts';
import {isJsonObject, number, parseJson, record, records, text} from '../../text/json.ts';

/** The labels that Compose puts on a container: version of Compose, project, the project's folder and files, and service. */
const composeLabels = ['version', 'project', 'project.working_dir', 'project.config_files', 'service'].map(
  name => `com.docker.compose.${name}`,
);

/** A `docker inspect` format: one line per container, for `parseInspection`. The environment may hold secrets, so only PGDATA is printed. */
export const inspectionFormat = [
  '{"Id":{{json .ID}},"Name":{{json .Name}},"RestartCount":{{json .RestartCount}},"Path":{{json .Path}},"Args":{{json .Args}},',
  // Docker and podman spell the limits differently in a template, and alike in JSON.
  '"HostConfig":{{json .HostConfig}},"NetworkSettings":{"Ports":{{json .NetworkSettings.Ports}}},',
  '"Config":{"Image":{{json .Config.Image}},"User":{{json .Config.User}},"Env":[',
  '{{range .Config.Env}}{{if eq (index (split . "=") 0) "PGDATA"}}{{json .}}{{end}}{{end}}],',
  `"Labels":{${composeLabels.map(label => `"${label}":{{json (index .Config.Labels "${label}")}}`).join(',')}}},`,
  '"Mounts":[{{range .Mounts}}{"Destination":{{json .Destination}}},{{end}}null],',
  '"State":{"Status":{{json .State.Status}},"ExitCode":{{json .State.ExitCode}},"OOMKilled":{{json .State.OOMKilled}},',
  '"StartedAt":{{json .State.StartedAt}},"FinishedAt":{{json .State.FinishedAt}},',
  '"Health":{"Status":{{with .State.Health}}{{json .Status}}{{else}}null{{end}}}}}',
].join('');

/** Containers from `docker inspect` (or podman's): one JSON object a line, or the JSON array of the plain command. Sorted by name. */
export function parseInspection(output: string): Container[] {
  const trimmed = output.trim();
  const values = trimmed.startsWith('[') ? records(parseJson(trimmed)) : trimmed.split('\n').map(parseJson);
  const containers = values.map(parseContainer).filter(container => container !== undefined);
  return containers.sort(byName);
}

/** The collator is created on first use, because creating the first Intl object takes 15 ms. */
let names: Intl.Collator | undefined;

export function byName(left: Container, right: Container): number {
  names ??= new Intl.Collator('en', {numeric: true});
  return names.compare(left.name, right.name);
}

function parseContainer(value: unknown): Container | undefined {
  if (!isJsonObject(value)) return undefined;
  const id = text(value.Id) ?? text(value.ID);
  const name = text(value.Name);
  if (id === undefined || name === undefined) return undefined;
  const state = record(value.State);
  const health = record(state.Health ?? state.Healthcheck);
  return {
    id,
    name: name.replace(/^\//, ''),
    image: text(record(value.Config).Image) ?? text(value.ImageName) ?? '?',
    state: parseState(text(state.Status)),
    exitCode: number(state.ExitCode),
    restarts: number(value.RestartCount) ?? 0,
    startedAt: time(state.StartedAt),
    finishedAt: time(state.FinishedAt),
    outOfMemory: state.OOMKilled === true,
    health: parseHealth(text(health.Status)),
    ...parseMaking(value),
    ...(record(value.HostConfig).AutoRemove === true && {isTemporary: true}),
    ...parseCpuLimit(record(value.HostConfig)),
    ...parseMounts(value),
    ...parsePorts(value),
    ...parseCompose(record(record(value.Config).Labels)),
  };
}

function parseCpuLimit(host: Record<string, unknown>): Pick<Container, 'cpuLimit'> {
  const cores =
    (number(host.NanoCpus) ?? 0) / 1e9 || (number(host.CpuQuota) ?? 0) / (number(host.CpuPeriod) || 100_000);
  return cores > 0 ? {cpuLimit: cores} : {};
}

function parseMounts({Mounts: mounts}: Record<string, unknown>): Pick<Container, 'mounts'> {
  return Array.isArray(mounts) ? {mounts: mounts.flatMap(mount => text(record(mount).Destination) ?? [])} : {};
}

/** Parses a container's published ports. A host port that Docker has chosen itself is known only while the container runs. */
function parsePorts({NetworkSettings: network, HostConfig: host}: Record<string, unknown>): Pick<Container, 'ports'> {
  const wanted = Object.entries(record(record(host).PortBindings));
  const present = Object.entries(record(record(network).Ports));
  const ports = [...present, ...wanted].flatMap(([name, bindings]) => {
    const inside = Number(/^(\d+)\/tcp$/.exec(name)?.[1]);
    const outside = Array.isArray(bindings) ? Number(record(bindings[0]).HostPort) : 0;
    return inside > 0 && outside > 0 ? [{inside, outside}] : [];
  });
  const distinct = new Map(ports.toReversed().map(each => [each.inside, each]));
  return distinct.size === 0 ? {} : {ports: [...distinct.values()]};
}

/** The Compose command for a container. It names the project, because Compose might otherwise choose another one, with new, empty volumes. */
function parseCompose(labels: Record<string, unknown>): Pick<Container, 'compose'> {
  const [version, project, directory, files, service] = composeLabels.map(label => text(labels[label]));
  if (project === undefined || directory === undefined || files === undefined || service === undefined) return {};
  const program = version?.startsWith('1.') === true ? ['docker-compose'] : ['docker', 'compose'];
  const options = files.split(',').flatMap(file => ['-f', file]);
  return {compose: {command: shownCommand([...program, '-p', project, ...options]), directory, service}};
}

function parseMaking(value: Record<string, unknown>): Pick<Container, 'restartPolicy' | 'making' | 'owner'> {
  const host = record(value.HostConfig);
  const policy = text(record(host.RestartPolicy).Name);
  const environment = strings(record(value.Config).Env);
  const inEnvironment = environment.find(each => each.startsWith('PGDATA='))?.slice('PGDATA='.length);
  const program = text(value.Path);
  const user = userChangers.includes(nameOf(program)) ? undefined : text(record(value.Config).User);
  const network = text(host.NetworkMode) ?? 'default';
  const restarts = policy === undefined ? {} : {restartPolicy: policy};
  if (program === undefined) return restarts;
  const words = [program, ...strings(value.Args)];
  const inCommand = dataDirectoryIn(words);
  const making = {command: commandOf(words), dataDirectory: inCommand ?? inEnvironment, network};
  return {
    ...restarts,
    making: user === undefined ? making : {...making, user},
    ...(inCommand === undefined || inCommand === inEnvironment ? {} : {owner: {user: undefined, pgdata: inCommand}}),
  };
}

/** Programs that run another program as a different user. */
const userChangers = ['su', 'runuser', 'sudo', 'gosu', 'su-exec', 'setpriv', 'chpst'];

function nameOf(program: string | undefined): string {
  return program?.split('/').at(-1) ?? '';
}

/** Finds the PGDATA that a command passes to pg_autoctl, also inside a command for `sh -c` or `su -c`. */
function dataDirectoryIn(words: readonly string[]): string | undefined {
  const line = words.join(' ');
  const [, options = ''] = /\bpg_autoctl\b(.*)$/s.exec(line) ?? [];
  return /\s(?:--pgdata[=\s]|-D)\s*["']?(\/[^\s"';]*)/.exec(options)?.[1];
}

/** Classifies a container's command. The command itself is not kept, because the monitor's URI in it may contain a password. */
function commandOf(words: readonly string[]): 'create' | 'run' | 'other' {
  // Like `pg_autoctl create`, the start script registers a node that the monitor does not know.
  if (words[1] === startScriptPath) return 'create';
  const [, first, second, ...options] = wordsOfAutoctl(words);
  if (first === 'create' && second === 'postgres' && options.includes('--run')) return 'create';
  return first === 'run' ? 'run' : 'other';
}

/** The command line of pg_autoctl, also behind a program that changes the user (`gosu postgres pg_autoctl …`) or inside a line for a shell. */
function wordsOfAutoctl(words: readonly string[]): readonly string[] {
  const at = words.findIndex(isAutoctl);
  if (at >= 0) return words.slice(at);
  const option = words.findIndex(word => /^-\w*c$/.test(word));
  return option < 0 ? [] : lastInLine(words[option + 1] ?? '');
}

/**
 * Extracts the pg_autoctl command at the end of a shell line: `mkdir -p /data && PGDATA=/data pg_autoctl run`. Returns nothing if the line calls
 * pg_autoctl more than once, because the first call can change what the later ones do.
 */
function lastInLine(line: string): readonly string[] {
  const [, , inner] = /\s-\w*c\s+(['"])(.*)\1\s*$/s.exec(line) ?? [];
  if (inner !== undefined && /\bpg_autoctl\b/.test(inner)) return lastInLine(inner);
  const plain = line.replaceAll('\\\n', ' ').replaceAll(/'[^']*'|"[^"]*"/g, 'quoted');
  const commands = plain
    .split(/[;&|\n]/)
    .flatMap(command => (command.trim() === '' ? [] : [command.trim().split(/\s+/)]));
  const last = commands.at(-1) ?? [];
  return commands.flat().filter(isAutoctl).length === 1 && last.some(isAutoctl)
    ? last.slice(last.findIndex(isAutoctl))
    : [];
}

function isAutoctl(word: string): boolean {
  return nameOf(word) === 'pg_autoctl';
}

const states = ['created', 'running', 'paused', 'restarting', 'removing', 'exited', 'dead'] as const;

/** Maps podman's additional state names to Docker's seven container states. */
const podmanStates: Record<string, Container['state']> = {
  configured: 'created',
  initialized: 'created',
  stopping: 'running',
  stopped: 'exited',
};

function parseState(status: string | undefined): Container['state'] {
  const word = (status ?? '').toLowerCase();
  return states.find(state => state === word) ?? podmanStates[word] ?? 'dead';
}

function parseHealth(status: string | undefined): Container['health'] {
  return (['starting', 'healthy', 'unhealthy'] as const).find(known => known === status);
}

/** Parses a time of Docker into milliseconds since 1970. Go's zero time (year 1) means "never". */
function time(value: unknown): number | undefined {
  const parsed = Date.parse(text(value) ?? '');
  return Number.isFinite(parsed) && parsed > 0 ? parsed : undefined;
}

function strings(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter(each => typeof each === 'string') : [];
}
