import type {Action} from '../../actions/action.ts';
import {copyFolder} from '../../backup/check/temporary-container.ts';
import type {Lsn} from '../../cluster/lsn.ts';
import type {ExecContainer, ExecProgram} from '../../exec/container-exec.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {type Choice, type ReturnPlan, returnPlan} from '../bring-back/return-plan.ts';
import {resultText} from '../bring-back/return-words.ts';
import {sendBack} from '../bring-back/send-back.ts';
import {undoAction} from '../bring-back/undo-action.ts';
import type {Ways} from '../find-ways.ts';
import type {Change} from '../loss.ts';
import type {UndoWork} from '../undo-work.ts';
import {type Look, lookAt} from './look.ts';
import {replayBefore} from './replay.ts';

/** A commit to go back before. `names` are tables that the user has typed. They count in place of those of the changes. */
export type Moment = {
  /** Undefined for a time that only the archive or a former version has. */
  lsn: Lsn | undefined;
  at: number;
  database: string;
  changes: readonly Change[];
  names: readonly string[];
};

/** The cluster's data of a past moment, in a temporary container. Its action renames tables in it, so only one may run. */
export type Copy = {
  moment: Moment;
  look: Look;
  plan(choice: Choice): ReturnPlan;
  action(choice: Choice): Action;
  psql: {place: ExecContainer; program: ExecProgram};
  remove(): Promise<void>;
};

/** `work.signal` ends the copy too. */
export async function openCopy(work: UndoWork, ways: Ways, moment: Moment): Promise<Outcome<Copy>> {
  const {database, changes, names} = moment;
  if (changes.some(({kind}) => kind === 'DROP DATABASE'))
    return bad('configuration', 'undo brings back tables and schemas, but no whole database', {
      remedy: '`pgaf restore` creates another cluster from a backup, and pg_dump copies the database from there',
    });
  const replayed = await replayBefore(work, ways, moment);
  if (!replayed.ok) return replayed;
  const {place, remove} = replayed.value;
  const oids = (isSchema: boolean) =>
    names.length > 0 ? [] : changes.filter(({kind}) => isSchema === (kind === 'DROP SCHEMA')).map(({oid}) => oid);
  const before = new Date(moment.at).toISOString();
  const suffix = `_${before.slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '_')}`;
  const wanted = {tables: oids(false), schemas: oids(true), names};
  const looked = await lookAt(work, place, {database, wanted, suffix});
  if (!looked.ok || looked.value.tables.length < Math.max(1, new Set(names).size)) {
    await remove();
    if (!looked.ok) return looked;
    return bad('configuration', `${database} did not have ${names.join(' and ') || 'these tables'} at that moment`, {
      remedy: 'write a table as in SQL, with its schema unless that is public',
    });
  }
  const look = looked.value;
  const plan = (choice: Choice) => returnPlan(look, changes, choice);
  const {container, host, port} = place.node;
  return good({
    moment,
    look,
    plan,
    action: choice =>
      undoAction({database, before, plan: plan(choice)}, async (tools, start) => {
        const sent = await sendBack({...work, ...tools}, place, start, {
          database,
          plan: plan(choice),
          present: look.present,
        });
        await remove();
        return sent.ok ? good(resultText(look, plan(choice), sent.value)) : sent;
      }),
    psql: {
      place: {container, host, port, docker: place.docker, role: 'node', pgdata: copyFolder, database},
      program: {kind: 'psql', write: false, words: ['-v', 'PROMPT1=[copy] %/%R%x%# ']},
    },
    remove,
  });
}
