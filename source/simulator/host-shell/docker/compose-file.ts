import {parse} from 'yaml';
import {record, text as textOf} from '../../../text/json.ts';
import type {NewContainer} from '../../model/world.ts';

/** Parses a Compose file into the containers of its services. Their commands and environments tell monitors from data nodes. */
export function readComposeFile(text: string): ReadonlyMap<string, NewContainer> {
  const {services, volumes} = record(parse(text));
  return new Map(
    Object.entries(record(services)).map(([name, each]) => [name, containerOf(name, record(each), record(volumes))]),
  );
}

function containerOf(
  service: string,
  settings: Record<string, unknown>,
  volumes: Record<string, unknown>,
): NewContainer {
  const words = argvOf(settings.command);
  const environment = environmentOf(settings.environment);
  const after = (name: string) => {
    const at = words.indexOf(name);
    return at < 0 ? words.find(word => word.startsWith(`${name}=`))?.slice(name.length + 1) : words[at + 1];
  };
  const name = textOf(settings.container_name) ?? service;
  // A container from `pgaf bootstrap` starts with a script that reads its role from the environment.
  const startsWithScript = environment.get('PGAF_ROLE');
  const monitor = startsWithScript === 'monitor' || (words.includes('monitor') && words.includes('create'));
  const given = after('--pgport') ?? environment.get('PGPORT') ?? environment.get('PGAF_PORT');
  const port = Number(given ?? (monitor ? 6000 : 5432));
  const policy = textOf(settings.restart);
  const image = textOf(settings.image);
  const formation = after('--formation') ?? environment.get('PGAF_FORMATION');
  return {
    name,
    ...(image === undefined ? {} : {image}),
    port,
    restartPolicy: policy === 'always' || policy === 'unless-stopped' ? policy : 'no',
    tmpfs: [settings.tmpfs].flat().some(each => textOf(each)?.split(':')[0] === '/tmp'),
    ...(startsWithScript === undefined ? {} : containerWithStartScript(settings, environment, volumes)),
    role: monitor
      ? {kind: 'monitor'}
      : {
          kind: 'node',
          nodeName: after('--name') ?? name,
          ...(formation === undefined ? {} : {formation}),
          command: startsWithScript !== undefined || words.includes('create') ? 'create' : 'run',
        },
  };
}

/** The settings of a container from `pgaf bootstrap` that a later bootstrap inspects, to learn how the container was created. */
function containerWithStartScript(
  settings: Record<string, unknown>,
  environment: ReadonlyMap<string, string>,
  volumes: Record<string, unknown>,
): Partial<NewContainer> {
  const [source = ''] = [settings.volumes].flat().map(each => String(each).split(':')[0]);
  return {
    labels: Object.fromEntries(Object.entries(record(settings.labels)).map(([name, value]) => [name, String(value)])),
    volume: textOf(record(volumes[source]).name) ?? source,
    environment: [...environment].map(([name, value]) => `${name}=${value}`),
    entrypoint: Array.isArray(settings.entrypoint) ? settings.entrypoint.map(String) : [],
  };
}

function argvOf(command: unknown): string[] {
  const whole = Array.isArray(command) ? command.map(String) : [textOf(command) ?? ''];
  return whole.flatMap(word => word.split(/[\s\\]+/)).filter(word => word !== '');
}

function environmentOf(value: unknown): Map<string, string> {
  return new Map(Object.entries(record(value)).map(([name, each]) => [name, String(each)]));
}
