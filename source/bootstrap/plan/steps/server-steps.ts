import type {MonitorReading} from '../../../cluster/servers/monitor-reading.ts';
import {dockerExec, dockerOn, dockerRun} from '../../../docker/container-command.ts';
import {firstWalParameters} from '../../checks/wal-sizes.ts';
import {home} from '../../files/compose-file.ts';
import type {DesiredCluster, DesiredContainer, DesiredNode} from '../../files/desired-cluster.ts';
import {firstParameterStatements} from '../../files/first-parameters.ts';
import {
  accessIn,
  hbaLines,
  isRouterLine,
  linesIn,
  loopbackChange,
  trustedLoopbackIn,
  writeHba,
} from '../../files/pg-hba.ts';
import type {HostSurvey} from '../../survey/host/facts.ts';
import {loweredParameters} from '../../survey/lowered-parameters.ts';
import {notedText, notesFor, setParametersScript} from '../../survey/noted-parameters.ts';
import {lockOutSentences} from '../../survey/removed-access.ts';
import type {ServerSurvey} from '../../survey/server.ts';
import {parameterLines} from '../../survey/validate-parameters.ts';
import {
  abandonedParameters,
  alterSystem,
  changedParameters,
  restartForParametersScript,
  restartingParameters,
} from '../server-parameters.ts';
import type {BootstrapStep} from '../step.ts';
import {serverParts} from '../step-text.ts';
import {budgetChanges, firstBudgetStatements} from '../wal-budget.ts';

/** A part of a plan: what exists already, and the steps for the rest. */
export type PlanPart = {exists: readonly string[]; steps: readonly BootstrapStep[]};

/** The surveys of the hosts, the monitor's reading, and the docker command of each host. */
export type SurveyedServers = {
  surveys: readonly HostSurvey[];
  monitor: MonitorReading | undefined;
  docker: ReadonlyMap<string, readonly string[]>;
};

/** The steps that give a data folder to the image's user, if the folder is missing, or is empty and belongs to another user. */
export function folderSteps(cluster: DesiredCluster, {surveys, docker}: SurveyedServers): readonly BootstrapStep[] {
  return [cluster.monitor, ...cluster.nodes].flatMap(({host, container, storage}): readonly BootstrapStep[] => {
    const found = surveys.find(survey => survey.host === host)?.volumes.get(container);
    if (!('path' in storage) || found === undefined || (found.exists && (found.isOwn || !found.isEmpty))) return [];
    // Docker creates a missing folder, with root as its owner.
    const options = ['--user', '0', '--volume', `${storage.path}:/volume`];
    const owner = 'chown "$(stat -c %u:%g "$1")" /volume && chmod 700 /volume';
    const argv = dockerRun(dockerOn(docker, host), cluster.image, ['sh', '-c', owner, 'folder', home], {options});
    return [{kind: 'folder', host, path: storage.path, argv}];
  });
}

/** Creates the formation on a new monitor, which starts with only "default". pgaf cannot read the monitor until the formation exists. */
export function formationSteps(
  {formation, monitor, settings}: DesiredCluster,
  found: SurveyedServers,
): readonly BootstrapStep[] {
  if (formation === 'default' || found.monitor !== undefined) return [];
  const words = [String(monitor.port), formation, settings.database?.name ?? 'postgres'];
  const argv = fedIn(found, monitor, ['sh', '-c', createFormationScript, 'formation', ...words]);
  const what = `create the formation ${formation} on ${monitor.container}`;
  return [{kind: 'server', host: monitor.host, what, argv, input: createFormation}];
}

const createFormation = `select pgautofailover.create_formation(:'formation', 'pgsql', :'database', true, 0)
 where not exists (select from pgautofailover.formation where formationid = :'formation');
`;

/** A script that creates a formation. Arguments: the port of the monitor, the formation and its database. A new monitor restarts its PostgreSQL once. */
const createFormationScript = [
  'sql=$(cat) left=120',
  'create() { psql -X -A -t -q -v ON_ERROR_STOP=1 -v "formation=$2" -v "database=$3" -p "$1" -d pg_auto_failover; }',
  'until problem=$(printf %s "$sql" | create "$@" 2>&1 >/dev/null); do',
  '  [ "$left" -gt 0 ] || { echo "$problem" >&2; exit 1; }; left=$((left - 1)); sleep 1',
  'done',
].join('\n');

