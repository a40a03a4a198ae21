import {size} from '../../../text/size.ts';
import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, type Fix, fixAction, joinFixes} from '../../fixes/fix.ts';
import {monitorPsqlCommand} from '../../fixes/psql-command.ts';
import {isCreatedByPgaf} from '../../readings/containers/start-script-revision.ts';
import {isOnMachine} from '../../setup/access-comparison.ts';
import {type AccessRule, matches, ruleText} from '../../setup/access-rules.ts';
import {formatFilePosition, inFiles, type ServerWithSetup} from '../../setup/flaw.ts';
import {monitorName, monitorServer, serverOf} from '../../setup/flaws.ts';
import {isLoopback} from '../../setup/network.ts';
import {timelineFindings} from './timeline-findings.ts';
import {timeoutFindings} from './timeout-findings.ts';
import {unsafeParameterFindings} from './unsafe-parameter-findings.ts';

const dockerSharedMemory = 64 * 1024 ** 2;

/** Advice on the setup of a working cluster. */
export function setupFindings(evidence: Evidence): readonly RuleFinding[] {
  const nodes = evidence.nodes.flatMap(node => serverOf(node) ?? []);
  const all = [...nodes, ...[monitorServer(evidence) ?? []].flat()];
  const primaries = nodes.filter(({postgres}) => postgres?.inRecovery === false);
  return [
    ...timeoutFindings(
      evidence,
      nodes,
      nodes.every(({container}) => isCreatedByPgaf(container)),
    ),
    ...timelineFindings(evidence),
    ...unsafeParameterFindings(evidence),
    ...notInEffect(evidence, all),
    ...loopbackTrust(evidence, all),
    ...withoutEncoding(primaries),
    ...smallSharedMemory(nodes),
  ];
}

function names(servers: readonly ServerWithSetup[]): string {
  return fewNames(servers.map(({name}) => name));
}

function reloadOf({snapshot}: Evidence, {name}: ServerWithSetup): Fix {
  return asConditional(
    name === monitorName ? monitorPsqlCommand(snapshot, 'select pg_reload_conf()', 'case') : fixAction('reload', name),
  );
}

function notInEffect(evidence: Evidence, servers: readonly ServerWithSetup[]): readonly RuleFinding[] {
  const waiting = servers.flatMap(server => {
    const {parameters = {}, isAccessUnloaded = false} = server.setup.server ?? {};
    const ofParameters = Object.entries(parameters).flatMap(([name, {now, next, waitsFor}]) => {
      const values = /^#/.test(now) || /^#/.test(next) ? '' : ` is ${now || 'empty'}, and ${next || 'empty'}`;
      return waitsFor === undefined
        ? []
        : [{server, name, waitsFor, line: `${name}${values || ' changes'} after a ${waitsFor}`}];
    });
    const ofAccess = {
      server,
      name: 'pg_hba.conf',
      waitsFor: 'reload',
      line: 'pg_hba.conf has changed since it was loaded',
    };
    return [...ofParameters, ...(isAccessUnloaded ? [ofAccess] : [])];
  });
  if (waiting.length === 0) return [];
  const waitingFor = (what: string) => [
    ...new Set(waiting.flatMap(each => (each.waitsFor === what ? each.server : []))),
  ];
  const [reloads, restarts] = [waitingFor('reload'), waitingFor('restart')];
  const what = [...new Set(waiting.map(({name}) => name))];
  const reload = advice`Load the files: ${joinFixes(
    reloads.slice(0, 3).map(each => reloadOf(evidence, each)),
    ', then ',
  )}`;
  return [
    {
      code: 'not-in-effect',
      severity: 'info',
      node: null,
      title: `${fewNames(what)} ${what.length === 1 ? 'is' : 'are'} changed, but not yet in effect on ${names([...new Set(waiting.map(({server}) => server))])}`,
      evidence: [...Map.groupBy(waiting, ({line}) => line)]
        .slice(0, 4)
        .map(([line, each]) => `${names(each.map(({server}) => server))}: ${line}`),
      remedy:
        reloads.length > 0 ? reload : advice`Restart at a good time: ${asConditional(restartOf(evidence, restarts))}`,
    },
  ];
}

function restartOf({nodes}: Evidence, [first, ...others]: readonly ServerWithSetup[]): Fix {
  if (first?.name === monitorName) return advice`${fixAction('container-restart', first.containerName ?? '')}`;
  const isStandby = nodes.some(({name, postgres}) => name === first?.name && postgres?.inRecovery === true);
  const isOne = nodes.length === 1 || (isStandby && others.length === 0);
  return advice`${isOne ? fixAction('restart', first?.name) : fixAction('rolling-restart')}`;
}

