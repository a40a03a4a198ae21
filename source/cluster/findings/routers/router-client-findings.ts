import type {Evidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {isStillOccurring, type LoggedError, perMinute} from '../../application/logged-error.ts';
import {nodeClientsOf, overlaps} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, inspectionCommand, pgafCommand} from '../../fixes/fix.ts';
import {mostRouterClients, type RouterTraffic} from '../../readings/containers/router-reading.ts';
import {current} from '../../sample.ts';
import {isInNetwork} from '../../setup/network.ts';
import type {HostSnapshot} from '../../snapshot.ts';
import {experienceOf} from '../../verdict/experience.ts';
import {firstHarmful} from '../../verdict/harm.ts';
import {errorEvidence} from '../application/error-findings.ts';
import {requireTls} from '../application/login-findings.ts';
import {isNearLimit} from '../hosts/limit-findings.ts';

/** pgaf reads the traffic of a router at least twice a minute. */
const currentMs = 45_000;

/** Reports routers that have almost as many clients as they admit, the clients that they keep refusing, and the errors of their pools. */
export function routerClientFindings(
  evidence: Evidence,
  [situation]: readonly GroupSituation[],
): readonly RuleFinding[] {
  return evidence.snapshot.hosts.flatMap(host => {
    const {router, routerTraffic: sample} = host;
    const traffic = sample !== undefined && evidence.now - sample.at < currentMs ? current(sample) : undefined;
    if (router === undefined || traffic === undefined) return [];
    return [
      ...crowdFindings(host, 'router', [router.port, router.readPort], traffic),
      ...crowdFindings(host, 'pool', router.pool === undefined ? [] : [router.pool.port], traffic),
      ...(situation === undefined ? [] : errorFindings(evidence, situation, host, traffic)),
      ...(situation === undefined ? [] : refusalFindings(evidence, situation, host, traffic)),
    ];
  });
}

function crowdFindings(
  {name}: HostSnapshot,
  server: 'router' | 'pool',
  ports: readonly number[],
  traffic: RouterTraffic,
): readonly RuleFinding[] {
  const clients = traffic.clients.filter(({port}) => ports.includes(port));
  const used = clients.reduce((sum, {count}) => sum + count, 0);
  const [largest] = clients;
  if (largest === undefined || !isNearLimit(used, mostRouterClients)) return [];
  const isFull = used >= mostRouterClients;
  return [
    {
      code: 'near-limit',
      kind: 'router-limit',
      node: null,
      hosts: [name],
      ...(isFull ? obstructs('sessions', 'partial') : {severity: 'warning'}),
      title: isFull
        ? `the ${server} on ${name} has all of its ${mostRouterClients} clients: it admits no new one`
        : `the ${server} on ${name} has ${used} of its ${mostRouterClients} clients: it admits no new one at the limit`,
      evidence: [`${largest.count} connections to port ${largest.port} come from ${largest.address}`],
      remedy: `Restart the program on ${largest.address} that keeps them open. To find it, type there: \`sudo ss -tnp dport = :${largest.port}\``,
    },
  ];
}

/** A program that needs the database tries this often in a minute, and again within this many seconds. */
const retrying = {count: 4, seconds: 15};
const dockerNetworks = '172.16.0.0/12';
const privateNetworks = ['10.0.0.0/8', dockerNetworks, '192.168.0.0/16', '100.64.0.0/10', '127.0.0.0/8', 'fc00::/7'];

