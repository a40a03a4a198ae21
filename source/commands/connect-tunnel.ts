import {once} from 'node:events';
import {assess} from '../cluster/assess.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {routedSnippet, withPasswordApart} from '../connect/application-snippet.ts';
import {anyUser, type ConnectionDetails, routerUrl} from '../connect/connection-details.ts';
import type {Framework} from '../connect/frameworks.ts';
import {loopbackNotes} from '../connect/open-rule-notes.ts';
import {openTunnel, type TunnelEnd, tunnelPort} from '../connect/tunnel.ts';
import {streamIntoContainer} from '../monitor/connection/container-stream.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import {memoize} from '../scheduling/memoize.ts';
import {safeLine} from '../text/safe-line.ts';
import type {Collector} from '../watch/collector.ts';
import type {CommandIo} from './io/command-io.ts';
import {reportProblem} from './io/report-problem.ts';

const openMs = 15_000;

type TunnelTarget = {configuration: ClusterConfiguration; collector: Collector; handover: ConnectionDetails};

/** `pgaf connect --tunnel`: runs until ctrl-C. Only the URL, or the setting of a framework, goes to standard output. */
export async function runTunnel(
  target: TunnelTarget,
  framework: Framework | undefined,
  io: CommandIo,
): Promise<number> {
  const opened = await startTunnel(target, framework, io, 'Ctrl-C closes it.');
  if (!opened.ok) return reportProblem(opened.problem, 1, io);
  if (!io.signal.aborted) await once(io.signal, 'abort');
  return 0;
}

/** Opens the tunnel, and says how to use it. It closes when the signal of `io` aborts. */
export async function startTunnel(
  {configuration, collector, handover}: TunnelTarget,
  framework: Framework | undefined,
  io: CommandIo,
  howToClose: string,
): Promise<Outcome<undefined>> {
  const say = (...lines: readonly string[]) => io.stderr(`${lines.map(safeLine).join('\n')}\n`);
  const primaryIn = memoize((snapshot: Snapshot) => primaryOf(configuration, collector, snapshot));
  const primary = () => primaryIn(collector.snapshot());
  const tunnel = await openTunnel(tunnelPort(configuration.name), {primary, subscribe: collector.subscribe, say});
  if (!tunnel.ok) return tunnel;
  const {port, close} = tunnel.value;
  // SSH has proved which host it is. No certificate names this address, and loopback may need no password, which rules out channel binding.
  const sslMode = handover.sslMode.startsWith('verify') ? 'require' : handover.sslMode;
  const whole = {...handover, sslMode, bindsChannel: false};
  // The tunnel does not end, so no script can wait for its output.
  const {details: login, lines: passwordLines} = framework
    ? withPasswordApart(framework, whole)
    : {details: whole, lines: []};
  const {database, user = anyUser, password} = login;
  say(
    `Host 127.0.0.1, port ${port}, database ${database}, user ${user}${password ? '. The URL has the password:' : ''}`,
    '',
    ...passwordLines,
  );
  const lines = framework
    ? routedSnippet(framework, login, {port}).lines
    : [routerUrl(login, '127.0.0.1', port, password)];
  io.stdout(`${lines.map(safeLine).join('\n')}\n`);
  say(
    '',
    ...loopbackNotes(collector.snapshot().hosts),
    `The tunnel leads to the primary of ${configuration.name}, now ${primary()?.name ?? 'none'}. ${howToClose}`,
  );
  if (io.signal.aborted) close();
  else io.signal.addEventListener('abort', close, {once: true});
  return good(undefined);
}

/** The way leads into the container, so it is the same with every network of Docker, and where sshd forbids forwarding. */
function primaryOf({hosts}: ClusterConfiguration, collector: Collector, snapshot: Snapshot): TunnelEnd | undefined {
  const {verdict, nodes} = assess(snapshot, Date.now());
  const node = nodes.find(({name, writable}) => name === verdict.primary && writable !== false);
  const configured = hosts.find(({name}) => name === node?.host);
  const host = configured && collector.host(configured.name);
  if (!node?.identified || node.container === null || configured?.node === undefined || !host) return undefined;
  const server = {...configured.node, host, docker: configured.docker, container: node.container, isTunnel: true};
  return {name: node.name, open: () => streamIntoContainer(server, openMs)};
}
