import {leaseSeconds} from '../../../source/cluster/analysis/failover/timeouts.ts';
import type {MonitorServer} from './server.ts';
import {serverTimeout} from './server.ts';
import type {MonitorEvent, MonitorTables, Report, Row, Timing} from './table.ts';

type Ages = Pick<Row, 'reportAt' | 'walAt' | 'checkAt' | 'changeAt'>;
type ChangedRow = Omit<Row, keyof Ages | 'health' | 'lease'> &
  Record<'hasReported' | 'hasReportedWal' | 'hasChanged' | 'hasLease', boolean>;

export type CallAnswer = {answer: Record<string, unknown>[] | null; error: string | null};
type PlayedCall = CallAnswer & {syncStandbys: number; rows: ChangedRow[]; events: Omit<MonitorEvent, 'at'>[]};

/** A report of a node, or a statement. One that `readsHistory` gets the events, and the true ages and positions. */
export type Call = {report: Report} | {statement: string; readsHistory?: boolean};

/** Runs a call on the real monitor, and applies its changes to the table. It yields while it waits for the server. */
export type MonitorExtension = {
  call(table: MonitorTables, timing: Timing, call: Call): Generator<Promise<unknown>, CallAnswer>;
  counts: {calls: number; distinct: number};
};

export const crashed: PlayedCall = {
  answer: null,
  error: 'a segmentation fault',
  syncStandbys: 0,
  rows: [],
  events: [],
};

const threshold = 16 * 1024 ** 2;
const startupGraceSeconds = 10;

/**
 * The extension and the guard only compare positions, timelines and times: with each other, and with a few limits. So each call is reduced to the
 * results of these comparisons, and the server answers each such call once. Nothing waits for real time.
 */
export function realMonitor({query}: MonitorServer): MonitorExtension {
  const known = new Map<string, PlayedCall>();
  const counts = {calls: 0, distinct: 0};

  async function play(state: object, statement: string): Promise<PlayedCall> {
    counts.distinct += 1;
    if (counts.distinct % 300 === 0)
      await query({
        text: 'vacuum pgautofailover.event, pgautofailover.node, pgautofailover.formation, pgaf.standing, pgaf.lease',
      });
    const result = await query({name: 'play', text: 'select play_call($1, $2) as played', values: [state, statement]});
    return result?.rows[0].played ?? crashed;
  }

  function* call(table: MonitorTables, timing: Timing, wanted: Call): Generator<Promise<unknown>, CallAnswer> {
    counts.calls += 1;
    const report = 'report' in wanted ? wanted.report : undefined;
    const isExact = 'statement' in wanted && wanted.readsHistory === true;
    const all = report === undefined ? table.rows : [...table.rows, report];
    const lsns = isExact
      ? unscaled
      : scale(
          all.map(({lsn}) => lsn),
          isOrdered(
            table.rows,
            report,
            table.rows.some(row => (leaseOf(row, timing.now) ?? 'held') !== 'held'),
          ),
        );
    const timelines = isExact
      ? unscaled
      : scale(
          all.map(({timeline}) => timeline),
          () => true,
        );
    const rows = table.rows.map((row, index) => ({
      ...row,
      sync: '',
      lease: leaseOf(row, timing.now),
      lsn: lsns.down(row.lsn, index),
      timeline: timelines.down(row.timeline, index),
      ...(isExact ? trueAges(row, timing.now) : reducedAges(row, timing, report)),
    }));
    const statement =
      'statement' in wanted
        ? wanted.statement
        : nodeActive(
            wanted.report,
            timelines.down(wanted.report.timeline, rows.length),
            lsns.down(wanted.report.lsn, rows.length),
          );
    let key = `${statement} ${table.syncStandbys}`;
    for (const row of rows)
      key += `|${row.id} ${row.goal} ${row.reported} ${row.running} ${row.timeline} ${row.lsn} ${row.health} ${row.priority} ${row.quorum} ${row.standing} ${row.lease} ${row.reportAt} ${row.walAt} ${row.checkAt} ${row.changeAt}`;
    let played = known.get(key);
    while (played === undefined) {
      const events = isExact ? table.events.map((event, number) => ({...event, number})) : [];
      yield play({rows, events, syncStandbys: table.syncStandbys}, statement).then(result => {
        played = result;
        if (known.size > 1_000_000) known.clear();
        if (!isExact) known.set(key, result);
      });
    }
    if (played === crashed) return played;
    store(table, played, timing.now, lsns, timelines);
    if (played.answer?.[0]?.lsn === undefined) return played;
    return {...played, answer: played.answer.map(row => ({...row, lsn: lsns.up(Number(row.lsn))}))};
  }

  return {call, counts};
}

function nodeActive({id, reported, running, sync}: Report, timeline: number, lsn: number): string {
  return `select assigned_group_state as goal from pgautofailover.node_active('default', ${id}, 0, '${reported}', ${running}, ${timeline}, '0/0'::pg_lsn + ${lsn}, '${sync}')`;
}

