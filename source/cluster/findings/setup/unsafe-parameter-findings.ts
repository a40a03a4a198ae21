import {identifier} from '../../../text/quoting.ts';
import {fewNames} from '../../../text/words.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {sqlOn} from '../../application/node-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, type Fix, type FixStep, fixAction} from '../../fixes/fix.ts';
import {monitorPsqlCommand} from '../../fixes/psql-command.ts';
import {formatFilePosition, type ServerWithSetup} from '../../setup/flaw.ts';
import {monitorServer, serverOf} from '../../setup/flaws.ts';
import type {Parameter, RoleParameter} from '../../setup/setup-reading.ts';
import {type UnsafeParameter, unsafeOn, unsafeParameters} from '../../setup/unsafe-parameters.ts';

/** How to change one server. `node` is null for the monitor. */
type ServerChanges = {node: string | null; sql(statements: readonly string[]): FixStep; restart: FixStep};

/** Reports the parameters that endanger the data: those of each server, and those of roles and databases. */
export function unsafeParameterFindings(evidence: Evidence): readonly RuleFinding[] {
  const nodes = evidence.nodes.flatMap(node => serverOf(node) ?? []);
  const monitor = monitorServer(evidence);
  const ofMonitor =
    monitor &&
    serverFinding(monitor, {
      node: null,
      sql: statements => monitorPsqlCommand(evidence.snapshot, statements, 'now'),
      restart: fixAction('container-restart', monitor.containerName ?? ''),
    });
  const ofNodes = nodes.map(node =>
    serverFinding(node, {
      node: node.name,
      sql: statements => sqlOn(node, statements),
      restart: fixAction('restart', node.name),
    }),
  );
  const ofRoles = nodes.filter(({postgres}) => postgres?.inRecovery === false).map(roleFinding);
  return [...ofNodes, ofMonitor, ...ofRoles].filter(each => each !== undefined);
}

function serverFinding(server: ServerWithSetup, changes: ServerChanges): RuleFinding | undefined {
  const setup = server.setup.server;
  const found = (setup === undefined ? [] : unsafeOn(setup)).flatMap(rule => {
    const parameter = setup?.parameters[rule.name];
    return parameter === undefined ? [] : {...rule, ...parameter};
  });
  const [worst] = found;
  if (worst === undefined) return undefined;
  const state = worst.unsafe.includes(worst.now) ? `is ${worst.now}` : `will be ${worst.next}`;
  return {
    code: 'unsafe-parameter',
    severity: worst.isTradeOff ? 'info' : 'warning',
    node: changes.node,
    cause: 'server',
    title: `${worst.name} ${state} on ${server.name}: ${worst.harm}`,
    evidence: found.map(({name, now, next, place}) => {
      const values = now === next ? now : `${now}, and ${next} by its files`;
      return `${name} is ${values}${place === undefined ? '' : ` (${formatFilePosition(place)})`}`;
    }),
    remedy: serverFix(worst, changes),
  };
}

function serverFix(parameter: UnsafeParameter & Parameter, {sql, restart}: ServerChanges): Fix {
  const {name, safe, unsafe, next, place, needsRestart, isTradeOff} = parameter;
  const restarting = asConditional(restart);
  if (place === undefined && unsafe.includes(next))
    return advice`No file sets it. Remove it from the command line of PostgreSQL, then: ${restarting}`;
  if (needsRestart && !unsafe.includes(next)) return advice`Its files are correct. Restart it: ${restarting}`;
  const set = sql([`alter system set ${name} = ${safe}`, 'select pg_reload_conf()']);
  // What was written without fsync may still be only in the memory of the VM.
  const step = name === 'fsync' && set.kind === 'command' ? {...set, line: `${set.line} && sync`} : set;
  if (isTradeOff) return advice`If that is not intended, turn it ${safe}, ${asConditional(step)}`;
  return advice`Turn it ${safe}, ${step}${needsRestart ? advice`. Then: ${restarting}` : ''}`;
}

/** ALTER ROLE and ALTER DATABASE are replicated, so only the primary counts. */
function roleFinding(primary: NodeEvidence & ServerWithSetup): RuleFinding | undefined {
  const found = unsafeParameters.flatMap(rule =>
    (primary.setup.server?.roleParameters ?? [])
      .filter(({name, value}) => name === rule.name && rule.unsafe.includes(value))
      .map(each => ({...rule, ...each})),
  );
  const [worst] = found;
  if (worst === undefined) return undefined;
  const same = found.filter(({name}) => name === worst.name);
  const reset = sqlOn(primary, same.slice(0, 5).map(resetStatement));
  return {
    code: 'unsafe-parameter',
    severity: worst.isTradeOff ? 'info' : 'warning',
    node: primary.name,
    cause: 'role',
    title: `${worst.name} is ${worst.value} for ${fewNames(same.map(formatScope))}: ${worst.harm}`,
    evidence: found.slice(0, 4).map(each => `${each.name} is ${each.value} for ${formatScope(each)}`),
    remedy: worst.isTradeOff
      ? advice`If that is not intended, reset it for new sessions, ${asConditional(reset)}`
      : advice`Reset it for new sessions, ${reset}`,
  };
}

function formatScope({role, database}: RoleParameter): string {
  if (role === undefined) return database === undefined ? 'all roles' : `the database ${database}`;
  return `the role ${role}${database === undefined ? '' : ` in ${database}`}`;
}

function resetStatement({name, role, database}: RoleParameter): string {
  const place = database === undefined ? '' : ` in database ${identifier(database)}`;
  return `alter role ${role === undefined ? 'all' : identifier(role)}${place} reset ${name}`;
}