/** Reports `trust` on the loopback with host networking. In a Docker network, nobody outside the container can reach its loopback. */
function loopbackTrust(evidence: Evidence, servers: readonly ServerWithSetup[]): readonly RuleFinding[] {
  const open = servers.filter(each => each.container?.making?.network === 'host' && trusting(each).length > 0);
  const [first] = open;
  const [rule] = first === undefined ? [] : trusting(first);
  if (first === undefined || rule === undefined) return [];
  const users = open
    .flatMap(({setup}) => setup.server?.clients ?? [])
    .filter(each => isOnMachine(each) && each.address !== 'local');
  const edits = trusting(first).flatMap(({line}) => ['-e', `${line}s/trust/scram-sha-256/`]);
  return [
    {
      code: 'loopback-trust',
      severity: 'info',
      node: null,
      title: `every account on the machine can log in without a password: ${names(open)}`,
      evidence: [
        `${first.name}, ${formatFilePosition(rule)}: ${ruleText(rule)}`,
        'the containers use the network of their host, so they share its 127.0.0.1',
        ...(users.length === 0
          ? []
          : [`connected that way now: ${fewNames([...new Set(users.map(({user}) => user))])}`]),
      ],
      remedy: open.every(({container}) => isCreatedByPgaf(container))
        ? 'Make connections from 127.0.0.1 log in as all others do: pgaf apply --rolling'
        : advice`If every program that connects there has a password, ask for it, ${asConditional(inFiles(first, ['sed', '-i', ...edits, rule.file]))}. Then: ${reloadOf(evidence, first)}`,
    },
  ];
}

/** The rules that let every role in over the loopback, and that no earlier rule hides. The monitor's health check needs none of them. */
function trusting({setup}: ServerWithSetup): readonly AccessRule[] {
  const rules = setup.server?.access ?? [];
  return rules.filter(rule => {
    const {method, address, type, users, databases} = rule;
    if (method !== 'trust' || !(isLoopback(address) || address === 'samehost')) return false;
    if (!users.some(user => user === 'all' || user === setup.server?.owner)) return false;
    const login = {
      user: setup.server?.owner ?? '',
      database: databases[0] ?? '',
      address,
      isEncrypted: type === 'hostssl',
    };
    return rules.find(each => matches(each, login) === 'yes') === rule;
  });
}

/** Reports the encoding SQL_ASCII. The database postgres counts only if it has tables, and the templates only if no other database exists. */
function withoutEncoding(primaries: readonly ServerWithSetup[]): readonly RuleFinding[] {
  return primaries.flatMap(({name: node, setup: {server}}) => {
    const {databases = [], defaultEncoding} = server ?? {};
    const affected = databases.filter(({encoding}) => encoding === 'SQL_ASCII').map(({name}) => name);
    if (affected.length === 0 && (databases.length > 0 || defaultEncoding !== 'SQL_ASCII')) return [];
    const subject =
      affected.length === 0
        ? 'a new database gets'
        : `${affected.length === 1 ? 'the database' : 'the databases'} ${fewNames(affected)} ${affected.length === 1 ? 'has' : 'have'}`;
    return [
      {
        code: 'sql-ascii',
        severity: 'info',
        node: primaries.length === 1 ? null : node,
        title: `${subject} the encoding SQL_ASCII`,
        evidence: ['PostgreSQL then counts bytes in place of characters, accepts invalid text, and refuses some JSON'],
        remedy:
          affected.length === 0
            ? "Create each database with: template template0 encoding 'UTF8' locale 'C.UTF-8'"
            : 'Copy the data into a new database in UTF8. :explain sql-ascii shows how',
      },
    ];
  });
}

function smallSharedMemory(nodes: readonly ServerWithSetup[]): readonly RuleFinding[] {
  const small = nodes.filter(({setup}) => (setup.sharedMemoryBytes ?? Number.POSITIVE_INFINITY) <= dockerSharedMemory);
  if (small.length === 0) return [];
  return [
    {
      code: 'small-shared-memory',
      severity: 'info',
      node: null,
      title: `/dev/shm has only ${size(small[0]?.setup.sharedMemoryBytes ?? 0)}: ${names(small)}`,
      evidence: ['a parallel query or a large VACUUM fails with "could not resize shared memory segment"'],
      remedy: small.every(({container}) => isCreatedByPgaf(container))
        ? 'Recreate the containers with more shared memory: pgaf apply --rolling'
        : 'Add `shm_size: 1g` to their services in the Compose files, and create one container after the other again. :explain small-shared-memory shows how',
    },
  ];
}
