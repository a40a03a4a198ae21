import {expect} from 'vitest';
import {waitUntil} from '../../lab/wait.ts';
import {type Gap, longestGap} from './application.ts';
import {attempt, minutes, phone, printed, theConsole} from './person.ts';

// Compares what pgaf says of an outage with the application's log.

/** The limit for the "about 10 s" of docs/guarantees.md, while four machines share the CPUs. */
export const failoverSeconds = 30;
const toleranceSeconds = 5;
/** After an error the application sleeps for this long, also if it could already write. */
const retrySeconds = 1;

/** An outage of less than 5 s needs no alert. The application's gap also has its router's check and its own retry. */
const briefSeconds = 8;

const length = String.raw`((?:about |at least |at most )?(?:[\d.]+ (?:h|min|s)\b ?)+)`;
const units: Record<string, number> = {h: 3600, min: 60, s: 1};

/** What one account says. `text` is for the message of a failure. */
type Account = {name: string; length: string | undefined; primary: string | undefined; text: string};

export function untilAlert(since: number, pattern: RegExp) {
  const arrived = () =>
    phone.got.find(({arrivedAt, title, text}) => arrivedAt > since && pattern.test(`${title}\n${text}`));
  return waitUntil(`an alert matches ${pattern}`, 2 * minutes, arrived);
}

/** The application has noticed nothing, and no alert says that it has. */
export async function expectNoOutage(since: number): Promise<void> {
  const {seconds} = await longestGap(since);
  console.log(`  the application waited at most ${seconds} s`);
  expect.soft(seconds).toBeLessThan(toleranceSeconds);
  const alerts = phone.got.filter(({arrivedAt}) => arrivedAt > since);
  expect
    .soft(alerts.filter(({urgency, title}) => urgency === 'urgent' || title.includes('writes are down')))
    .toEqual([]);
}

/** The console, the alert, the timeline, the report and the `result` of an action agree with the application about the time and the primary. */
export async function expectAccounts(longest: Gap, result?: string): Promise<void> {
  const whole = longest.joined ?? longest;
  await theConsole().waitFor(new RegExp(`^.* can write[\\s\\S]*^.${whole.newPrimary} +(wait_)?primary`, 'm'));
  const alert = await ofAlert(whole);
  const [outages, report] = await Promise.all([outagesOfTimeline(), reportAt((longest.from + longest.until) / 2)]);
  // The timeline decides between the two ways to count, and all other accounts must count as it does.
  const gap =
    Math.abs(secondsOf(ofTimeline(outages, whole).length) - whole.seconds) <= toleranceSeconds ? whole : longest;
  const accounts = [
    ...(result === undefined ? [] : [ofResult(result)]),
    ...alert,
    ofTimeline(outages, gap),
    ofReport(report, gap),
  ];
  const times = [gap.from, gap.until].map(at => new Date(at).toISOString().slice(11, 21)).join(' to ');
  const stated = accounts.map(each => `${each.name} ${each.length?.trim() ?? 'nothing'}`).join('; ');
  console.log(
    `  no writes for ${gap.seconds} s of ${gap.totalSeconds.toFixed(1)}, ${times}, ${gap.oldPrimary} to ${gap.newPrimary}: ${stated}`,
  );
  for (const {name, length: said = '', primary = gap.oldPrimary, text} of accounts) {
    const seconds = secondsOf(said);
    // The result of an action covers all of its outages, such as the restarts at the end of a recovery.
    const had = name === 'result' ? gap.totalSeconds : gap.seconds;
    const message = `the application had ${had} s, and the ${name} says: ${text}`;
    expect.soft(primary, message).toBe(gap.newPrimary);
    expect.soft(Math.abs(seconds - had), message).toBeLessThanOrEqual(toleranceSeconds);
    if (said.startsWith('at most')) expect.soft(seconds, message).toBeGreaterThanOrEqual(had - retrySeconds);
  }
}

function secondsOf(said = ''): number {
  const parts = [...said.matchAll(/([\d.]+) (\w+)/g)];
  return parts.reduce((sum, [, number, unit = '']) => sum + Number(number) * (units[unit] ?? 0), 0);
}

function ofResult(text: string): Account {
  const said = new RegExp(`done after[\\s\\S]*?(?:no writes|writes were blocked) for ${length}`).exec(text);
  return {
    name: 'result',
    length: said?.[1],
    primary: /done after[\s\S]*?(pg_node\d) is the primary/.exec(text)?.[1],
    text,
  };
}

async function ofAlert({from, until, seconds, oldPrimary, newPrimary}: Gap): Promise<readonly Account[]> {
  const isAccount = ({arrivedAt, kind}: (typeof phone.got)[number]) =>
    arrivedAt > until && ['better', 'planned', 'missed', 'end'].includes(kind);
  const dueAt = until + 45_000;
  await waitUntil('the alert is due', minutes, () => phone.got.some(isAccount) || Date.now() > dueAt);
  const alert = phone.got.find(each => isAccount(each) && each.arrivedAt <= dueAt);
  const isUnreported = phone.got.every(({arrivedAt, title}) => arrivedAt < from || !title.includes('writes'));
  if (isUnreported && seconds < briefSeconds && newPrimary === oldPrimary) return [];
  const text = alert === undefined ? 'nothing within 45 s' : `${alert.title}\n${alert.text}`;
  const said = new RegExp(`${length}without writes`, 'i').exec(text);
  return [
    {
      name: 'alert',
      length: said?.[1]?.toLowerCase(),
      primary: /has moved from \S+ to (\w+)/.exec(text)?.[1],
      text,
    },
  ];
}

/** The entry that begins nearest to the gap, within the tolerance. */
function entryOf<Entry>(entries: readonly Entry[], beginOf: (entry: Entry) => string, {from}: Gap): Entry | undefined {
  const distance = (entry: Entry) => Math.abs(Date.parse(beginOf(entry)) - from) / 1000;
  return entries.filter(entry => distance(entry) <= toleranceSeconds).toSorted((a, b) => distance(a) - distance(b))[0];
}

type Outage = {writesEndedAt: string; secondsWithoutWrites: number; bound: string; to: string};

async function outagesOfTimeline(): Promise<readonly Outage[]> {
  return JSON.parse((await attempt('triage --json')).stdout).outages ?? [];
}

function ofTimeline(outages: readonly Outage[], gap: Gap): Account {
  const outage = entryOf(outages, each => each.writesEndedAt, gap);
  const said = outage && `${outage.bound === 'about' ? '' : `at ${outage.bound} `}${outage.secondsWithoutWrites} s`;
  return {name: 'timeline', length: said, primary: outage?.to, text: JSON.stringify(outages.slice(-3))};
}

async function reportAt(time: number): Promise<string> {
  return (await printed(`report --at ${new Date(time).toISOString()}`)).replaceAll('\\', '');
}

function ofReport(report: string, gap: Gap): Account {
  const rows = [
    ...report.matchAll(new RegExp(String.raw`^\| \S+ \| (\S+) \| ([\d-]+ [\d:]+Z) \| ${length}\|.*`, 'gm')),
  ];
  const row = entryOf(rows, each => each[2] ?? '', gap);
  const text = [report.split('\n## ')[0], ...rows.map(([line]) => line)].join('\n');
  if (gap.newPrimary !== gap.oldPrimary) expect.soft(text).not.toContain('The primary stayed the same');
  return {name: 'report', length: row?.[3], primary: row?.[1], text};
}
