import {connectionDetailsOf} from '../../connect/connection-details.ts';
import {connectionLines} from '../../connect/connection-text.ts';
import {findConnection} from '../../connect/find-connection.ts';
import {good} from '../../outcome/outcome.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {ConsoleEnvironment} from '../running-console.ts';
import type {PromptAnswer} from './prompt.ts';

type ConnectContext = Pick<ConsoleContext, 'cluster' | 'situation' | 'host' | 'now'> & {
  environment: Pick<ConsoleEnvironment, 'newestBackup'>;
};

const oneSetting = 'Your application needs one setting. To get it, press c on the first screen';

/** Builds a page with the text that `pgaf connect --all` prints. */
export async function connectPage({cluster, situation, host, now, environment}: ConnectContext): Promise<PromptAnswer> {
  const [facts, newest] = await Promise.all([
    findConnection(cluster, situation().snapshot, host),
    environment.newestBackup?.(host),
  ]);
  const lines = connectionLines(cluster, connectionDetailsOf(cluster, facts), now(), newest);
  return good({page: {title: 'How to connect', lines: [oneSetting, '', ...lines]}});
}
