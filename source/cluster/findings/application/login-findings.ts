import {identifier, singleQuoteWord} from '../../../text/quoting.ts';
import type {ClientSelector, LoggedMessage, LoginRestriction} from '../../application/clients-reading.ts';
import {
  formatClientSelector,
  formatLoggedMessage,
  isApplication,
  type NodeClients,
  obstacleTo,
  overlaps,
  recentMessages,
  sqlOn,
} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {execCommand, formatPostgresLog} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix, fixCommand} from '../../fixes/fix.ts';
import {current, latest} from '../../sample.ts';
import {decidingRules} from '../../setup/access-rules.ts';
import {isClusterRole, reopen} from '../../setup/login-flaws.ts';

/** Reports a primary that refuses logins of the application, according to its catalogs or its log. */
export function loginFindings(served: NodeClients): readonly RuleFinding[] {
  return [...byCatalog(served), ...byAccessRules(served), ...byPassword(served), ...byPrivilege(served)].slice(0, 1);
}

function byCatalog(served: NodeClients): readonly RuleFinding[] {
  return (served.clients.barriers ?? []).flatMap(barrier => {
    const {kind} = barrier;
    if (kind !== 'no-login' && kind !== 'expired' && kind !== 'limit') return [];
    const refusal = recentMessages(served, kind === 'expired' ? 'password' : kind).find(
      ({role, database}) => role === barrier.role && database === barrier.database,
    );
    // `limit` and `expired` need a logged refusal as proof. A pool may be exactly as large as its limit, and an expired role may need no password.
    if (refusal === undefined && (kind !== 'no-login' || !isApplication(served, barrier))) return [];
    const {cause, seen, statement} = describeLoginRestriction(barrier);
    const change = asConditional(sqlOn(served.node, statement));
    return [
      {
        code: kind === 'limit' ? 'connections' : 'logins-refused',
        node: served.node.name,
        ...obstacleTo(served, barrier, refusal),
        title: `${formatClientSelector(barrier)} ${cause}: new logins are refused`,
        evidence: [
          `${served.node.name} itself: ${seen}`,
          ...(refusal === undefined ? [] : [formatLoggedMessage(served, refusal)]),
        ],
        remedy:
          kind === 'limit'
            ? advice`Restart the application that opens too many connections. If the limit is too low, remove it, ${change}`
            : advice`If nobody has closed it on purpose, open it again, ${change}`,
      },
    ];
  });
}

function describeLoginRestriction({kind, role, database = ''}: LoginRestriction): {
  cause: string;
  seen: string;
  statement: string;
} {
  const alter = role === undefined ? `alter database ${identifier(database)}` : `alter role ${identifier(role)}`;
  if (kind === 'limit')
    return {
      cause: 'has no free connection',
      seen: 'its CONNECTION LIMIT is reached',
      statement: `${alter} connection limit -1`,
    };
  if (kind === 'expired')
    return {
      cause: 'has an expired password',
      seen: 'its VALID UNTIL is in the past',
      statement: `${alter} valid until 'infinity'`,
    };
  return role === undefined
    ? {cause: 'is closed', seen: 'ALLOW_CONNECTIONS is false', statement: `${alter} allow_connections true`}
    : {cause: 'may not log in', seen: 'the role is NOLOGIN', statement: `${alter} login`};
}

/** The logged refusals after which no such client has logged in. Scanners try the superuser all day, so those count only if nobody is connected. */
export function refusals(served: NodeClients, kind: LoggedMessage['kind'], seconds?: number): readonly LoggedMessage[] {
  const {sessions = []} = served.clients;
  return recentMessages(served, kind, seconds).filter(
    message =>
      !sessions.some(each => overlaps(message, each) && each.newestSeconds < message.agoSeconds) &&
      (!message.isOfSuperuser || sessions.length === 0 || message.role === served.application?.role),
  );
}

function byAccessRules(served: NodeClients): readonly RuleFinding[] {
  const {node} = served;
  return refusals(served, 'access')
    .filter(({isBeforeReload, role = ''}) => !isBeforeReload && !isClusterRole(role))
    .map(refusal => {
      const isPlain = lacksOnlyTls(served, refusal);
      return {
        code: 'logins-refused',
        node: node.name,
        ...obstacleTo(served, refusal, refusal),
        title: `pg_hba.conf of ${node.name} refuses ${formatClientSelector(refusal)} from ${refusal.address}${isPlain ? ', which connects without TLS' : ''}`,
        evidence: [formatLoggedMessage(served, refusal)],
        remedy: isPlain ? requireTls : letIn(served, refusal),
      };
    });
}

export const requireTls =
  'Set sslmode=require in the URL of that client, or switch on TLS in its driver. Then restart it';

