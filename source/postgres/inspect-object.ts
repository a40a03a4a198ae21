import {posix} from 'node:path';
import type {
  DeniedPrivilege,
  NamedObject,
  ObjectInspection,
  PrivilegeInspection,
  TableInspection,
} from '../cluster/readings/postgres/object-inspection.ts';
import type {Container} from '../cluster/snapshot.ts';
import {dockerExec} from '../docker/container-command.ts';
import {programText} from '../programs/program-text.ts';
import {type JsonObject, number, parseJsonObject, record, text, texts} from '../text/json.ts';
import {psqlArgv} from './psql-command.ts';

/** `docker cp` also reads a container that has stopped. Only the header of its archive is read. Arguments: the container, a path, a user, and docker. */
const fileScript = `container=$1 path=$2 user=$3; shift 3
for each in "$path" "\${path%/*}"; do
  "$@" cp "$container:$each" - 2>/dev/null | head -c 512 | tar -tvf - --numeric-owner 2>/dev/null | grep . && break
done
"$@" cp "$container:/etc/passwd" - | tar -xOf - | awk -F : -v "user=$user" '$1 == user || $3 == user {print "user", $3}'`;

/** Docker names a bridge after the ID of its network. Arguments: an address or a name, the container, and docker. */
export const routeScript = `address=$(getent ahosts "$1"); address=\${address%% *}
route=$(ip route get "\${address:-$1}" 2>&1) container=$2; shift 2
echo "$route"
case $route in *' dev br-'*)
  id=\${route#* dev br-}; id=\${id%% *}
  own=$("$@" inspect -f '{{range .NetworkSettings.Networks}}{{.NetworkID}} {{end}}' "$container") || exit
  case $own in *"$id"*) ;; *) "$@" network inspect -f 'network {{.Name}}' "$id" ;; esac
esac`;

/** The command that looks at an object, and changes nothing. */
export function inspectionArgv(
  object: NamedObject,
  docker: readonly string[],
  {name, owner, making}: Container,
  port: number,
): readonly string[] {
  switch (object.kind) {
    case 'address':
      return ['sh', '-c', routeScript, 'route', object.name, name, ...docker];
    case 'file': {
      const path = posix.resolve(owner?.pgdata ?? making?.dataDirectory ?? '/', object.name);
      const [user = ''] = (owner?.user ?? making?.user ?? '').split(':');
      return ['sh', '-c', fileScript, 'file', name, path, user, ...docker];
    }
    case 'privilege':
    case 'table': {
      const variables =
        object.kind === 'table' ? {name: object.name} : {name: object.object, kind: object.type, role: object.role};
      const psql = psqlArgv({
        port,
        options: Object.entries(variables).flatMap(([key, value]) => ['-v', `${key}=${value}`]),
      });
      const sql = programText(object.kind === 'table' ? 'readings/table-look.sql' : 'readings/privilege-look.sql');
      const environment = {
        PGDATABASE: object.database,
        PGAPPNAME: 'pgaf',
        PGOPTIONS: '-c default_transaction_read_only=on -c statement_timeout=3s -c lock_timeout=500ms -c jit=off',
      };
      return dockerExec(docker, name, ['sh', '-c', 'sql=$1; shift; printf %s "$sql" | "$@"', 'table', sql, ...psql], {
        owner,
        environment,
      });
    }
  }
}

/** Undefined if the object does not exist, or could not be read. */
export function parseObjectInspection(object: NamedObject, output: string): ObjectInspection | undefined {
  const {name} = object;
  const [first = '', second = ''] = output.split('\n');
  if (object.kind === 'address') {
    const network = /^network (\w[\w.-]*)$/m.exec(output)?.[1];
    return first.trim() === '' ? undefined : {kind: object.kind, name, route: first.trim(), ...(network && {network})};
  }
  if (object.kind === 'file') {
    const [, mode, owner] = /^.(\S{9}) (\d+)\//.exec(output) ?? [];
    const user = /^user (\d+)$/m.exec(output)?.[1];
    return mode === undefined
      ? undefined
      : {kind: object.kind, name, mode, owner: Number(owner), user: user ? Number(user) : undefined};
  }
  const row = parseJsonObject(first);
  if (row === undefined) return undefined;
  if (object.kind === 'privilege') return {...object, ...parsePrivileges(row)};
  const [rows = 0, deadRows = 0, changedRows = 0, indexes = 0] = [row.rows, row.dead, row.changed, row.indexes].map(
    number,
  );
  const key = record(row.unindexed);
  const table = text(key.table)?.replace(/^public\./, '');
  const unindexed =
    table === undefined
      ? undefined
      : {
          table,
          columns: text(key.columns) ?? '',
          scans: number(key.scans) ?? 0,
          schema: text(key.schema),
          index: text(key.index),
        };
  const counts = {rows, deadRows, changedRows, indexes};
  return {
    kind: object.kind,
    name,
    fullName: text(row.name),
    ...counts,
    traits: texts(row.traits),
    unindexed,
    behind: parseBehind(second),
  };
}

function parsePrivileges(row: JsonObject): Omit<PrivilegeInspection, keyof DeniedPrivilege> {
  return {
    fullName: text(row.name) ?? '',
    owner: text(row.owner) ?? '',
    ownsDatabase: row.owns_database === true,
    isOrdinary: row.is_ordinary === true,
    isChosen: row.is_chosen !== false,
    isShared: row.is_shared === true,
    held: texts(row.held),
    usual: texts(row.usual),
    policyColumn: text(row.policy_column),
    sequences: texts(row.sequences),
  };
}

function parseBehind(line: string): TableInspection['behind'] {
  const row = parseJsonObject(line) ?? {};
  const [sequence, column] = [row.sequence, row.column].map(text);
  if (sequence === undefined || column === undefined) return undefined;
  return {sequence, column, last: number(row.last) ?? 0, largest: number(row.largest) ?? 0};
}
