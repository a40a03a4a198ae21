/** The name of a setting that is written as `name=value`. */
function nameIn(setting: string): string {
  return setting.split('=', 1).join().toLowerCase();
}

export function valueIn(settings: readonly string[], name: string): string | undefined {
  return settings.findLast(each => nameIn(each) === name.toLowerCase())?.slice(name.length + 1);
}

/** People set this to stop the writes before they move a database. */
const freezing = 'default_transaction_read_only';

/** Keeps the last value of each setting. */
export function mergedSettings(settings: readonly string[]): readonly string[] {
  const last = new Map(settings.map(each => [nameIn(each), each]));
  last.delete(freezing);
  return [...last.values()];
}

/** The settings of the source's server that the cluster's server has not. One locale has several spellings. */
export function differingSettings(source: readonly string[], cluster: readonly string[]): readonly string[] {
  const plain = (setting: string) => setting.replace(/\.utf-?8$/i, '').replace(/=Etc\/UTC$/, '=UTC');
  return source.filter(each => !cluster.map(plain).includes(plain(each)));
}

/** The settings of the application's role for the user that takes its place. `"$user"` in a search path was the schema of the old name. */
export function renamedSettings(
  settings: readonly string[],
  names: ReadonlyMap<string, string>,
  ownSchema: {name: string; searchPath: string} | undefined,
): readonly string[] {
  const role = names.get(valueIn(settings, 'role') ?? '');
  const path = valueIn(settings, 'search_path') ?? ownSchema?.searchPath ?? '';
  return mergedSettings([
    ...settings,
    ...(role === undefined ? [] : [`role=${role}`]),
    ...(ownSchema !== undefined && path.includes('$user')
      ? [`search_path=${path.replace(/"?\$user"?/, () => ownSchema.name)}`]
      : []),
  ]);
}
