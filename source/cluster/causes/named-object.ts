import {identifier} from '../../text/quoting.ts';
import {counted} from '../../text/words.ts';
import {unheardSeconds} from '../analysis/nodes/probe-plans.ts';
import type {ClientSelector} from '../application/clients-reading.ts';
import {
  isExpected,
  isOfServer,
  isStillOccurring,
  type LoggedError,
  violatedIndex,
} from '../application/logged-error.ts';
import {deniedObject} from '../application/needed-privileges.ts';
import {tablesIn} from '../load/statement-text.ts';
import type {
  NamedObject,
  ObjectInspection,
  PrivilegeInspection,
  TableInspection,
} from '../readings/postgres/object-inspection.ts';
import {current, latest, problemOf} from '../sample.ts';
import type {HostSnapshot, Snapshot} from '../snapshot.ts';

export const anyDataFile = 'PG_VERSION';
/** A look explains no outage of a server that has still answered this long after it. */
const outdatedMs = 30_000;

/** The object that is worth a look on a host now. A client chooses the words of its own errors, so only a server's error leads to a file or an address. */
export function namedObject({
  node,
  seldom,
  load,
  postgres,
  serverErrors,
  containers,
  identity,
  objectLook,
}: HostSnapshot): NamedObject | undefined {
  // The error that has named a file is gone once the server has stopped.
  const known = current(objectLook);
  const hasWorkedSince = (latest(postgres)?.at ?? 0) - (objectLook?.at ?? 0) > outdatedMs;
  if (current(postgres) === undefined && hasOtherOwner(known) && !hasWorkedSince)
    return {kind: 'file', name: known.name};
  const errors = (current(postgres) && current(seldom)?.clients?.errors) ?? [];
  const loggedTexts = current(postgres)
    ? []
    : (current(containers)?.find(({name}) => name === node?.container)?.lastWords ?? []);
  const ofServer = [
    ...(current(serverErrors) ?? []),
    ...loggedTexts,
    ...errors.filter(isOfServer).map(({text}) => text),
    problemOf(postgres)?.message ?? '',
  ].join('\n');
  const file =
    /["' ]([\w./-]*\/[\w./-]+)["']?(?:: Permission denied| has (?:wrong ownership|invalid permissions))/.exec(
      ofServer,
    )?.[1];
  if (file !== undefined) return {kind: 'file', name: file};
  // A server that is down without a word in its log may have no access to that log. The same holds if its state file cannot be read.
  const isMute = current(serverErrors)?.length === 0 || problemOf(identity) !== undefined;
  if (problemOf(postgres)?.kind === 'postgres-down' && isMute) return {kind: 'file', name: anyDataFile};
  const address =
    /"([\da-f.:]{3,45})"\)?, port \d+ failed: (?:No route|Network is unreachable|timeout|Connection timed out)/.exec(
      ofServer,
    )?.[1];
  if (address !== undefined) return {kind: 'address', name: address};
  const {receiverHost, receiverSilentSeconds = 0, inRecovery, receiverStatus} = current(postgres) ?? {};
  // After wal_receiver_timeout, nothing names the primary until the next attempt to connect has failed.
  if (known?.kind === 'address' && inRecovery === true && receiverStatus !== 'streaming')
    return {kind: 'address', name: known.name};
  if (receiverHost !== undefined && receiverSilentSeconds > unheardSeconds)
    return {kind: 'address', name: receiverHost};
  const {slowdown, statements = []} = current(load) ?? {};
  const only = current(seldom)?.clients?.only;
  return [
    ...(slowdown === undefined ? [] : statements.slice(0, 1)).flatMap(({text, database}) =>
      tablesIn(text).map((name): NamedObject => ({kind: 'table', name, database})),
    ),
    ...errors
      .filter(isStillOccurring)
      .toSorted(
        (one, other) => Number(isExpected(one)) - Number(isExpected(other)) || other.lastMinute - one.lastMinute,
      )
      .flatMap(error => objectOf(error, only) ?? []),
  ][0];
}

