import {identifier} from '../../text/quoting.ts';
import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {sqlOn} from '../application/node-clients.ts';
import {advice, asConditional, type FixStep, pgafCommand} from '../fixes/fix.ts';
import {routerRole} from '../readings/containers/router-reading.ts';
import {current} from '../sample.ts';
import type {ServerWithSetup, SetupFlaw} from './flaw.ts';
import type {ClosedLogin} from './setup-reading.ts';

type Server = NodeEvidence & ServerWithSetup;

/** Finds the connections that work now, and that could not be opened again after a restart or a change of the primary. */
export function loginFlaws(evidence: Evidence, primary: Server, servers: readonly Server[]): readonly SetupFlaw[] {
  const closed = (primary.setup.server?.closedLogins ?? []).filter(({role, database}) =>
    servers.some(({setup}) => setup.server?.clients.some(each => each.user === role && each.database === database)),
  );
  const ofRouters = closed.some(({role}) => role === routerRole) ? [] : refusedRouters(evidence, primary, servers);
  return [
    ...closed.map(login => closedFlaw(evidence, primary, login)),
    ...ofRouters,
    ...(closed.length === 0 ? refusedApplication(evidence, primary) : []),
  ];
}

function closedFlaw({snapshot}: Evidence, primary: Server, login: ClosedLogin): SetupFlaw {
  const {role, database, why} = login;
  const isRouter = role === routerRole;
  const isKnown = isClusterRole(role) || role === snapshot.cluster.application?.role;
  const open = reopen(primary, login);
  return {
    kind: 'lockout',
    code: 'would-lock-out',
    name: primary.name,
    cause: `${isRouter ? 'the check of the routers' : `the role ${role}`} could not log in to ${database} again: ${closedLoginLabels[why]}`,
    ...(!isKnown && {isDoubtful: true}),
    evidence: [
      isRouter ? 'when its open connection ends, the routers send writes nowhere' : 'its open sessions keep working',
    ],
    remedy: isRouter
      ? advice`Let it in again, ${open}`
      : advice`If that is not intended, let it in again, ${asConditional(open)}`,
    locksOut: isRouter ? 'router' : 'role',
  };
}

export function isClusterRole(role: string): boolean {
  return role === routerRole || role.startsWith('pgautofailover');
}

export const closedLoginLabels: Readonly<Record<ClosedLogin['why'], string>> = {
  'no-connect': 'it lacks the privilege CONNECT',
  'no-login': 'it is NOLOGIN',
  expired: 'its password has expired',
  closed: 'the database allows no connections',
};

/** The command that lets a role log in again, and nobody else. */
export function reopen(primary: NodeEvidence, {role, database, why}: ClosedLogin): FixStep {
  const [who, place] = [identifier(role), identifier(database)];
  const statements = {
    'no-connect': `grant connect on database ${place} to ${who}`,
    'no-login': `alter role ${who} login`,
    expired: `alter role ${who} valid until 'infinity'`,
    closed: `alter database ${place} allow_connections true`,
  };
  return sqlOn(primary, statements[why], why === 'closed' && database === 'postgres' ? 'template1' : 'postgres');
}

/** The nodes that have just refused a new login of a router. A refusal by the primary hides those of the standbys. */
function refusedRouters({snapshot}: Evidence, primary: Server, servers: readonly Server[]): readonly SetupFlaw[] {
  const refusals = snapshot.hosts.flatMap(({name: host, routerRefusals}) =>
    (current(routerRefusals) ?? []).map(each => ({...each, host})),
  );
  const refusing = servers.filter(({name}) => refusals.some(({node}) => node === name));
  return (refusing.includes(primary) ? [primary] : refusing).map(({name}) => {
    const refusal = refusals.find(({node}) => node === name);
    return {
      kind: 'lockout',
      code: 'would-lock-out',
      name,
      cause: `the check of the router on ${refusal?.host} could not log in again`,
      evidence: [`a new login from that router: ${refusal?.text}`],
      remedy: advice`Give the routers their role, its password and its lines in pg_hba.conf again: ${pgafCommand('apply')}`,
      locksOut: 'router',
    };
  });
}

/** pgaf's own login as the application was refused, although the application has sessions. pg_hba.conf may only refuse this machine. */
function refusedApplication({snapshot}: Evidence, {name, setup}: Server): readonly SetupFlaw[] {
  const {result, party, text = ''} = current(snapshot.login) ?? {};
  const isConnected = setup.server?.clients.some(({user}) => user === party?.role) === true;
  if (result !== 'refused' || !isConnected || !/authentication failed/.test(text)) return [];
  return [
    {
      kind: 'lockout',
      code: 'would-lock-out',
      name,
      cause: `the application could not log in again as ${party?.role}`,
      evidence: [`login from this machine: ${text}`],
      remedy: 'Give the application the current password of its role',
      locksOut: 'role',
    },
  ];
}
