import {usualPool, usualRouterPorts} from '../../config/router-settings.ts';
import {directSnippet, routedSnippet} from '../../connect/application-snippet.ts';
import {good} from '../../outcome/outcome.ts';
import type {printSetting} from '../connect-application.ts';

/** Prints the setting of an application, and leaves no router in the user's directory. */
export const printDemoSetting: typeof printSetting = async ({framework, wantsPool}, {handover}, io) => {
  const {lines} = wantsPool
    ? routedSnippet(framework, handover, {port: usualPool.port, isPool: true})
    : (directSnippet(framework, handover) ?? routedSnippet(framework, handover, usualRouterPorts));
  io.stderr(`${framework.instruction}:\n\n`);
  io.stdout(`${lines.join('\n')}\n`);
  io.stderr('\nFor a real cluster, pgaf also writes the router that this setting may name.\n');
  return good(undefined);
};
