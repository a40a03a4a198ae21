import {resolve} from 'node:path';
import {certificateFileName} from '../bootstrap/files/router/pool-files.ts';
import {latest} from '../cluster/sample.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {applicationRouter, dockerHost, routerFolder} from '../connect/application-router.ts';
import {
  committedSnippet,
  directSnippet,
  routedSnippet,
  tunedLines,
  withPasswordApart,
} from '../connect/application-snippet.ts';
import {type ConnectionDetails, poolAdvice} from '../connect/connection-details.ts';
import {type Framework, frameworkNamed, frameworks} from '../connect/frameworks.ts';
import {openRuleNotes} from '../connect/open-rule-notes.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import {openControllingTerminal} from '../terminal/line-dialog.ts';
import {safeLine} from '../text/safe-line.ts';
import {addressesOf} from '../watch/watch-addresses.ts';
import {trySetting} from './connect-login.ts';
import {hasPool, writeRouter} from './connect-router.ts';
import type {CommandIo} from './io/command-io.ts';

/** Asks what the application is written with. Undefined after ctrl-C, or without a terminal. */
export async function askForFramework(): Promise<Framework | undefined> {
  const dialog = openControllingTerminal();
  const names = frameworks.map(({name}) => name);
  const half = Math.ceil(names.length / 2);
  try {
    dialog?.say(`pgaf knows ${names.slice(0, half).join(', ')},\n${names.slice(half).join(', ')}.\n`);
    for (;;) {
      const answer = await dialog?.question('Framework or language of the application [psql]: ');
      if (answer === undefined) return undefined;
      const framework = frameworkNamed(answer.trim() || 'psql');
      if (framework !== undefined) return framework;
      dialog?.say('  type one of these words: other gives a plain URL\n');
    }
  } finally {
    dialog?.close();
  }
}

/**
 * Prints the setting of an application. Only the setting goes to standard output, and nothing wraps or indents it, so it can be copied. A person gets
 * a router, which is the quick way for every driver. A script cannot start one, so it gets a URL that works as it is, if its driver has one.
 */
export async function printSetting(
  {framework, wantsRouter, wantsPool = false}: {framework: Framework; wantsRouter: boolean; wantsPool?: boolean},
  {
    configuration,
    handover,
    snapshot,
  }: {configuration: ClusterConfiguration; handover: ConnectionDetails; snapshot: Snapshot},
  io: CommandIo,
): Promise<Outcome<undefined>> {
  const say = (...lines: readonly string[]) => io.stderr(`${lines.map(safeLine).join('\n')}\n`);
  const isRead = io.columns !== undefined;
  const {details, lines: passwordLines} = isRead
    ? withPasswordApart(framework, handover)
    : {details: handover, lines: []};
  let setting = wantsRouter || wantsPool || isRead ? undefined : directSnippet(framework, handover);
  if (setting === undefined) {
    const folder = routerFolder(configuration.name);
    const own = applicationRouter(
      configuration,
      handover,
      latest(snapshot.monitor)?.value,
      wantsPool || hasPool(folder),
    );
    if (!own.ok) return own;
    const written = writeRouter(folder, own.value, handover);
    if (!written.ok) return written;
    say(...written.value.steps, ...openRuleNotes(snapshot.hosts), '');
    const {port, pool} = own.value.router;
    const certificateFile = own.value.files.has(certificateFileName) ? resolve(folder, certificateFileName) : undefined;
    const local = wantsPool && pool !== undefined ? {port: pool.port, isPool: true} : {port, certificateFile};
    if (wantsPool) say('The setting below is for the pool:', ...poolAdvice(port).map(line => `- ${line}`), '');
    // A script has only standard output, so its setting has the password.
    setting =
      (isRead ? committedSnippet(framework, details, local) : undefined) ?? routedSnippet(framework, details, local);
  }
  if (setting.lead !== undefined) say(...setting.lead, '');
  say(
    ...passwordLines,
    `${framework.instruction}${handover.password === undefined ? ', with its password for PASSWORD' : ''}:`,
    '',
  );
  io.stdout(`${setting.lines.map(safeLine).join('\n')}\n`);
  say(
    '',
    ...(isRead ? [...(await trySetting(handover, addressesOf(configuration), snapshot, io.signal)), ''] : []),
    ...(setting.after ??
      (framework.committed
        ? ['This has the password. In a terminal, pgaf prints a setting that you can commit.']
        : [])),
    ...(setting.inContainer === undefined
      ? []
      : isRead
        ? [`In a Docker container, write ${dockerHost.address} in place of 127.0.0.1.`]
        : ['In a Docker container, use this line instead:', setting.inContainer, '']),
    ...(isRead && !wantsRouter && !wantsPool ? tunedLines(framework, details) : []),
    'After a connection error, reconnect. A commit that ended in such an error may',
    'have happened: check before you repeat it (docs/application.md).',
    ...setting.notes,
    ...handover.notes,
    'Reads from standbys, the routers and the data: pgaf connect --all',
  );
  return good(undefined);
}