/** The steps that add the missing lines to pg_hba.conf of a container. The monitor's file is written before anybody can connect to it over the network. */
export function hbaSteps(cluster: DesiredCluster, container: DesiredContainer, found: SurveyedServers): PlanPart {
  const lines = hbaLines(cluster, container);
  const server = serverSurveyOf(found, container);
  const what = `${serverParts.access} ${container.container}`;
  if (server === undefined && !isCreatedByPlan(cluster, container, found)) return nothing;
  const mayClose =
    cluster.settings.authentication !== 'trust' && (server === undefined || cluster.access?.keepsLoopback !== true);
  const trusted = mayClose ? trustedLoopbackIn(server?.hba ?? '') : [];
  const closes = server === undefined ? mayClose : trusted.length > 0;
  const before = linesIn(server?.hba ?? '');
  const isOpen = server?.isHealthCheckOpen === true;
  if (sameLines(before, lines) && !closes && !isOpen)
    return {exists: [`${what} has its ${lines.length} lines`], steps: []};
  const written = writeHba(cluster, container, closes ? loopbackChange(cluster) : '');
  const {networks = []} = found.surveys.find(({host}) => host === container.host) ?? {};
  // The lines between the servers follow from the hosts, and are left to the details.
  const isConfigured = (line: string) =>
    accessIn(line) !== undefined || cluster.settings.hba.some(each => each.trim() === line);
  const added = before.length === 0 ? [] : lines.filter(line => isConfigured(line) && !before.includes(line));
  const addressIn = (line: string) => line.split(' ')[3];
  const removal = (line: string) =>
    isBetweenServers(line) && lines.every(each => addressIn(each) !== addressIn(line))
      ? `remove the cluster's rules for ${addressIn(line)}`
      : `remove \`${line}\``;
  const losses = [
    ...new Set(before.filter(line => !lines.includes(line) && !wideHealthCheck.test(line)).map(removal)),
    ...added.map(line => `add \`${line}\``),
    ...lockOutSentences(before, lines, networks),
    ...(isOpen || before.some(line => wideHealthCheck.test(line))
      ? ["let the monitor's health check reach only the database postgres, without a password"]
      : []),
    ...(trusted.length === 0 ? [] : [`ask for a password on loopback (was \`${trusted[0]}\`)`]),
  ];
  const argv = fedIn(found, container, written.argv);
  return {exists: [], steps: [{kind: 'server', host: container.host, what, argv, input: written.input, losses}]};
}

/**
 * Sets the parameters that a node lacks, and resets those that a bootstrap set and that are no longer configured. If needed, PostgreSQL is restarted
 * while the node is alone; later that takes `--rolling`. `lowers`: the node is the primary, and gets its lowered parameters now.
 */