/** Anybody may try a public port. So an address from the Internet counts only if the usual commits have stopped. */
function refusalFindings(
  evidence: Evidence,
  {group}: GroupSituation,
  {name}: HostSnapshot,
  {refused = []}: RouterTraffic,
): readonly RuleFinding[] {
  if (group.primary?.proof.writable !== true) return [];
  const clients = refused
    .filter(({count, agoSeconds}) => count >= retrying.count && agoSeconds <= retrying.seconds)
    .map(({address, count}) => ({
      address,
      count,
      ...(privateNetworks.some(network => isInNetwork(network, address))
        ? obstructs('sessions', 'failing')
        : obstructs('sessions', 'foreign', {countsIf: 'missed'})),
    }));
  const client = firstHarmful(clients, experienceOf(evidence, group));
  if (client === undefined) return [];
  const {address, count, ...obstruction} = client;
  // A container gets another address of its network at each start.
  const network = isInNetwork(dockerNetworks, address) ? address.replace(/\d+\.\d+$/, '0.0/16') : address;
  return [
    {
      code: 'logins-refused',
      kind: 'refused-address',
      cause: address,
      node: group.primary.name,
      hosts: [name],
      ...obstruction,
      title: `the router on ${name} refuses every login from ${address}`,
      evidence: [
        `the router on ${name} logged this at least ${count} times in a minute: ${address} is not an address of the application`,
      ],
      remedy: advice`If that is the application, add ${network} to \`bootstrap.database.from\` in the configuration, then: ${pgafCommand('apply', '--rolling')}. Otherwise stop the program on ${address}`,
    },
  ];
}

/** Scanners and typing mistakes cause these. */
const ofStrangers = /^(?:no such database|bad packet|invalid startup packet|unsupported protocol|no username)/;

function errorFindings(
  evidence: Evidence,
  {group}: GroupSituation,
  host: HostSnapshot,
  {errors, backlog = []}: RouterTraffic,
): readonly RuleFinding[] {
  // A pool that accepts no connection says why only every few seconds.
  const isStuck = backlog.some(({port, count}) => port === host.router?.pool?.port && count > 1);
  const [error] = errors
    .filter(
      each =>
        (isStillOccurring(each) || (isStuck && each.role === undefined && each.agoSeconds <= 15)) &&
        !ofStrangers.test(each.text),
    )
    .toSorted((one, other) => other.lastMinute - one.lastMinute);
  // Without a primary, the pool only passes on that it has none.
  if (error === undefined || group.primary?.proof.writable !== true) return [];
  const {application = {}} = nodeClientsOf(evidence, group.primary);
  // The pool refuses an unknown user, or a client without TLS, before it knows whose client that is.
  const isForeign = isOfLogin(error) && (error.role === undefined || !overlaps(error, application));
  const title = `clients of the pool on ${host.name} fail: ${error.text}`;
  const partialTitle = `some ${title}`;
  const seconds = error.beganAgoSeconds ?? error.firstAgoSeconds;
  const met = isForeign
    ? obstructs('sessions', 'foreign', {partialTitle, seconds, perMinute: perMinute(error), assumed: 'some'})
    : obstructs('sessions', isStillOccurring(error) ? 'failing' : 'partial', {partialTitle});
  const log = inspectionCommand(host.name, `docker logs --tail 20 ${host.router?.container}`);
  return [
    {
      code: 'pool-errors',
      node: group.primary.name,
      hosts: [host.name],
      ...met,
      ...(isForeign && error.role === undefined && {isGuess: true}),
      title,
      evidence: errorEvidence(`the pool on ${host.name}`, error),
      remedy:
        error.text === 'SSL required'
          ? `The client on ${error.address ?? 'that address'} connects without TLS. ${requireTls}`
          : isOfLogin(error)
            ? advice`If this is the application, give it the name and the password of its role. The pool admits no superuser. The log names the client, ${log}`
            : advice`${error.text.startsWith('unsupported startup parameter') ? removeParameter : ''}Port ${host.router?.port ?? ''} works without the pool. The log names the clients, ${log}`,
    },
  ];
}

const removeParameter =
  "Remove this parameter from the application's connection settings, and set it with ALTER ROLE … SET. ";

function isOfLogin({text}: LoggedError): boolean {
  return /authentication failed|no such user|login rejected|SSL required/.test(text);
}
