import {formatPlaces} from '../../cluster/readings/backups/backup-list.ts';
import {workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import {silenceLines} from '../../cluster/readings/notes/silence.ts';
import {current, latest} from '../../cluster/sample.ts';
import {diskUsages} from '../../console/disk/disk-usage.ts';
import {age} from '../../console/safety/protection-text.ts';
import {failedRuns, type SafetyInput} from '../../console/safety/safety-rows.ts';
import type {SafetyTopic} from '../../console/safety/safety-topics.ts';
import type {ConsoleState} from '../../console/store.ts';
import type {Span} from '../../terminal/span.ts';
import {duration} from '../../text/duration.ts';
import {size} from '../../text/size.ts';
import {utcText} from '../../text/utc-text.ts';
import {formatOutageCause, formatOutageLength, recentOutages} from '../cluster/last-outage.ts';

export type DetailsInput = SafetyInput & Pick<ConsoleState, 'past'> & {timeOfDay(at: number): string};

/** What stands below the selected row of Safety. `empty` is shown in place of a table without rows. */
export type SafetyDetails = {
  title: string;
  header: readonly string[];
  rows: readonly (readonly Span[])[];
  empty: string;
  warnings?: readonly string[];
};

const plain = (text: string): Span => ({text});
const passed = (text: string): Span => ({text: `✔ ${text}`});
const failed = (text: string): Span => ({text: `✖ ${text}`, tone: 'warning'});

export function safetyDetails(topic: SafetyTopic, input: DetailsInput): SafetyDetails {
  const details = {
    vm: outages,
    undo: backups,
    restore: backups,
    outside: backups,
    alerts,
    routers,
    disk: disks,
    updates,
    drift,
  };
  return details[topic](input);
}

function outages({past, timeOfDay}: DetailsInput): SafetyDetails {
  return {
    title: 'OUTAGES OF THE LAST 24 HOURS',
    header: ['BEGAN', 'NO WRITES', 'CAUSE'],
    rows: recentOutages(past).map(each =>
      [timeOfDay(each.from), formatOutageLength(each), formatOutageCause(each)].map(plain),
    ),
    empty: 'pgaf knows of none',
  };
}

function backups(input: DetailsInput): SafetyDetails {
  const {snapshot, now} = input;
  const archived = latest(snapshot.archiveBackups)?.value.newestAt;
  const rows = (snapshot.localBackups?.list ?? []).map(
    ({takenAt, bytes, places = [], isChecked, isEmpty, testRestore}) => [
      ...[`${age(takenAt, now)} ago`, size(bytes), formatPlaces(places)].map(plain),
      testRestore?.result === 'failed'
        ? failed(testRestore.reason)
        : testRestore?.result === 'passed' && !isEmpty
          ? passed(`restored in ${duration(testRestore.seconds)}`)
          : plain(isEmpty ? 'of the empty cluster' : isChecked ? 'verified, not tested' : 'not verified'),
    ],
  );
  return {
    title: 'BACKUPS',
    header: ['TAKEN', 'SIZE', 'WHERE', 'TEST RESTORE'],
    rows: [...(archived ? [[`${age(archived, now)} ago`, '', 'the archive', ''].map(plain)] : []), ...rows],
    empty: typeof snapshot.newestBackup === 'number' ? ':backup list shows them' : 'pgaf knows of none',
    warnings: [...failedRuns(input), ...(snapshot.backupDoubts ?? [])],
  };
}

function alerts({snapshot, now}: DetailsInput): SafetyDetails {
  const leader = workingWatchers(snapshot.hosts).find(({lead}) => lead !== undefined);
  const failing = leader?.lead?.failingReceivers ?? snapshot.failingReceivers ?? [];
  const known = leader?.lead?.deliveries ?? failing.map(({name}) => ({name, at: null}));
  return {
    title: leader === undefined ? 'RECEIVERS' : `RECEIVERS OF THE WATCHER ON ${leader.host}`,
    warnings: silenceLines(snapshot, now, ':'),
    header: ['RECEIVER', 'LAST DELIVERY'],
    rows: known.map(({name, at}) => {
      const why = failing.find(each => each.name === name)?.why;
      return [
        plain(name),
        why ? failed(why) : at === null ? plain('none since this watcher leads') : passed(`${age(at, now)} ago`),
      ];
    }),
    empty: snapshot.alerts?.receivers.join(', ') || 'none: add `notify` to the configuration',
  };
}

function routers({assessment, snapshot}: DetailsInput): SafetyDetails {
  return {
    title: 'ROUTERS',
    header: ['HOST', 'WRITES', 'READS', 'CLIENTS', 'POOL'],
    rows: (assessment.routers ?? []).map(({host, state, writes, reads, pool}) => {
      const {routerTraffic, routing} = snapshot.hosts.find(({name}) => name === host) ?? {};
      const clients = current(routerTraffic)?.clients.reduce((sum, {count}) => sum + count, 0);
      const queue = current(routing)?.queue;
      return [
        plain(host),
        writes === null ? failed(state === 'running' ? 'no node' : state) : plain(writes),
        ...[
          reads.join(', '),
          `${clients ?? '?'}`,
          `${pool?.state ?? '–'}${queue ? `, ${queue.clients} wait` : ''}`,
        ].map(plain),
      ];
    }),
    empty: 'none. c on the first screen writes one for the machine of the application',
  };
}

function disks(input: DetailsInput): SafetyDetails {
  return {
    title: 'DISKS',
    header: ['HOST', 'USED', 'LEFT', 'FULL IN'],
    rows: diskUsages(input).map(({host, filesystem, usedPercent, secondsLeft}) =>
      [
        filesystem.holds === 'WAL' ? `${host}, WAL` : host,
        `${usedPercent} %`,
        size(filesystem.freeBytes),
        secondsLeft === undefined ? 'no growth seen' : duration(secondsLeft),
      ].map(plain),
    ),
    empty: 'not read yet',
  };
}

function updates({snapshot, now}: DetailsInput): SafetyDetails {
  return {
    title: 'VERSIONS',
    header: ['HOST', 'POSTGRESQL', 'IMAGE', 'REBOOT', 'CERTIFICATE UNTIL'],
    rows: snapshot.hosts.map(({name, boot, nodeSetup, monitorSetup}) => {
      const setup = (latest(nodeSetup) ?? latest(monitorSetup))?.value;
      const {version, installedAt} = setup?.server?.software ?? {};
      const needsReboot = current(boot)?.needsReboot;
      return [
        plain(name),
        plain(version === undefined ? '?' : `${Math.floor(version / 10_000)}.${version % 100}`),
        plain(installedAt === undefined ? '?' : `${age(installedAt, now)} old`),
        needsReboot ? failed('needed') : plain(needsReboot === undefined ? '?' : 'no'),
        plain(setup?.certificate === undefined ? '–' : utcText(setup.certificate.expiresAt).slice(0, 10)),
      ];
    }),
    empty: '',
  };
}

function drift({drift: read}: DetailsInput): SafetyDetails {
  const {nodes = [], count} = read?.ok === true ? read.value : {};
  return {
    title: 'PARAMETERS',
    header: ['NODE', 'PARAMETER', 'CONFIGURED', 'ON THE NODE'],
    rows: nodes.flatMap(({node, parameters}) =>
      parameters
        .filter(each => each.isDrifted || each.isPending)
        .map(({name, wanted = '–', value, written, isDrifted}) => [
          plain(node),
          plain(name),
          plain(wanted),
          failed(isDrifted ? written || 'not set' : `${value}, until a restart`),
        ]),
    ),
    empty: nodes.length === 0 ? 'not read' : count === 0 ? 'the configuration sets none' : 'no difference was found',
  };
}
