import type {ChangeRequest} from '../../bootstrap/files/change-request.ts';
import type {PreparationContext, PreparedCommand} from '../../console/actions/prepared-command.ts';
import {bad, good} from '../../outcome/outcome.ts';
import {requestOfVerb} from '../bootstrap/verb-request.ts';
import {flagsOf, readCommandLine} from '../command-line/arguments.ts';
import {mistakenBackupWord} from '../command-line/backup-words.ts';
import {changeVerbs, isChangeVerb, verbOptions} from '../command-line/change-verbs.ts';
import {commands} from '../command-line/command-table.ts';
import {commonOptions, type OptionValues} from '../command-line/options.ts';
import {upgradeCommand} from '../command-line/upgrade-command.ts';
import type * as editTasks from './edit-tasks.ts';
import type {ChangeProgram} from './prepare-change.ts';
import type * as safetyTasks from './safety-tasks.ts';

/** The commands of the console that look at the hosts before they ask: the bootstrap, its changes, and the backup. Their code is loaded on first use. */
export function preparedCommands(program: ChangeProgram): readonly PreparedCommand[] {
  const change = async (request: ChangeRequest, preparing: PreparationContext) =>
    (await import('./prepare-change.ts')).prepareChange(request, preparing, program);
  const verbs = Object.keys(changeVerbs)
    .filter(isChangeVerb)
    .map((verb): PreparedCommand => {
      const entry = changeVerbs[verb];
      const prepare: PreparedCommand['prepare'] = async (words, preparing) => {
        const read = readWords([verb, ...words], {usage: entry.usage, options: everyOption}, entry.options);
        const request = read.ok ? requestOfVerb(verb, read.value.operands, read.value.flags, ':') : read;
        if (!request.ok) return request;
        const found =
          request.value.verb === 'replace-node'
            ? await (await import('./new-vm-address.ts')).findNewVm(request.value.node, preparing, program)
            : request;
        return found.ok ? change(request.value, preparing) : found;
      };
      return {usage: entry.usage, help: entry.help, prepare};
    });
  const task = (usage: string, help: string, activity: string, name: keyof typeof safetyTasks): PreparedCommand => ({
    usage,
    help,
    activity,
    async prepare(words, preparing) {
      const cluster = (await program.readAgain?.()) ?? good(preparing.cluster);
      return cluster.ok
        ? (await import('./safety-tasks.ts'))[name](words, {...preparing, cluster: cluster.value})
        : cluster;
    },
  });
  const edit = (usage: string, help: string, name: keyof typeof editTasks): PreparedCommand => ({
    usage,
    help,
    async prepare(words, preparing) {
      if (words.length !== usage.split(' ').length - 2) return bad('configuration', `usage: :${usage}`);
      const cluster = await (await import('./prepare-change.ts')).presentConfiguration(preparing, program);
      return cluster.ok
        ? (await import('./edit-tasks.ts'))[name](words, {...preparing, cluster: cluster.value}, program)
        : cluster;
    },
  });
  return [
    ...verbs,
    edit('databases add NEW ADDRESS', 'create a database, and a login that owns it', 'addDatabase'),
    edit('databases login DATABASE LOGIN FROM', 'create a login that reads and writes a database', 'addLogin'),
    edit('databases reader DATABASE READER', 'create a login that reads the tables of a database', 'addReader'),
    edit('databases address DATABASE ADDRESS', "admit a database's logins from a further address", 'addAddress'),
    edit('databases extension DATABASE EXTENSION', 'install an extension, and create it', 'addExtension'),
    edit('databases copy DATABASE COPY', 'copy a database within the cluster, for another login', 'copyToStaging'),
    task('databases export DATABASE EXPORT', 'run pg_dump into a file here', 'Looking at the file', 'exportTask'),
    edit('parameters set PARAMETER VALUE WHEN', 'set a parameter; a restart is `now` or `later`', 'setParameter'),
    edit('parameters reset PARAMETER WHEN', 'reset a parameter; a restart is `now` or `later`', 'unsetParameter'),
    {
      usage: upgradeCommand.usage,
      help: 'move the cluster to a newer major version of PostgreSQL',
      async prepare(words, preparing) {
        const read = readWords(['upgrade', ...words], upgradeCommand, upgradeCommand.options);
        const order = read.ok
          ? (await import('../upgrade/upgrade-request.ts')).upgradeRequestOf(read.value.flags)
          : read;
        if (!order.ok) return order;
        const cluster = await (await import('./prepare-change.ts')).presentConfiguration(preparing, program);
        if (!cluster.ok) return cluster;
        const {prepareUpgrade} = await import('../upgrade/upgrade.ts');
        return prepareUpgrade(order.value, {...preparing, cluster: cluster.value}, program.file);
      },
    },
    {
      usage: commands.backup.usage,
      help: commands.backup.help,
      async prepare(words, {cluster, ask}) {
        const problem = mistakenBackupWord(words[0]);
        if (problem !== undefined) return {ok: false, problem};
        const read = readWords(['backup', ...words], commands.backup, commands.backup.options);
        if (!read.ok) return read;
        const {backupInConsole} = await import('../../backup/tasks/backup-action.ts');
        return backupInConsole(cluster, {directory: read.value.operands[0], rate: read.value.flags.rate}, ask);
      },
    },
    {
      usage: commands.import.usage,
      help: commands.import.help,
      activity: 'Rehearsing the import',
      async prepare(words, preparing) {
        const read = readWords(['import', ...words], commands.import, commands.import.options);
        if (!read.ok) return read;
        const {findSource, proposeImport} = await import('../import/propose-import.ts');
        const cluster = await (await import('./prepare-change.ts')).presentConfiguration(preparing, program);
        if (!cluster.ok) return cluster;
        const source = await findSource(read.value.operands[0]);
        return source.ok
          ? proposeImport(source.value, read.value.flags, {...preparing, cluster: cluster.value}, program)
          : source;
      },
    },
    task('backup try [BACKUP]', commands['backup try'].help, 'Looking for the backup', 'testRestoreTask'),
    task('backup fetch', commands['backup fetch'].help, 'Reading the configuration', 'fetchTask'),
    task('archive backup', commands['archive backup'].help, 'Looking at the archive', 'archiveBackupTask'),
    task('archive try', commands['archive try'].help, 'Looking at the archive', 'archiveTestTask'),
    task('serve --test', 'send a test alert to each receiver', 'Reading the configuration', 'testAlertTask'),
    {
      usage: 'edit',
      help: 'open the configuration in $EDITOR, and then show what `apply` would change',
      async prepare(_words, preparing) {
        const edited = await (await import('./edit-configuration.ts')).editInEditor(program, process.env);
        return edited.ok ? change({verb: 'apply'}, preparing) : edited;
      },
    },
  ];
}

const {apply, restore, recover, 'change-application-password': password} = changeVerbs;
const everyOption = {...apply.options, ...restore.options, ...recover.options, ...password.options};

/** Parses the words of a prompt like a command line. Of the `allowed` options, those that only a script needs are refused. */
export function readWords<Own extends OptionValues>(
  words: readonly string[],
  entry: {usage: string; options: Own},
  allowed: OptionValues,
) {
  const line = readCommandLine(words);
  const usage = bad('configuration', `usage: :${entry.usage}`);
  if (!line.ok || line.value.given.some(({key}) => !(key in allowed) || key in verbOptions || key in commonOptions))
    return usage;
  const flags = flagsOf(line.value, entry);
  return flags.ok ? good({flags: flags.value, operands: line.value.words.slice(1)}) : usage;
}
