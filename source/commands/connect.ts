import {newestAnywhere} from '../backup/tasks/every-backup.ts';
import type {KnownBackup} from '../cluster/readings/backups/backup-readings.ts';
import {latest} from '../cluster/sample.ts';
import type {ApplicationDatabase, ClusterConfiguration} from '../config/configuration.ts';
import {applicationRouter, routerFolder} from '../connect/application-router.ts';
import {type ConnectionDetails, connectionDetailsOf} from '../connect/connection-details.ts';
import {connectionDocument} from '../connect/connection-document.ts';
import {connectionLines} from '../connect/connection-text.ts';
import {findConnection} from '../connect/find-connection.ts';
import {frameworkNamed, frameworks} from '../connect/frameworks.ts';
import {namedLogin} from '../connect/named-login.ts';
import {openRuleNotes} from '../connect/open-rule-notes.ts';
import type {Problem} from '../outcome/outcome.ts';
import {jsonText} from '../text/json.ts';
import {safeLine} from '../text/safe-line.ts';
import {collect} from '../watch/collect.ts';
import type {Collector} from '../watch/collector.ts';
import {answerMs} from '../watch/settled.ts';
import {configurationStatus, unreachableStatus, usageStatus} from './command-line/exit-status.ts';
import {wrongUsage} from './command-line/options.ts';
import {askForFramework, printSetting} from './connect-application.ts';
import {writeRouter} from './connect-router.ts';
import {runTunnel} from './connect-tunnel.ts';
import type {CommandIo} from './io/command-io.ts';
import {reportProblem} from './io/report-problem.ts';

/** `pgaf connect`: prints what an application needs to connect to the cluster. The exit status is 69 when no host answers. */
export async function connectCommand(
  configuration: ClusterConfiguration,
  {
    json,
    showPassword,
    readOnly,
    database,
    login,
    router = false,
    pool = false,
    all = false,
    tunnel = false,
    reader = false,
    framework: typed,
  }: {
    all?: boolean;
    tunnel?: boolean;
    reader?: boolean;
    framework?: string | undefined;
    router?: boolean;
    pool?: boolean;
    json: boolean;
    showPassword: boolean;
    readOnly: boolean;
    database?: string | undefined;
    login?: string | undefined;
  },
  io: CommandIo,
): Promise<number> {
  if (tunnel && (all || json || router || pool))
    return reportProblem(
      wrongUsage('--tunnel takes only a framework, --database, --login and --reader').problem,
      usageStatus,
      io,
    );
  const named = namedLogin(configuration.bootstrap, {database, login, reader});
  if (!named.ok) return reportProblem(named.problem, configurationStatus, io);
  const wantsMore = all || json || router || pool || showPassword || tunnel;
  let framework = typed === undefined ? undefined : frameworkNamed(typed);
  if (typed !== undefined && framework === undefined) return reportProblem(unknownFramework(typed), usageStatus, io);
  if (framework !== undefined && (all || json)) {
    const message = 'a framework takes only --database, --login, --reader, --router, --pool and --tunnel';
    return reportProblem(wrongUsage(message, `type pgaf connect ${framework.name}`).problem, usageStatus, io);
  }
  // A script gets everything, because nobody could answer.
  if (framework === undefined && !wantsMore && process.stdin.isTTY && process.stdout.isTTY) {
    framework = await askForFramework();
    if (framework === undefined) return 130;
  }
  const collector = collect(configuration, {now: Date.now, random: Math.random, ask: io.ask, readOnly});
  try {
    await collector.settled(answerMs);
    const handover = await currentHandover(configuration, collector, database, named.value);
    if (handover.problem !== undefined && (tunnel || framework !== undefined || router || pool))
      return reportProblem(handover.problem, unreachableStatus, io);
    if (tunnel) return await runTunnel({configuration, collector, handover}, framework, io);
    if (framework !== undefined) {
      const found = {configuration, handover, snapshot: collector.snapshot()};
      const printed = await printSetting({framework, wantsRouter: router, wantsPool: pool}, found, io);
      return printed.ok ? 0 : reportProblem(printed.problem, 1, io);
    }
    if (router || pool) {
      const files = applicationRouter(configuration, handover, latest(collector.snapshot().monitor)?.value, pool);
      const written = files.ok ? writeRouter(routerFolder(configuration.name), files.value, handover) : files;
      if (!written.ok) return reportProblem(written.problem, 1, io);
      const notes = [...handover.notes, ...openRuleNotes(collector.snapshot().hosts)];
      (json ? io.stderr : io.stdout)(
        `${[...written.value.steps, '', ...written.value.addresses, ...notes].map(safeLine).join('\n')}\n`,
      );
      if (!json) return 0;
    }
    const newest = await newestAnywhere(configuration, collector.host);
    if (json) io.stdout(`${jsonText(connectionDocument(configuration, handover, showPassword, newest), 2)}\n`);
    else io.stdout(`${shownLines(configuration, handover, newest, showPassword).join('\n')}\n`);
    return handover.problem === undefined ? 0 : unreachableStatus;
  } finally {
    await collector.close();
  }
}

export function unknownFramework(typed: string): Problem {
  const fix = `type one of ${frameworks.map(({name}) => name).join(', ')}`;
  return {kind: 'configuration', message: `pgaf has no setting for ${typed}`, remedy: fix};
}

export async function currentHandover(
  configuration: ClusterConfiguration,
  collector: Collector,
  named: string | undefined,
  login: ApplicationDatabase | undefined,
): Promise<ConnectionDetails> {
  const database = login?.name ?? named;
  const facts = await findConnection(configuration, collector.snapshot(), collector.host, database, login);
  return connectionDetailsOf(configuration, facts, database, login);
}

/** The connection details as text. Most come from the hosts and the monitor, so the lines are cleaned of terminal control characters. */
export function shownLines(
  configuration: ClusterConfiguration,
  handover: ConnectionDetails,
  newest: KnownBackup | undefined,
  showPassword: boolean,
): readonly string[] {
  return connectionLines(configuration, handover, Date.now(), newest, showPassword).map(safeLine);
}
