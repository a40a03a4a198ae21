import {formatLsn} from '../../cluster/lsn.ts';
import {formatTime, zonedText} from '../../text/time-text.ts';
import {aligned} from '../../text/words.ts';
import type {Zone} from '../../text/zone.ts';
import {comparisonLines} from '../../undo/copy/copy-text.ts';
import type {UndoCopy} from '../../undo/copy/open-copy.ts';
import {offerOfBackup} from '../../undo/find-sources.ts';
import {type LossList, lossCells, noLoss, routineLast} from '../../undo/loss.ts';
import {partLines} from '../../undo/part-text.ts';

/** The newest loss comes last, beside the prompt. */
export function lossLines({since, losses, doubt, backupBefore}: LossList, zone: Zone): readonly string[] {
  const rows = routineLast(losses)
    .toReversed()
    .map(loss => {
      const {what, rows, names} = lossCells(loss);
      return [`${loss.transaction}`, zonedText(loss.at, zone), loss.database, what, rows, names];
    });
  const header = ['ID', 'TIME', 'DATABASE', 'WHAT', 'ROWS', 'TABLE'];
  return [
    ...(rows.length === 0 ? [noLoss] : aligned([header, ...rows], [true, false, false, false, true])),
    ...(doubt === undefined ? [] : [`warning: ${doubt}`]),
    `Undo reaches back to ${zonedText(since, zone)}.`,
    ...(backupBefore === undefined ? [] : [`For an earlier mistake, ${offerOfBackup(backupBefore)}`]),
  ];
}

export function lossesDocument({since, losses, doubt}: LossList): object {
  return {
    since: new Date(since).toISOString(),
    doubt: doubt ?? null,
    losses: losses.map(({transaction, at, lsn, database, commits, changes, alike}) => ({
      id: transaction,
      at: new Date(at).toISOString(),
      lsn: formatLsn(lsn),
      database,
      changes: changes.map(({kind, name, rows = null}) => ({kind, name, rows})),
      alike,
      commits: commits.length,
    })),
  };
}

export function copyLines(copy: UndoCopy, now: number, zone: Zone): readonly string[] {
  const {moment} = copy;
  return [
    '',
    `A copy of ${moment.database} from just before ${formatTime(moment.at, now, zone)}:`,
    ...[
      ...partLines(
        moment.parts,
        `To change that: pgaf undo ${moment.selection?.line.transaction} --with ID --without ID`,
        false,
      ),
      ...comparisonLines(copy),
    ].map(line => `  ${line}`.trimEnd()),
    '',
  ];
}