/** What the error of a client names. `only` is the role and the database to assume if the log has none. */
function objectOf(error: LoggedError, only: ClientSelector | undefined): NamedObject | undefined {
  const {role, database} = {...only, ...error};
  if (database === undefined) return undefined;
  const denied = error.isRaised ? undefined : deniedObject(error.text);
  if (denied !== undefined && role !== undefined)
    return {
      kind: 'privilege',
      name: JSON.stringify([database, role, denied.type, denied.object]),
      role,
      database,
      ...denied,
    };
  const name = relationIn(error);
  return name === undefined ? undefined : {kind: 'table', name: identifier(name), database};
}

/** Whether an object is named, and the look at it has not arrived. It may show a fault, or the cause of one. */
export function awaitsObjectInspection({hosts}: Snapshot): boolean {
  return hosts.some(host => host.objectLook === undefined && namedObject(host) !== undefined);
}

/** The bare name of the table or the index that an error names. Of the errors that applications expect, only a duplicate key can have its cause there. */
function relationIn(error: LoggedError): string | undefined {
  if (isExpected(error)) return violatedIndex(error);
  const [, quoted, bare] = /\b(?:relation|table) (?:"([^"]+)"|([^"]+)$)/.exec(error.text) ?? [];
  return quoted ?? bare;
}

function inspectionFor(host: HostSnapshot | undefined, error: LoggedError): ObjectInspection | undefined {
  const look = objectInspectionOf(host);
  return look?.name === objectOf(error, current(host?.seldom)?.clients?.only)?.name ? look : undefined;
}

/** The look at the table of an error. */
export function tableInspectionOf(host: HostSnapshot | undefined, error: LoggedError): TableInspection | undefined {
  const look = inspectionFor(host, error);
  return look?.kind === 'table' ? look : undefined;
}

/** The look at what an error has denied. */
export function privilegeInspectionOf(
  host: HostSnapshot | undefined,
  error: LoggedError,
): PrivilegeInspection | undefined {
  const look = inspectionFor(host, error);
  return look?.kind === 'privilege' ? look : undefined;
}

/** Whether a file belongs to another user than the one that the server runs as. */
export function hasOtherOwner(
  look: ObjectInspection | undefined,
): look is ObjectInspection & {kind: 'file'; user: number} {
  return look?.kind === 'file' && Boolean(look.user) && look.user !== look.owner;
}

/** The look at the object that is named now. */
export function objectInspectionOf(host: HostSnapshot | undefined): ObjectInspection | undefined {
  const look = current(host?.objectLook);
  return host !== undefined && look !== undefined && look.name === namedObject(host)?.name ? look : undefined;
}

export function formatObject(look: ObjectInspection): string {
  switch (look.kind) {
    case 'address':
      return `the route to ${look.name}: ${look.route}${look.network === undefined ? '' : `, into the Docker network ${look.network}`}`;
    case 'file':
      return `the user ${look.owner} owns ${look.name}, with ${look.mode}${look.user === undefined ? '' : `; PostgreSQL runs as ${look.user}`}`;
    case 'privilege':
      return `${look.fullName} belongs to the role ${look.owner}${look.held.length === 0 ? '' : `; ${look.role} may ${look.held.join(', ')}`}`;
    case 'table': {
      const {rows, deadRows, indexes, traits, unindexed, fullName} = look;
      const name = fullName?.replace(/^public\./, '') ?? look.name;
      const own = [
        `${counted(rows, 'row')}, ${deadRows} dead`,
        indexes === 1 ? '1 index' : `${indexes} indexes`,
        ...traits,
      ];
      const referring =
        unindexed &&
        `; the foreign key of ${unindexed.table} (${unindexed.columns}) has no index: ${counted(unindexed.scans, 'sequential scan')}`;
      return `${name} has ${own.join(', ')}${referring ?? ''}`;
    }
  }
}
