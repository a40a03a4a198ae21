import type {MonitorReading} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {Handover} from '../connect/handover.ts';
import {type Language, languageNamed, languages, settingFor} from '../connect/one-setting.ts';
import {ownRouter} from '../connect/own-router.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import {openControllingTerminal} from '../terminal/line-dialog.ts';
import {safeLine} from '../text/safe-line.ts';
import {routerFolder, writeRouter} from './connect-router.ts';
import type {CommandIo} from './io/command-io.ts';

/** Asks what the application is written in. Undefined after ctrl-C, or without a terminal. */
export async function askForLanguage(): Promise<Language | undefined> {
  const dialog = openControllingTerminal();
  try {
    for (;;) {
      const answer = await dialog?.question(`Language of the application (${languages.join(', ')}) [psql]: `);
      if (answer === undefined) return undefined;
      const language = answer.trim() === '' ? 'psql' : languageNamed(answer);
      if (language !== undefined) return language;
      dialog?.say('  type one of these words: other works with every driver\n');
    }
  } finally {
    dialog?.close();
  }
}

/** Prints the one setting of an application. Only that line goes to standard output, and nothing wraps or indents it, so it can be copied. */
export function printSetting(
  language: Language,
  found: {configuration: ClusterConfiguration; handover: Handover; monitor: MonitorReading | undefined},
  io: CommandIo,
): Outcome<undefined> {
  const {configuration, handover, monitor} = found;
  const {url, driver, needsRouter, notes} = settingFor(language, handover);
  const say = (...lines: readonly string[]) => io.stderr(`${lines.map(safeLine).join('\n')}\n`);
  if (needsRouter) {
    const folder = routerFolder(configuration.name);
    const files = ownRouter(configuration, handover, monitor, false);
    const written = files.ok ? writeRouter(folder, files.value, handover) : files;
    if (!written.ok) return written;
    say('This driver takes one host, so it needs a router on its machine.', ...written.value.steps, '');
  }
  say(`Give this to ${driver}${handover.password === undefined ? ', with its password for PASSWORD' : ''}:`, '');
  io.stdout(`${safeLine(url)}\n`);
  say(
    '',
    'It survives the loss of any VM. After an error, the application must try again.',
    ...notes,
    ...handover.notes,
    'Reads from standbys, the routers and the data: pgaf connect --all',
  );
  return good(undefined);
}