/** Whether pg_hba.conf would admit the same login with TLS. A client that prefers TLS tries without it only after another refusal. */
function lacksOnlyTls(served: NodeClients, refusal: LoggedMessage): boolean {
  const {role: user = '', database = '', address = ''} = refusal;
  const isPlain = ({text}: LoggedMessage) => /, (?:no encryption|SSL off)$/.test(text);
  const hasTriedTls = [...recentMessages(served, 'access'), ...recentMessages(served, 'password')].some(
    each => overlaps(each, refusal) && !isPlain(each),
  );
  const rules = latest(served.node.host?.nodeSetup)?.value.server?.access ?? [];
  return (
    isPlain(refusal) &&
    !hasTriedTls &&
    decidingRules(rules, {user, database, address, isEncrypted: true}).some(
      ({type, method}) => type === 'hostssl' && method !== 'reject',
    )
  );
}

/** Advises a line at the top of pg_hba.conf, because the first match wins. It is a `host` line, because a client may try with and without TLS. */
function letIn({node}: NodeClients, {role = '', database = '', address = ''}: ClientSelector): Fix {
  const isPlain = [role, database].every(
    name => /^\w[\w.-]*$/.test(name) && !/^(?:all|same\w+|replication)$/.test(name),
  );
  const others = 'Add the line on the other nodes too';
  if (!isPlain || !/^[\da-f:.]+$/i.test(address))
    return `If this is the application, add a line for it at the top of pg_hba.conf, and reload ${node.name}. ${others}`;
  const line = `host ${database} ${role} ${address}/${address.includes(':') ? 128 : 32} md5`;
  const known = latest(node.host?.nodeSetup)?.value.server?.accessFile;
  const file = known !== undefined && /^[\w./-]+$/.test(known) ? known : '"$PGDATA"/pg_hba.conf';
  const edit = fixCommand(
    node.host?.name,
    `${execCommand(node)} sh -c ${singleQuoteWord(`sed -i "1i ${line}" ${file} && pg_autoctl reload`)}`,
  );
  return advice`If this is the application, let it in with its password, ${asConditional(edit)}. ${others}`;
}

/** How long a refused password stays a finding. Only a later session would prove the repair, and that may be too short for pgaf to see. */
const unprovenSeconds = 30;
/** An application that is still being refused retries within this many seconds. */
const stillSeconds = 5;
/** This many refused passwords in a minute come from a program. A person mistypes less often. */
const manyRefusals = 3;

function byPassword(served: NodeClients): readonly RuleFinding[] {
  return refusals(served, 'password', unprovenSeconds).map(refusal => {
    const isConnected = served.clients.sessions?.some(each => overlaps(refusal, each)) === true;
    const isRepeated = refusal.lastMinute >= manyRefusals;
    const met = obstacleTo(served, refusal, refusal);
    const isClosed = !isConnected && isRepeated && refusal.agoSeconds <= stillSeconds;
    return {
      code: 'logins-refused',
      node: served.node.name,
      ...(isConnected && !isRepeated
        ? {severity: 'info'}
        : isClosed || met.obstacle.sign === 'foreign'
          ? met
          : obstructs('sessions', 'partial')),
      title: `${refusal.standby ?? served.node.name} refuses the password of ${formatClientSelector(refusal)}`,
      evidence: [formatLoggedMessage(served, refusal)],
      remedy:
        'If this is the application, give it the current password of its role. :explain logins-refused shows how to set one',
    };
  });
}

/** A grant is advised only for a role that the catalogs keep out. */
function byPrivilege(served: NodeClients): readonly RuleFinding[] {
  const {node, application, clients} = served;
  const server = current(node.host?.nodeSetup)?.server;
  return refusals(served, 'privilege', unprovenSeconds).flatMap(refusal => {
    const closed = (server?.closedLogins ?? []).filter(each => each.why === 'no-connect' && overlaps(refusal, each));
    // The routers and the monitor's health check log in to the database postgres.
    const isOfCluster = refusal.role === undefined ? refusal.database === 'postgres' : isClusterRole(refusal.role);
    if (isOfCluster) return [];
    const ofRole = closed.find(({role}) => role === (refusal.role ?? (application ?? clients.only).role));
    // Without the role in the log, the refusal may be over, or be that of any role.
    if (ofRole === undefined && refusal.agoSeconds > stillSeconds) return [];
    const party = ofRole ?? refusal;
    return {
      code: 'logins-refused',
      node: node.name,
      ...(party.role === undefined ? obstructs('sessions', 'partial') : obstacleTo(served, party, refusal)),
      title: `the database ${refusal.database} refuses ${party.role === undefined ? 'a role that' : `the role ${party.role}, which`} lacks the privilege CONNECT`,
      evidence: [formatLoggedMessage(served, refusal)],
      remedy:
        ofRole === undefined
          ? advice`See which role it is, in the log: ${formatPostgresLog(node)}. If it is the application, grant it CONNECT on that database`
          : advice`If this is the application, let it in, ${asConditional(reopen(node, ofRole))}`,
    };
  });
}
