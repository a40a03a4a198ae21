import type {PageCommand} from '../../console/prompt/page-command.ts';
import type {PromptAnswer} from '../../console/prompt/prompt.ts';
import {bad, good} from '../../outcome/outcome.ts';
import {commands} from '../command-line/command-table.ts';
import type {ChangeProgram} from './prepare-change.ts';
import {readWords} from './prepared-commands.ts';
import {printedPage} from './printed-page.ts';

const auditEntries = 200;

/** The commands of the console that only read, and answer with a page. Their code is loaded on first use. */
export function pageCommands(program: ChangeProgram): readonly PageCommand[] {
  const page = (usage: string, help: string, run: PageCommand['run']): PageCommand => ({usage, help, run});
  const tunnel: {closing?: AbortController | undefined} = {};
  return [
    {
      usage: 'connect [FRAMEWORK] [--database NAME] [--login NAME] [--reader] [--pool] [--tunnel] [--all]',
      help: 'show what a client needs to connect; a setting is also copied to the clipboard',
      async run(words, context) {
        const {showPassword: _password, router: _router, json: _json, ...allowed} = commands.connect.options;
        const read = readWords(['connect', ...words], commands.connect, allowed);
        if (!read.ok) return read;
        if (words.length === 0 || read.value.flags.all) return context.addresses();
        const {connectionPage} = await import('./connection-page.ts');
        const request = {...read.value.flags, framework: read.value.operands[0]};
        return connectionPage(request, context, tunnel, program.printSetting);
      },
    },
    {
      usage: 'audit',
      help: commands.audit.help,
      async run(_words, context) {
        const entries = await program.audit?.(0, context.collector.host);
        if (entries?.ok === false) return entries;
        const {auditSummary} = await import('../audit/audit-text.ts');
        const lines = (entries?.value ?? []).slice(-auditEntries).map(auditSummary).reverse();
        return good({
          page: {title: 'Audit log, newest first', lines: lines.length === 0 ? ['No action is recorded.'] : lines},
        });
      },
    },
    {
      usage: 'config check',
      help: commands['config check'].help,
      async run(_words, context) {
        const cluster = (await program.readAgain?.()) ?? good(context.cluster);
        if (!cluster.ok) return cluster;
        const {checkCluster} = await import('../config/config-check.ts');
        const {connectionAdapters} = await import('../../init/connection-adapters.ts');
        return printedPage('Connections', context, io => checkCluster(cluster.value, io, connectionAdapters(io.ask)));
      },
    },
    page('backup list', commands['backup list'].help, async (_words, context) => {
      const {listCommand} = await import('../backup/backup.ts');
      return printedPage('Backups', context, io =>
        listCommand(context.cluster, {directory: undefined, json: false}, io),
      );
    }),
    page('archive list', commands['archive list'].help, async (_words, context) => {
      const {archiveList} = await import('../backup/archive.ts');
      return printedPage('Archive', context, io => archiveList(context.cluster, false, io));
    }),
    page('replay', commands.replay.help, async (_words, {cluster}): Promise<PromptAnswer> => {
      const file = program.file === undefined ? [] : ['--config', program.file];
      const pgaf = [process.execPath, ...process.argv.slice(1, 2)];
      const status = await program.runOnTerminal?.('env', [...pgaf, 'replay', ...file, '--cluster', cluster.name]);
      return status === 0
        ? good({})
        : bad('command-failed', 'the replay has failed', {remedy: '`pgaf replay` says why'});
    }),
  ];
}
