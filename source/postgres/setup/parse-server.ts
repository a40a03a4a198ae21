import type {AccessRule} from '../../cluster/setup/access-rules.ts';
import {comparedParameters, targetParameters} from '../../cluster/setup/compared-parameters.ts';
import {lengthOfMask} from '../../cluster/setup/network.ts';
import {
  type ClosedLogin,
  type ConnectedClient,
  closedReasons,
  type Parameter,
  type ServerSetup,
  type SettingError,
} from '../../cluster/setup/setup-reading.ts';
import {type JsonObject, number, record, records, text, texts} from '../../text/json.ts';
import {parameterValue} from './parameter-value.ts';

/** Parses the answers to the setup queries. Returns undefined if the server has not answered. `wanted` lists further parameters to keep. */
export function parseServer(row: JsonObject, wanted: readonly string[]): ServerSetup | undefined {
  const startedAt = number(row.started_at);
  if (startedAt === undefined || !('parameters' in row && 'mistakes' in row)) return undefined;
  const accessFile = text(row.access_file) ?? 'pg_hba.conf';
  const all = new Map(records(row.parameters).map(each => [text(each.name) ?? '', parseParameter(each)]));
  const isKept = ([name, {waitsFor, isCustom}]: readonly [string, Parameter]) =>
    waitsFor !== undefined ||
    isCustom === true ||
    [comparedParameters, targetParameters, wanted].some(list => list.includes(name));
  const walSenderMs = number(row.wal_sender_timeout);
  const [oldestPosition, keptBytes = 0] = [number(row.wal_oldest), number(row.wal_kept)];
  const slotLimitBytes = number(row.slot_limit) ?? -1;
  const dataSince = number(row.data_since);
  const [version, installedAt] = [number(row.version), number(row.installed_at)];
  const usualErrors = Object.entries(record(row.usual_errors)).map(
    ([shape, count]) => [shape, number(count) ?? 0] as const,
  );
  const closedLogins = records(row.closed_logins).flatMap(parseClosedLogin);
  const roleParameters = records(row.role_parameters).map(each => ({
    name: text(each.name) ?? '',
    value: parameterValue(text(each.value) ?? '', 'enum', undefined),
    role: text(each.role),
    database: text(each.database),
  }));
  return {
    startedAt,
    ...(roleParameters.length > 0 && {roleParameters}),
    ...(closedLogins.length > 0 && {closedLogins}),
    ...(usualErrors.length > 0 && {usualErrors: Object.fromEntries(usualErrors)}),
    ...(walSenderMs !== undefined && {walSenderSeconds: walSenderMs / 1000}),
    ...(version !== undefined && {software: {version, ...(installedAt !== undefined && {installedAt})}}),
    ...(oldestPosition !== undefined && {wal: {oldestPosition, keptBytes}}),
    ...(slotLimitBytes >= 0 && {slotLimitBytes}),
    ...(dataSince !== undefined && {dataSince}),
    owner: text(row.owner) ?? '',
    parameters: Object.fromEntries([...all].filter(isKept)),
    // PostgreSQL also reports a correct value that needs a restart as an error.
    mistakes: records(row.mistakes)
      .map(parseMistake)
      .filter(({parameter = ''}) => all.get(parameter)?.waitsFor !== 'restart' && !fromCommandLine(row, parameter)),
    accessFile,
    ...('access' in row ? {access: records(row.access).map(each => parseRule(each, accessFile))} : {}),
    ...parseUserMaps(row),
    isAccessUnloaded: row.access_unloaded === true,
    clients: records(row.clients).map(parseClient),
    databases: records(row.databases).map(each => ({name: text(each.name) ?? '', encoding: text(each.encoding) ?? ''})),
    defaultEncoding: text(row.default_encoding) ?? '',
  };
}

/** Whether a parameter is set on the command line, which overrides the files. pg_autoctl passes the port and the addresses that way. */
function fromCommandLine({parameters}: JsonObject, name: string): boolean {
  return records(parameters).some(each => each.name === name && each.source === 'command line');
}

function parseParameter(row: JsonObject): Parameter {
  const value = (given: unknown) => parameterValue(text(given) ?? '', text(row.type), text(row.unit));
  const now = value(row.now);
  if (row.source === 'command line') return {now, next: now};
  const [file, line] = [text(row.file), number(row.line)];
  const isComputed = row.source === 'override' || row.source === 'environment variable';
  const next = file !== undefined ? value(row.written) : isComputed ? now : value(row.default);
  // A value that is set for the session's role or database is not the server's value, so it may differ from the files.
  const isOfServer = [null, 'session', 'default', 'configuration file'].some(source => source === row.source);
  const isUnloaded =
    row.unloaded === true && row.context !== 'postmaster' && isOfServer && now.toLowerCase() !== next.toLowerCase();
  // After a promotion pg_autoctl removes the settings of recovery, which a primary does not use.
  const isPending = row.pending === true && (file !== undefined || !String(row.name).startsWith('recovery_target'));
  const waitsFor = isPending ? 'restart' : isUnloaded ? 'reload' : undefined;
  return {
    now,
    next,
    ...(file === undefined || line === undefined ? {} : {place: {file, line}}),
    ...(waitsFor === undefined ? {} : {waitsFor}),
    ...(row.type === null ? {isCustom: true} : {}),
  };
}

function parseMistake(row: JsonObject): SettingError {
  const parameter = text(row.name);
  return {
    file: text(row.file) ?? '',
    line: number(row.line) ?? 0,
    error: text(row.error) ?? '',
    ...(parameter === undefined ? {} : {parameter}),
  };
}

/** Parses a row of pg_hba_file_rules. Before PostgreSQL 16 a row does not name its file. */
export function parseRule(row: JsonObject, accessFile: string): AccessRule {
  const [type = '', address = 'local', error] = [text(row.type), text(row.address), text(row.error)];
  const length = lengthOfMask(text(row.netmask) ?? '');
  return {
    file: text(row.file_name) ?? accessFile,
    line: number(row.line_number) ?? 0,
    type,
    databases: texts(row.database),
    users: texts(row.user_name),
    address: length === undefined ? address : `${address}/${length}`,
    method: text(row.auth_method) ?? '',
    options: texts(row.options),
    ...(error === undefined ? {} : {error}),
  };
}

function parseUserMaps(row: JsonObject): Pick<ServerSetup, 'userMaps'> {
  const file = text(row.ident_file);
  if (file === undefined) return {};
  const lines = records(row.user_maps).map(each => {
    const [map = '', systemUser = '', role = '', error] = [
      each.map_name,
      each.sys_name,
      each.pg_username,
      each.error,
    ].map(text);
    const place = {file: text(each.file_name) ?? file, line: number(each.line_number) ?? 0};
    return {...place, map, systemUser, role, ...(error === undefined ? {} : {error})};
  });
  return {userMaps: {file, lines}};
}

function parseClient(row: JsonObject): ConnectedClient {
  const standby = number(row.standby);
  return {
    user: text(row.user) ?? '',
    database: text(row.database) ?? '',
    address: text(row.address) ?? 'local',
    isEncrypted: row.ssl === true,
    password: row.password === 'none' || row.password === 'md5' ? row.password : 'scram',
    ...(standby === undefined ? {} : {standby}),
  };
}

function parseClosedLogin(row: JsonObject): readonly ClosedLogin[] {
  const why = closedReasons.find(each => each === row.why);
  return why === undefined ? [] : [{role: text(row.role) ?? '', database: text(row.database) ?? '', why}];
}
