import type {Action, ActionKind, Check, Request, Situation} from '../actions/action.ts';
import {mayChange} from '../actions/checks/availability.ts';
import {check} from '../actions/checks/check.ts';
import {diskSpaceCheck} from '../actions/checks/disk-space.ts';
import {byExitStatus} from '../actions/run/by-exit-status.ts';
import {primaryStep} from '../backup/primary-step.ts';
import {orProblem, withPsql} from '../exec/psql-session.ts';
import {good} from '../outcome/outcome.ts';
import {duration} from '../text/duration.ts';
import {typedWord} from '../text/quoting.ts';
import {size} from '../text/size.ts';
import {counted, fewNames} from '../text/words.ts';
import type {Collector} from '../watch/collector.ts';
import {type CopyResult, copyDatabase, type ImportStage} from './copy-database.ts';
import type {OpenedWorkplace} from './open-workplace.ts';
import type {PreparedImport} from './prepare-import.ts';
import {dumpOwner, type RoleRights} from './rehearsal/roles.ts';
import {valueIn} from './rehearsal/settings.ts';

export const importKind: Omit<ActionKind, 'of'> = {
  id: 'import',
  usage: 'import SOURCE',
  title: 'Import',
  help: 'copy an existing database into the cluster',
  tier: 'reversible',
};

/** `from` is the source as it is shown, and `at` the time of the plan. */
type ImportSetting = {
  from: string;
  request: Request;
  at: number;
  workplace: OpenedWorkplace;
  collector: Pick<Collector, 'host'>;
  situation(): Situation;
};

/** The lab copies, indexes and compares at this rate, with all three nodes on two cores. */
const bytesPerSecond = 12 * 1024 ** 2;

const stageTitles: Readonly<Record<ImportStage, string>> = {
  tables: 'creating the tables',
  rows: 'copying the rows',
  indexes: 'building the indexes and constraints',
  comparison: 'comparing every table with the source',
  rename: 'giving the copy its name, and waiting for the standbys',
};

export function importAction(prepared: PreparedImport, setting: ImportSetting): Action {
  const {target, rehearsal} = prepared;
  const {from, workplace, collector, situation} = setting;
  const stamp = new Date(setting.at).toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '_');
  const keptAs = `${target.name.slice(0, 32)}_before_${stamp}`;
  const seconds = 5 + rehearsal.bytes / bytesPerSecond;
  const needed = rehearsal.bytes + Math.min(rehearsal.bytes, target.keptWalBytes);
  let result: CopyResult | undefined;
  const action: Action = {
    kind: {...importKind, of: () => action},
    request: setting.request,
    title: `Import into ${target.name}`,
    tier: target.contents.length === 0 ? 'reversible' : 'service',
    available: mayChange,
    preflight: now => [...checksOf(prepared, now, workplace.host, keptAs), diskSpaceCheck(now, 'the import', needed)],
    plan: now => ({
      meaning: [
        `copies ${from}: ${counted(rehearsal.tables.length, 'table')}, ${size(rehearsal.bytes)}`,
        `takes about ${duration(seconds)}, and up to ${size(needed)} of disk space on each node`,
        ...meaningOf(prepared, keptAs),
      ],
      steps: [
        primaryStep(now, {title: 'copy the database, and compare it', database: 'postgres'}, async (tools, start) => {
          tools.signal.addEventListener('abort', workplace.stop);
          let present: ImportStage = 'tables';
          let isRenaming = false;
          function begins(stage: ImportStage): void {
            [present, isRenaming] = [stage, stage === 'rename'];
            tools.note(stageTitles[stage]);
          }
          function grown(bytes: number): string | undefined {
            if (present === 'rows' || present === 'tables')
              tools.transferred({what: stageTitles[present], bytes, totalBytes: rehearsal.bytes});
            const disks = diskSpaceCheck(situation(), 'the import', 0);
            return disks.result === 'fail' ? 'a node has less than a twentieth of its disk free' : undefined;
          }
          const copied = await orProblem(() =>
            withPsql(start(collector.host), control =>
              copyDatabase(control, {...prepared, workplace, keptAs, begins, grown}),
            ),
          );
          if (!copied.ok) {
            return {
              ...copied,
              problem: {...copied.problem, ...(!isRenaming && {remedy: `${target.name} is unchanged`})},
            };
          }
          result = copied.value;
          return good(undefined);
        }),
      ],
      confirmation: target.name,
      usualSeconds: seconds,
      budgetSeconds: Number.POSITIVE_INFINITY,
      isStepwise: true,
    }),
    verify(_before, _now, steps) {
      const progress = byExitStatus(steps);
      if (progress.state !== 'done' || result === undefined) return progress;
      return {
        state: result.fault === undefined ? 'done' : 'unchanged',
        message: formatResult(result, prepared, keptAs),
      };
    },
    identity: () => '',
    release: workplace.close,
  };
  return action;
}

