import {text} from 'node:stream/consumers';
import {mountedPasswordsCommand} from '../../bootstrap/files/password-file.ts';
import {writeCommand} from '../../bootstrap/files/write-file.ts';
import {folderScript} from '../../bootstrap/survey/host/folder.ts';
import {readScript} from '../../bootstrap/survey/host/read-host-file.ts';
import {systemFolder} from '../../config/bootstrap-settings.ts';
import {defaultBootstrap} from '../../config/configuration.ts';
import {syncScript} from '../../docker/data/sync-disks.ts';
import {bootScript} from '../../docker/machine/boot.ts';
import {tryPortsScript} from '../../docker/machine/closed-ports.ts';
import {upgradeNoteScript} from '../../docker/machine/upgrade-note.ts';
import {holdWorkNoteScript, readWorkNoteScript} from '../../docker/machine/work-note.ts';
import {routeScript} from '../../postgres/inspect-object.ts';
import {namesIn, type SimulatedFiles} from '../model/machines/files.ts';
import type {SimulatedProcess} from '../model/machines/program.ts';
import {inputLines} from '../shell/input.ts';
import {outputOf} from '../shell/output.ts';
import type {ProgramHost} from './program-host.ts';

const writeScript = writeCommand('/', '', '022')[2];
const nobody = {monitorPassword: '', replicationPassword: ''};
const passwordsScript = mountedPasswordsCommand({settings: defaultBootstrap, image: ''}, '', nobody, [], '')[2];

/** The start of the script with which `pgaf teardown` removes files, and then their folder if it is empty. */
const removeBegin = 'folder=$1 && shift && rm -rf "$@"';

/** Simulates the scripts with which `pgaf bootstrap` reads and writes files on a host. Returns undefined for any other command. */
export async function runHostScript(
  process: SimulatedProcess,
  {world, host}: ProgramHost,
): Promise<number | undefined> {
  const [, option, script, , folder = '', file = ''] = process.argv;
  const files = world.files(host);
  if (script === folderScript) {
    const path = process.argv[6] || systemFolder;
    const names = namesIn(files, path).map(name => `name ${name}\n`);
    await outputOf(process).out(
      `writable yes\n${names.join('')}user root\nhome /root\ndistribution debian\nfolder ${path}\n`,
    );
    return 0;
  }
  // A simulated cluster is never upgraded or rebooted, and its disks have no cache.
  if (script === upgradeNoteScript || script === bootScript || script === syncScript) return 0;
  if (script === holdWorkNoteScript) return holdWorkNote(process, files);
  if (script === readWorkNoteScript) {
    const notes = process.argv.slice(5).flatMap(each => files.get(`${each}/${folder}`) ?? []);
    await outputOf(process).out(notes.join(''));
    return 0;
  }
  if (script === routeScript || script === tryPortsScript) return 0;
  if (option === '-c' && script === readScript) {
    const found = files.get(folder);
    await outputOf(process).out(found ?? '');
    return found === undefined ? 1 : 0;
  }
  if (option === '-c' && script?.startsWith(removeBegin) === true) {
    for (const path of process.argv.slice(5)) files.delete(path);
    return 0;
  }
  if (option !== '-c' || (script !== writeScript && script !== passwordsScript)) return undefined;
  files.set(file, await text(process.stdin));
  return 0;
}

/** The simulated file has the line that `readWorkNoteScript` prints. */
async function holdWorkNote(process: SimulatedProcess, files: SimulatedFiles): Promise<number> {
  const file = process.argv[4] ?? '';
  let note = '';
  for await (const line of inputLines(process)) {
    if (line === '') continue;
    note = line;
    files.set(file, `0 ${note}\n`);
    await outputOf(process).out('noted\n');
  }
  if (files.get(file) === `0 ${note}\n`) files.set(file, `left ${note}\n`);
  return 0;
}
