import {current, latest} from '../../cluster/sample.ts';
import type {AccessRule} from '../../cluster/setup/access-rules.ts';
import {sizedHost} from '../disk/disk-usage.ts';
import type {ScreenByName} from '../screen.ts';
import type {ConsoleState} from '../store.ts';

export type DatabasesInput = Pick<ConsoleState, 'snapshot' | 'assessment' | 'configuredDatabases'>;

export type DatabaseRow = {
  name: string;
  /** `missing`: the configuration names it, and the cluster does not have it. */
  bytes: number | 'missing' | undefined;
  isConfigured: boolean;
  owner: string | undefined;
  logins: readonly string[];
  reader: string | undefined;
  from: readonly string[];
  extensions: readonly string[] | undefined;
  /** The rules of pg_hba.conf for its clients on the network, and who of them is connected. */
  rules: readonly AccessRule[];
  clients: readonly string[] | undefined;
};

/** The configured databases, and then the others of the cluster. */
export function databaseRows(input: DatabasesInput): readonly DatabaseRow[] {
  const {list: configured = [], at = 0} = input.configuredDatabases ?? {};
  const host = sizedHost(input);
  const sizes = latest(host?.tableSizes);
  const sized = sizes?.value.databases;
  const {access = [], databases = []} = current(host?.nodeSetup)?.server ?? {};
  const seldom = current(host?.seldom);
  const sessions = seldom && (seldom.clients?.sessions ?? []);
  // The setup has the database postgres only if that has tables.
  const found = [...(sized ?? []).filter(({name}) => name !== 'postgres'), ...databases];
  return [...new Set([...configured, ...found].map(({name}) => name))].map(name => {
    const entry = configured.find(each => each.name === name);
    const {bytes, owner, extensions} = sized?.find(each => each.name === name) ?? {};
    const rules = access.filter(
      ({type, users, databases: names}) =>
        type !== 'local' && names.some(each => each === name || each === 'all') && !users.every(isOfCluster),
    );
    const admitted = rules.filter(({method}) => method !== 'reject').map(({address}) => address);
    return {
      name,
      bytes: bytes ?? (entry !== undefined && sizes !== undefined && sizes.at >= at ? 'missing' : undefined),
      isConfigured: entry !== undefined,
      owner: entry?.user ?? owner,
      logins: entry?.logins ?? [],
      reader: entry?.reader,
      from: entry?.from ?? [...new Set(admitted)],
      extensions,
      rules,
      clients: sessions
        ?.filter(each => each.database === name)
        .map(each => `${each.count} of ${each.role} from ${each.address}`),
    };
  });
}

function isOfCluster(role: string): boolean {
  return role.startsWith('pgautofailover_');
}

export function selectedDatabase(
  input: DatabasesInput,
  {selected}: ScreenByName<'databases'>,
): DatabaseRow | undefined {
  const rows = databaseRows(input);
  return rows.find(({name}) => name === selected) ?? rows[0];
}