function meaningOf({target, rehearsal, source}: PreparedImport, keptAs: string): readonly string[] {
  const {application, roles, extensions, collation, timeZone, hasSettings} = rehearsal;
  const others = [...roles.names.values()].filter(name => name !== target.user && name !== target.reader);
  const place = `the user ${target.user} ${formatPlace(application)}`;
  const own = hasSettings ? " (the cluster's: the dump has none)" : " (the cluster's: only --create dumps them)";
  const isOwn = source.server === undefined && (!hasSettings || timeZone === undefined);
  return [
    others.length === 0 ? place : `${place}; ${fewNames(others)} cannot log in`,
    `collation ${collation}, time zone ${timeZone ?? valueIn(target.settings, 'TimeZone')}${isOwn ? own : ''}`,
    ...(extensions.length === 0 ? [] : [`extensions: ${fewNames(extensions)}`]),
    target.contents.length === 0
      ? `${target.name} stays as it is until the copy equals the source; then its sessions end`
      : `the present ${target.name} is renamed to ${keptAs} at the end, and its sessions end`,
  ];
}

function formatPlace({name, owns}: RoleRights): string {
  if (name === dumpOwner) return 'owns everything';
  return owns
    ? `owns what ${name} owned`
    : `gets the privileges of ${name === 'public' ? 'PUBLIC' : `the role ${name}`}`;
}

function checksOf(prepared: PreparedImport, {assessment}: Situation, host: string, keptAs: string): readonly Check[] {
  const {target, rehearsal, isWritten, source} = prepared;
  const primary = assessment.nodes.find(({writable}) => writable === true);
  const {losses} = rehearsal;
  const lacksExtension = losses.some(each => each.startsWith('CREATE EXTENSION'));
  const loss = (...words: Parameters<typeof check>): Check => ({...check(...words), isLoss: true});
  return [
    {
      ...check('writable', primary?.host === host, 'the primary accepts writes', assessment.verdict.summary, {
        fault: primary ? `the primary has moved to ${primary.name}` : `nobody can write: ${assessment.verdict.summary}`,
        remedy: 'repeat the import',
      }),
      absolute: true,
    },
    loss('empty', target.contents.length === 0, `${target.name} is empty`, '', {
      fault: `${target.name} is not empty: it has ${fewNames(target.contents)}`,
      remedy: `choose another with --database. With --force, it stays as ${keptAs}`,
    }),
    loss('kept', losses.length === 0, 'everything can be kept', 'the schema was rehearsed', {
      fault: `this cannot be kept: ${losses.join('; ')}`,
      ...(lacksExtension && {remedy: 'add its package to `bootstrap.extensions`, and run `pgaf apply --rolling`'}),
    }),
    ...(source.server === undefined
      ? []
      : [
          loss('source-stopped', !isWritten, 'no write to the source was seen', '', {
            fault: 'the source is being written to, and those writes would be lost',
            remedy: 'stop the application first, unless this is a trial',
          }),
        ]),
  ];
}

function formatResult({rows, tables, isOldKept, fault}: CopyResult, prepared: PreparedImport, keptAs: string): string {
  const {target, rehearsal, isWritten} = prepared;
  const {losses, application} = rehearsal;
  const moment = isWritten ? ' at the start; its later writes are missing' : '';
  return [
    `${target.name} has ${counted(rows, 'row')} in ${counted(tables, 'table')}, like the source${moment}`,
    ...(fault === undefined ? [] : [`But ${fault}.`]),
    ...(losses.length === 0 ? [] : [`Left out: ${fewNames(losses)}.`]),
    ...(isOldKept ? [`The former database is ${keptAs}.`] : []),
    ...(application.owns
      ? []
      : [`${target.user} owns no table, as before. For migrations: \`pgaf psql NODE --write\`.`]),
    ...(fault === undefined ? [`Next: \`pgaf connect --database ${typedWord(target.name)}\`.`] : []),
  ].join('\n');
}
