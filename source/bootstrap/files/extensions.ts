import type {BootstrapSettings} from '../../config/configuration.ts';
import {type ExtensionEntry, extensionsSchema} from '../../config/schema/extensions-schema.ts';
import {parameterWords} from '../../config/schema/server-parameters.ts';
import {withPackages} from './built-image.ts';
import {contentOf} from './compose-services.ts';

/** An entry of `bootstrap.extensions` with its defaults. */
export type Extension = {name: string; package?: string; preload?: string; databases: readonly string[]};

type Parameters = BootstrapSettings['parameters'];

/** What the name of an extension implies. Any other name has to be in PostgreSQL's own package, or to say its package. */
const known = new Map<string, Pick<Extension, 'package' | 'preload'>>([
  ['postgis', {package: 'postgis-3'}],
  ['postgis_raster', {package: 'postgis-3'}],
  ['postgis_topology', {package: 'postgis-3'}],
  ['postgis_sfcgal', {package: 'postgis-3'}],
  ['postgis_tiger_geocoder', {package: 'postgis-3'}],
  ['pg_cron', {package: 'cron', preload: 'pg_cron'}],
  ['pg_partman', {package: 'partman'}],
  ['vector', {package: 'pgvector'}],
]);

/** Whether pgaf knows the Debian package of an extension that PostgreSQL's own lacks. */
export function hasKnownPackage(name: string): boolean {
  return known.has(name);
}

export function extensionsOf(settings: BootstrapSettings): readonly Extension[] {
  const {extensions = [], database, databases = [], parameters} = settings;
  const [first = 'postgres', ...others] = [database, ...databases].flatMap(each => each?.name ?? []);
  const {'cron.database_name': cronDatabase = first} = parameters;
  return extensions.map(entry => {
    const given = typeof entry === 'string' ? {name: entry} : entry;
    const name = given.name === 'pgvector' ? 'vector' : given.name;
    const usual = name === 'pg_cron' ? [cronDatabase] : [first, ...others];
    return {databases: usual, ...known.get(name), ...given, name};
  });
}

/** The image that the containers run. pgaf's own gets the packages of the list, and any other stays as it is. */
export function imageFor(image: string, settings: BootstrapSettings): string {
  return withPackages(
    image,
    extensionsOf(settings).flatMap(each => each.package ?? []),
  );
}

/** The key of a Compose file that records the list. */
export const extensionsKey = 'x-pgaf-extensions';

export function extensionsInFile(composeFile = ''): readonly ExtensionEntry[] {
  if (!composeFile.includes(extensionsKey)) return [];
  return extensionsSchema().safeParse(contentOf(composeFile)[extensionsKey]).data ?? [];
}

export const preloadParameter = 'shared_preload_libraries';

/** What pg_autoctl preloads on a data node. ALTER SYSTEM replaces its list. */
const usualPreload = 'pg_stat_statements';

export function librariesIn(list = ''): readonly string[] {
  return parameterWords(preloadParameter, list) ?? [];
}

/** Adds the parameters that the extensions need. Jobs of pg_cron run in workers, because a connection would need a password and one port on all nodes. */
export function withExtensionParameters(parameters: Parameters, extensions: readonly Extension[]): Parameters {
  const libraries = extensions.flatMap(({preload}) => preload ?? []);
  if (libraries.length === 0) return parameters;
  const [cronDatabase] = extensions.find(({name}) => name === 'pg_cron')?.databases ?? [];
  const all = new Set([...librariesIn(parameters[preloadParameter] ?? usualPreload), ...libraries]);
  return {
    ...(cronDatabase !== undefined && {'cron.database_name': cronDatabase, 'cron.use_background_workers': 'on'}),
    ...parameters,
    [preloadParameter]: [...all].join(', '),
  };
}

/** The parameters of a cluster without those that follow from its list. */
export function withoutExtensionParameters(settings: BootstrapSettings): Parameters {
  const implied = withExtensionParameters({}, extensionsOf({...settings, parameters: {}}));
  return Object.fromEntries(Object.entries(settings.parameters).filter(([name, value]) => implied[name] !== value));
}
