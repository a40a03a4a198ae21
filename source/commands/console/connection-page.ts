import {frameworkNamed} from '../../connect/frameworks.ts';
import {type LoginOptions, namedLogin} from '../../connect/named-login.ts';
import type {PageContext} from '../../console/prompt/page-command.ts';
import type {PromptAnswer} from '../../console/prompt/prompt.ts';
import {good} from '../../outcome/outcome.ts';
import {currentHandover, unknownFramework} from '../connect.ts';
import {printSetting} from '../connect-application.ts';
import {startTunnel} from '../connect-tunnel.ts';
import type {ChangeProgram} from './prepare-change.ts';
import {captureOutput} from './printed-page.ts';

type ConnectRequest = LoginOptions & {
  framework: string | undefined;
  pool?: boolean;
  tunnel: boolean;
};

/** `:connect` with a framework or `--tunnel`. `tunnel` holds the one that is open, which the same command closes. */
export async function connectionPage(
  request: ConnectRequest,
  {cluster: configuration, collector, ask, signal, copy}: PageContext,
  tunnel: {closing?: AbortController | undefined},
  print: ChangeProgram['printSetting'] = printSetting,
): Promise<PromptAnswer> {
  if (request.tunnel && tunnel.closing !== undefined) {
    tunnel.closing.abort();
    tunnel.closing = undefined;
    return good({text: 'the tunnel is closed'});
  }
  const {framework: typed = 'psql', database} = request;
  const framework = frameworkNamed(typed);
  if (framework === undefined) return {ok: false, problem: unknownFramework(typed)};
  const named = namedLogin(configuration.bootstrap, request);
  if (!named.ok) return named;
  const handover = await currentHandover(configuration, collector, database, named.value);
  if (handover.problem !== undefined) return {ok: false, problem: handover.problem};
  const closing = new AbortController();
  const output = captureOutput({ask, signal: AbortSignal.any([signal, closing.signal])});
  if (request.tunnel) {
    const chosen = request.framework === undefined ? undefined : framework;
    const howToClose = 'It stays open until you quit, or choose it again in the menu.';
    const opened = await startTunnel({configuration, collector, handover}, chosen, output.io, howToClose);
    if (!opened.ok) return opened;
    tunnel.closing = closing;
  } else {
    const found = {configuration, handover, snapshot: collector.snapshot()};
    const printed = await print({framework, wantsRouter: false, wantsPool: request.pool === true}, found, output.io);
    if (!printed.ok) return printed;
  }
  const copied = output.stdout().trimEnd();
  copy(copied);
  const title = request.tunnel ? 'Tunnel' : `Connect ${framework.name}`;
  return good({
    page: {title, lines: output.lines(), copied},
    text: 'the setting was sent to the clipboard of your terminal',
  });
}
