import {dockerOn} from '../../../docker/container-command.ts';
import {psqlIn} from '../../../postgres/psql-command.ts';
import {literal} from '../../../text/quoting.ts';
import {type ExtensionRequirement, lacks} from '../../checks/extension-needs.ts';
import {type DesiredCluster, type DesiredNode, databasesOf} from '../../files/desired-cluster.ts';
import {
  type Extension,
  extensionsOf,
  librariesIn,
  preloadParameter,
  withExtensionParameters,
} from '../../files/extensions.ts';
import type {HostSurvey} from '../../survey/host/facts.ts';
import {type NodeSurvey, nodeSurveys} from '../../survey/node-surveys.ts';
import type {BootstrapStep} from '../step.ts';
import {isCreatedByPlan, type PlanPart, type SurveyedServers, serverSurveyOf} from './server-steps.ts';

/**
 * Adds the parameters of the extensions. No node preloads a library before the container of every node has it: pg_rewind and pg_basebackup copy the
 * parameter to other nodes, which would not start.
 */
export function withPreloads(cluster: DesiredCluster, surveys: readonly HostSurvey[]): DesiredCluster {
  const {settings} = cluster;
  const nodes = nodeSurveys(cluster, surveys);
  const set = nodes.flatMap(({server}) => librariesIn(server?.parameters.get(preloadParameter)));
  const ready = extensionsOf(settings).filter(
    ({preload: name}) => name !== undefined && (set.includes(name) || allHave(cluster, nodes, {kind: 'library', name})),
  );
  return {...cluster, settings: {...settings, parameters: withExtensionParameters(settings.parameters, ready)}};
}

function allHave(cluster: DesiredCluster, nodes: readonly NodeSurvey[], need: ExtensionRequirement): boolean {
  return nodes.every(({software, image}) =>
    software?.libraries === undefined ? image === cluster.image : !lacks(software, need),
  );
}

/** Creates the extensions that every node could serve after a failover. `waiting` has a sentence for each of those that need a restart first. */
export function extensionSteps(
  cluster: DesiredCluster,
  primary: DesiredNode,
  found: SurveyedServers,
): PlanPart & {waiting: readonly string[]; drift: readonly string[]} {
  const extensions = extensionsOf(cluster.settings);
  const nodes = nodeSurveys(cluster, found.surveys);
  const server = serverSurveyOf(found, primary);
  const installed = server?.extensions?.installed;
  if (installed === undefined && (server !== undefined || !isCreatedByPlan(cluster, primary, found))) {
    const unread = `the extensions are not checked, because a database of ${primary.container} does not answer: \`pgaf status\``;
    return {exists: [], steps: [], waiting: [], drift: extensions.length > 0 && server !== undefined ? [unread] : []};
  }
  const isLoaded = ({preload}: Extension) =>
    preload === undefined ||
    nodes.every(
      ({server: each}) =>
        each?.extensions === undefined ||
        (librariesIn(each.extensions.loaded).includes(preload) && !each.waiting.includes('cron.database_name')),
    );
  const isReady = (each: Extension) =>
    isLoaded(each) && (each.databases.length === 0 || allHave(cluster, nodes, {kind: 'listed', name: each.name}));
  const wanted = extensions
    .filter(isReady)
    .flatMap(({name, databases}) => databases.map(database => ({name, database})));
  const existing = wanted.filter(({name, database}) => installed?.get(database)?.includes(name));
  const missing = Map.groupBy(
    wanted.filter(each => !existing.includes(each)),
    ({database}) => database,
  );
  return {
    exists: existing.map(({name, database}) => `extension ${name} in ${database}`),
    steps: [...missing].map(([database, all]): BootstrapStep => {
      const names = [...new Set(all.map(({name}) => name))];
      return {
        kind: 'server',
        host: primary.host,
        what: `${createExtensionText}${names.length === 1 ? '' : 's'} ${names.join(', ')} in ${database}`,
        argv: psqlIn(dockerOn(found.docker, primary.host), primary, 'postgres'),
        input: creatingScript(database, names, databasesOf(cluster.settings).find(({name}) => name === database)?.user),
      };
    }),
    waiting: extensions.filter(each => !isReady(each)).map(each => formatWaiting(cluster, each)),
    drift: [],
  };
}

export const createExtensionText = 'create the extension';

function formatWaiting({settings}: DesiredCluster, {name, preload}: Extension): string {
  return preload === undefined || librariesIn(settings.parameters[preloadParameter]).includes(preload)
    ? `the extension ${name} is added after every node has a new container`
    : `the extension ${name} is added after two rounds of new containers, each with a switchover: for the image, then for its library`;
}

/** A restore creates a database that its backup lacks only in its second pass, so a missing one is skipped. */
function creatingScript(database: string, names: readonly string[], user: string | undefined): string {
  return [
    `select count(*) = 1 as found, min(datname::text) as database from pg_database where datname = ${literal(database)} \\gset`,
    '\\if :found',
    '\\connect :"database"',
    'set role none; set search_path = public; set statement_timeout = 0;',
    'begin;',
    ...names.map(name => `create extension if not exists "${name}" cascade;`),
    ...(names.includes('pg_cron') && user !== undefined ? [`grant usage on schema cron to "${user}";`] : []),
    'commit;',
    // The base backup of a standby would wait for a spread checkpoint of these pages.
    'checkpoint;',
    '\\endif',
    '',
  ].join('\n');
}