export function parameterSteps(
  cluster: DesiredCluster,
  node: DesiredNode,
  found: SurveyedServers,
  lowers = false,
): PlanPart {
  const {parameters} = cluster.settings;
  const server = serverSurveyOf(found, node);
  if (server === undefined && !isCreatedByPlan(cluster, node, found)) return nothing;
  const alone = isAlone(cluster, node, found);
  const restarts = alone || lowers;
  const lowered = restarts ? [] : loweredParameters(cluster, found.surveys, found.monitor).map(({name}) => name);
  const changed = changedParameters(parameters, server).filter(({name}) => !lowered.includes(name));
  const abandoned = abandonedParameters(parameters, server, alone);
  const reset = abandoned.filter(({stays}) => !stays);
  const kept = [...Object.keys(parameters), ...abandoned.map(({name}) => name), ...(server?.waiting ?? [])];
  const resetNames = reset.map(({name}) => name);
  const {before, after} = notesFor(server?.noted ?? new Map(), changed, resetNames, name => kept.includes(name));
  const names = [...Object.keys(parameters), ...resetNames];
  // The standbys copy them from the first node. They are not noted, so that no later bootstrap resets them.
  const first =
    server === undefined && alone
      ? [
          ...firstParameterStatements(parameters, firstWalParameters(cluster, found.surveys)),
          ...firstBudgetStatements(cluster, found.surveys),
        ]
      : [];
  const {sentences = [], statements = []} = server ? budgetChanges(cluster, found.surveys, server, resetNames) : {};
  const isSet = [changed, reset, first, statements].every(({length}) => length === 0);
  const what = `${serverParts.parameters} ${node.container}`;
  const was = [
    ...changed.flatMap(({name, from}) => (from === undefined ? [] : [`${name} was ${from}`])),
    ...reset.map(({name, from}) => `${name} was ${from}, and is no longer in the configuration`),
  ];
  const set: BootstrapStep = {
    kind: 'server',
    host: node.host,
    what: was.length === 0 ? what : `${what} (${was.join(', ')})`,
    losses: [
      ...(server === undefined ? [] : changed).map(({name, from, to}) =>
        from === undefined ? `set ${name} to ${to}` : `change ${name} to ${to} (was ${from})`,
      ),
      ...reset.map(({name, from}) => `reset ${name} (was ${from})`),
      ...sentences,
    ],
    argv: fedIn(found, node, [
      'sh',
      '-c',
      setParametersScript,
      'parameters',
      String(node.port),
      notedText(before),
      notedText(after),
      parameterLines(changed),
      ...resetNames,
    ]),
    input: [
      ...first,
      ...changed.map(({name, to}) => alterSystem(name, to)),
      ...reset.map(({name}) => `alter system reset ${name};\n`),
      ...statements,
      'select pg_reload_conf();\n',
    ].join(''),
  };
  const waits =
    [changed, reset, first].some(({length}) => length > 0) ||
    (server?.waiting ?? []).some(name => names.includes(name));
  const restarting = restartingParameters(parameters, server, alone);
  const restart: BootstrapStep = {
    kind: 'server',
    host: node.host,
    what: `restart PostgreSQL of ${node.container} if they need it`,
    input: '',
    losses: restarting.length === 0 ? [] : [`writes stop during the restart for ${restarting.join(', ')}`],
    argv: fedIn(found, node, ['sh', '-c', restartForParametersScript, 'restart', String(node.port), ...names]),
  };
  return {
    exists: isSet && names.length > 0 && lowered.length === 0 ? [`${what} are set`] : [],
    steps: [...(isSet ? [] : [set]), ...(waits && names.length > 0 && restarts ? [restart] : [])],
  };
}

/** The argv of a program that reads standard input in the container of a server. */
function fedIn(
  {docker}: SurveyedServers,
  {host, container}: DesiredContainer,
  argv: readonly string[],
): readonly string[] {
  return dockerExec(dockerOn(docker, host), container, argv, {interactive: true});
}

function isBetweenServers(line: string): boolean {
  return isRouterLine(line) || /^\S+ \S+ (autoctl_node|pgautofailover_\w+) /.test(line);
}

const wideHealthCheck = /^host all pgautofailover_monitor \S+ trust$/;

const nothing: PlanPart = {exists: [], steps: []};

export function serverSurveyOf(
  {surveys}: SurveyedServers,
  {host, container}: DesiredContainer,
): ServerSurvey | undefined {
  return surveys.find(survey => survey.host === host)?.servers.get(container);
}

/** Whether the plan creates this server first. Other servers that do not answer wait for the next plan. New standbys copy the primary's settings. */
export function isCreatedByPlan(
  cluster: DesiredCluster,
  {container}: DesiredContainer,
  {surveys, monitor}: SurveyedServers,
): boolean {
  if (container === cluster.monitor.container) return monitor === undefined;
  const isCreated = cluster.nodes.some(node =>
    surveys.some(({host, containers}) => host === node.host && containers.has(node.container)),
  );
  return container === cluster.nodes[0]?.container && (monitor?.nodes.length ?? (isCreated ? 1 : 0)) === 0;
}

/** Whether a node is the only one, so that restarting it cannot promote another node. */
function isAlone({nodes}: DesiredCluster, node: DesiredNode, found: SurveyedServers): boolean {
  const {monitor} = found;
  if (nodes[0]?.container !== node.container) return false;
  // While the monitor is silent, the other nodes are unknown. Then only a node that has yet to be created counts as alone.
  return monitor?.nodes.every(({name}) => name === node.container) ?? serverSurveyOf(found, node) === undefined;
}

function sameLines(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((line, index) => line === other[index]);
}
