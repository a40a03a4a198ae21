import {usualPool, usualRouterPorts} from '../../config/router-settings.ts';
import {directSnippet, routedSnippet} from '../../connect/application-snippet.ts';
import {frameworkNamed} from '../../connect/frameworks.ts';
import type {PageContext} from '../../console/prompt/page-command.ts';
import type {PromptAnswer} from '../../console/prompt/prompt.ts';
import {good} from '../../outcome/outcome.ts';
import {currentHandover, readerProblem, unknownFramework} from '../connect.ts';
import {printSetting} from '../connect-application.ts';
import {startTunnel} from '../connect-tunnel.ts';
import {captureOutput} from './printed-page.ts';

type ConnectRequest = {
  framework: string | undefined;
  database?: string | undefined;
  reader: boolean;
  pool?: boolean;
  tunnel: boolean;
  isSimulated: boolean;
};

/** `:connect` with a framework or `--tunnel`. `tunnel` holds the one that is open, which the same command closes. */
export async function connectionPage(
  request: ConnectRequest,
  {cluster: configuration, collector, ask, signal, copy}: PageContext,
  tunnel: {closing?: AbortController | undefined},
): Promise<PromptAnswer> {
  if (request.tunnel && tunnel.closing !== undefined) {
    tunnel.closing.abort();
    tunnel.closing = undefined;
    return good({text: 'the tunnel is closed'});
  }
  const {framework: typed = 'psql', database, reader} = request;
  const framework = frameworkNamed(typed);
  if (framework === undefined) return {ok: false, problem: unknownFramework(typed)};
  const problem = reader ? readerProblem(configuration, database) : undefined;
  if (problem !== undefined) return {ok: false, problem};
  const handover = await currentHandover(configuration, collector, database, reader);
  if (handover.problem !== undefined) return {ok: false, problem: handover.problem};
  const closing = new AbortController();
  const output = captureOutput({ask, signal: AbortSignal.any([signal, closing.signal])});
  if (request.tunnel) {
    const chosen = request.framework === undefined ? undefined : framework;
    const howToClose = 'It stays open until you quit, or choose it again in the menu.';
    const opened = await startTunnel({configuration, collector, handover}, chosen, output.io, howToClose);
    if (!opened.ok) return opened;
    tunnel.closing = closing;
  } else if (request.isSimulated) {
    // A demo leaves no router in the user's directory.
    const {lines} = request.pool
      ? routedSnippet(framework, handover, {port: usualPool.port, isPool: true})
      : (directSnippet(framework, handover) ?? routedSnippet(framework, handover, usualRouterPorts));
    output.io.stderr(`${framework.instruction}:\n\n`);
    output.io.stdout(`${lines.join('\n')}\n`);
    output.io.stderr('\nFor a real cluster, pgaf also writes the router that this setting may name.\n');
  } else {
    const found = {configuration, handover, snapshot: collector.snapshot()};
    const printed = printSetting({framework, wantsRouter: false, wantsPool: request.pool === true}, found, output.io);
    if (!printed.ok) return printed;
  }
  copy(output.stdout().trimEnd());
  const title = request.tunnel ? 'Tunnel' : `Connect ${framework.name}`;
  return good({page: {title, lines: output.lines()}, text: 'the setting was sent to the clipboard of your terminal'});
}