function store(table: MonitorTables, played: PlayedCall, now: number, lsns: Scale, timelines: Scale): void {
  table.syncStandbys = played.syncStandbys;
  table.rows = table.rows.filter(row => {
    const changed = played.rows.find(({id}) => id === row.id);
    if (changed === undefined) return false;
    row.goal = changed.goal;
    row.reported = changed.reported;
    row.running = changed.running;
    if (changed.hasReported) row.sync = changed.sync;
    row.priority = changed.priority;
    row.quorum = changed.quorum;
    row.standing = changed.standing;
    if (row.lease?.heldSince !== undefined && !changed.hasLease) row.lease = undefined;
    row.lsn = lsns.up(changed.lsn);
    row.timeline = timelines.up(changed.timeline);
    if (changed.hasReported) row.reportAt = now;
    if (changed.hasReportedWal) row.walAt = now;
    if (changed.hasChanged) row.changeAt = now;
    return true;
  });
  for (const event of played.events) {
    const description = event.description.replace(/ \(n\d:5432\)|node \d /g, '');
    if (description.startsWith('pgaf guard') && description === table.events.at(-1)?.description) continue;
    table.events.push({
      ...event,
      description,
      at: now,
      lsn: lsns.up(event.lsn),
      timeline: timelines.up(event.timeline),
    });
  }
}

type Scale = {down(value: number, index: number): number; up(value: number): number};

const unscaled: Scale = {down: value => value, up: value => value};

/**
 * Whose position is compared with close ones; the report comes after the rows. The monitor does that for its standbys when no vote is missing, and
 * the guard for two reports of one node.
 */
function isOrdered(rows: readonly Row[], report: Report | undefined, isOverdue: boolean): (index: number) => boolean {
  const stateOf = (row: Row) => (row.id === report?.id ? report : row).reported;
  const hasVotes = rows.some(row => stateOf(row) === 'report_lsn');
  const lacksVote = rows.some(row => row.quorum && row.goal === 'report_lsn' && stateOf(row) !== 'report_lsn');
  const isPromoted = rows.some(row => stateOf(row) === 'prepare_promotion' && row.goal !== 'dropped');
  const mayChoose = hasVotes && (report === undefined || !(lacksVote || isPromoted));
  const repeatsVote =
    report?.reported === 'report_lsn' && rows.some(({id, reported}) => id === report.id && reported === 'report_lsn');
  return index => {
    const row = rows[index] ?? report;
    if (row?.id === report?.id && (repeatsVote || isOverdue)) return true;
    const isReplaced = index < rows.length && row?.id === report?.id && report?.lsn !== 0;
    return (
      mayChoose &&
      !isReplaced &&
      !/primary|draining|demote_timeout|apply_settings/.test(
        row?.id === report?.id ? (report?.reported ?? '') : (row?.reported ?? ''),
      )
    );
  };
}

/** Keeps whether two values differ by more than the monitor's limit of lag, that 0 is no value, and the order of some. */
function scale(values: readonly number[], keepsOrder: (index: number) => boolean): Scale {
  const distinct = [...new Set(values)].filter(value => value > 0).sort((one, other) => one - other);
  const gapsBelow = (rank: number) =>
    distinct.filter((value, at) => at <= rank && value - (distinct[at - 1] ?? value) > threshold).length;
  const ordered = distinct.filter(value => values.some((other, index) => other === value && keepsOrder(index)));
  const scaled = values.map((value, index) => {
    if (value === 0) return 0;
    return (
      gapsBelow(distinct.indexOf(value)) * 2 * threshold + (keepsOrder(index) ? 1 + ordered.indexOf(value) : 10 + index)
    );
  });
  return {down: (_, index) => scaled[index] ?? 0, up: value => values[scaled.indexOf(value)] ?? 0};
}

/** The guard ignores a lease without proof. */
function leaseOf({lease}: Row, now: number): 'held' | 'overdue' | 'ended' | undefined {
  if (lease?.heldSince === undefined) return undefined;
  return now > lease.endsAt ? 'ended' : now - lease.heldSince > leaseSeconds.overdue ? 'overdue' : 'held';
}

function trueAges({reportAt, walAt, checkAt, changeAt}: Row, now: number): Ages {
  const age = (at: number) => now - at + 0.001;
  return {reportAt: age(reportAt), walAt: age(walAt), checkAt: age(checkAt), changeAt: age(changeAt)};
}

/**
 * Ages for which IsHealthy, IsUnhealthy, IsReporting and IsDrainTimeExpired (node_metadata.c) and the guard answer as for the true ones. A fresh report
 * lies in the future, so that a slow server cannot age it.
 */
function reducedAges(row: Row, {now, startedAt, unhealthy, demote}: Timing, report: Report | undefined): Ages {
  const age = now - row.reportAt;
  const isBad = row.health === 0;
  const isSilent = age > unhealthy && (now - startedAt > startupGraceSeconds || !row.running);
  const isFresh = age < 1 && (isBad || report?.id === row.id);
  const reportAt = isSilent ? serverTimeout + 0.1 : isFresh ? -3600 : 1.1;
  const waits =
    row.goal === 'demote_timeout' ||
    (row.id === report?.id && row.reported === 'report_lsn' && row.goal === 'report_lsn');
  const changeAt = waits && now - row.changeAt > demote ? serverTimeout + 0.1 : 0.2;
  return {
    reportAt,
    checkAt: isBad && row.checkAt < row.reportAt ? serverTimeout + 0.2 : 0.1,
    changeAt,
    walAt: row.reported === 'report_lsn' && row.walAt < row.changeAt ? 10 : 0.1,
  };
}
