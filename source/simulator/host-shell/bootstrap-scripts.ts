import {posix} from 'node:path';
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
import {makeFolders} from '../model/machines/files.ts';
import type {SimulatedProcess} from '../model/machines/program.ts';
import {readAll, takeLines} from '../shell/input.ts';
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
  const [, option, script, , folder = '', file = '', mask] = process.argv;
  if (script === folderScript) {
    const path = process.argv[6] || systemFolder;
    const names = world
      .files(host)
      .names(path)
      .map(name => `name ${name}\n`);
    await outputOf(process).out(
      `writable yes\n${names.join('')}user root\nhome /root\ndistribution debian\nfolder ${path}\n`,
    );
    return 0;
  }
  // A simulated cluster is never upgraded or rebooted, and its disks have no cache.
  if (script === upgradeNoteScript || script === bootScript || script === syncScript) return 0;
  if (script === holdWorkNoteScript) return holdWorkNote(process, {world, host});
  if (script === readWorkNoteScript) {
    const notes = process.argv.slice(5).flatMap(each => world.files(host).entry(`${each}/${folder}`)?.content ?? []);
    await outputOf(process).out(notes.join(''));
    return 0;
  }
  if (script === routeScript || script === tryPortsScript) return 0;
  if (option === '-c' && script === readScript) {
    const found = world.files(host).entry(folder);
    await outputOf(process).out(found?.content ?? '');
    return found === undefined ? 1 : 0;
  }
  if (option === '-c' && script?.startsWith(removeBegin) === true) {
    const files = world.files(host);
    for (const path of process.argv.slice(5)) files.remove(path, false);
    if (files.names(folder).length === 0) files.remove(folder, true);
    return 0;
  }
  if (option !== '-c' || (script !== writeScript && script !== passwordsScript)) return undefined;
  const content = await readAll(process.stdin);
  const files = world.files(host);
  const owner = process.environment.USER || 'root';
  makeFolders(files, folder, {owner, mode: 0o755});
  const mode = script === passwordsScript || mask === '077' ? 0o600 : 0o644;
  return files.write(file, content, {owner, mode}) === undefined ? 0 : 1;
}

/** The simulated file has the line that `readWorkNoteScript` prints. */
async function holdWorkNote(
  process: SimulatedProcess,
  {world, host}: Pick<ProgramHost, 'world' | 'host'>,
): Promise<number> {
  const [file = '', files, output] = [process.argv[4], world.files(host), outputOf(process)];
  const owner = process.environment.USER || 'root';
  let note = '';
  makeFolders(files, posix.dirname(file), {owner, mode: 0o755});
  await takeLines(process, output, async line => {
    if (line === '') return;
    note = line;
    files.write(file, `0 ${note}\n`, {owner, mode: 0o644});
    await output.out('noted\n');
  });
  if (files.entry(file)?.content === `0 ${note}\n`) files.write(file, `left ${note}\n`, {owner, mode: 0o644});
  return 0;
}
