import {duration} from '../../../text/duration.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {LoginAttempt} from '../../application/attempts.ts';
import {type NodeClients, overlaps} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RoleRunner} from '../../application/since-role-change.ts';
import type {RuleFinding} from '../../assessment.ts';
import {readLogFix} from '../../fixes/exec-command.ts';
import {advice} from '../../fixes/fix.ts';
import {readAge} from '../../verdict/node-facts.ts';

/** The server also logs that pg_hba.conf has refused pgaf's own login. That is no refusal of an application that is connected. */
export function withoutOwnRefusal(served: RoleRunner): NodeClients {
  const {party = {}, text = ''} = served.login ?? {};
  const {messages = [], sessions = []} = served.clients;
  if (!sessions.some(each => overlaps(party, each))) return served;
  const others = messages.filter(({kind, address}) => kind !== 'access' || !text.includes(`"${address}"`));
  return {...served, clients: {...served.clients, messages: others}};
}

const attemptTexts: Readonly<Record<Exclude<LoginAttempt['result'], 'writable'>, {title: string; remedy: string}>> = {
  'read-only': {
    title: 'a session of the application is read-only',
    remedy:
      'Look for default_transaction_read_only in its address, and in the settings of its role: :explain read-only',
  },
  standby: {
    title: 'the address of the application leads to a standby',
    remedy:
      'Give it an address with every node and target_session_attrs=read-write: `pgaf connect` prints one. If it uses a proxy, repair that',
  },
  refused: {
    title: 'the login of the application is refused',
    remedy: 'Compare its login with that of `pgaf connect`. :explain logins-refused lists the usual causes',
  },
  closed: {
    title: 'nothing listens at the address of the application',
    remedy: 'Start the proxy or the pooler at that address. If there is none, compare the address with `pgaf connect`',
  },
  unreached: {
    title: 'the address of the application does not answer this machine',
    remedy:
      'Check the name and the firewall. If only the application can reach that address, take `application` out of the configuration',
  },
  untried: {
    title: 'pgaf cannot log in as the application',
    remedy: 'Set the variable to the address of the application, and start pgaf again',
  },
};

/** Reports that pgaf's login as the application has failed, although the primary accepts writes. */
export function loginAttemptFindings(evidence: Evidence, served: RoleRunner): readonly RuleFinding[] {
  const {login} = served;
  if (login === undefined || login.result === 'writable') return [];
  const {result, party = {}, text} = login;
  const isConnected = served.clients.sessions?.some(each => overlaps(party, each)) === true;
  // pgaf's login may fail even if the application's works, because pgaf takes another route and may match another line of pg_hba.conf.
  const mayBeOurs = result === 'unreached' || result === 'closed' || /pg_hba\.conf/.test(text);
  const met =
    mayBeOurs && isConnected
      ? {severity: 'info' as const}
      : obstructs('sessions', result === 'unreached' ? 'partial' : 'closed');
  const age = readAge((evidence.now - (evidence.snapshot.login?.at ?? 0)) / 1000);
  return [
    {
      code: 'application-fails',
      ...(result !== 'refused' && result !== 'read-only' && {kind: 'wrong-address'}),
      node: served.node.name,
      ...attemptTexts[result],
      ...(result === 'untried' ? {severity: 'info'} : met),
      evidence: [
        result === 'untried' ? text : `login from this machine${age}: ${text}`,
        ...(mayBeOurs && isConnected
          ? [`${party.role} has sessions on ${served.node.name}, so this may concern only this machine`]
          : []),
      ],
    },
  ];
}

/** The probe has to fail for this long before pgaf reports it. A single commit may fail while a standby reconnects. */
const lastingSeconds = 2;

/** Reports that the commits of `:probe` fail. */
export function probeFindings(
  {snapshot: {probe}}: Evidence,
  {node, probeSeconds: seconds}: RoleRunner,
): readonly RuleFinding[] {
  if (probe === undefined || seconds < lastingSeconds) return [];
  return [
    {
      code: 'probe-fails',
      node: node.name,
      ...obstructs('writes', 'closed', {isUncounted: true}),
      title: `no commit of the probe has got through on ${node.name} for ${duration(seconds)}`,
      evidence: [probe.text],
      remedy: advice`Read its log: ${readLogFix(node)}. If commits only take long, look at the disk of its machine`,
    },
  ];
}
