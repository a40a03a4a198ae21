import {access, lstat} from 'node:fs/promises';
import path from 'node:path';
import {bad, errorText, good, isMissing, type Outcome} from '../outcome/outcome.ts';
import {typedWord} from '../text/quoting.ts';

/** The places in which pgaf searches for the configuration. `file` is the value of --config. */
export type ConfigurationPlaces = {
  file?: string | undefined;
  workingDirectory: string;
  homeDirectory: string;
  environment: Readonly<Record<string, string | undefined>>;
  /** The account that runs pgaf. */
  userId?: number | undefined;
};

/** Finds the absolute path of the configuration file. The order is --config, `./pgaf.yaml`, `$XDG_CONFIG_HOME/pgaf/config.yaml`. */
export async function findConfiguration(places: ConfigurationPlaces): Promise<Outcome<string>> {
  const candidates = candidatesOf(places);
  const found = await firstPresent(candidates);
  if (!found.ok) return found;
  const [nearest = ''] = candidates;
  if (places.file === undefined && found.value === nearest && (await isOfStranger(nearest, places)))
    return bad('configuration', `${nearest} belongs to another account, and a configuration can run commands`, {
      remedy: 'if you trust it, add --config pgaf.yaml',
    });
  if (found.value !== undefined) return good(found.value);
  if (places.file !== undefined) {
    return bad('configuration', `there is no configuration at ${places.file}`, {
      remedy: `check the path given with --config, or write one: pgaf config init --config ${typedWord(places.file)}`,
    });
  }
  return bad('configuration', `there is no configuration: neither ${candidates.join(' nor ')} exists`, {
    remedy: 'run `pgaf config init` to write one, or name a file with --config FILE',
  });
}

/** Anybody can put a file into a directory such as /tmp. An owner that cannot be read is not trusted. */
async function isOfStranger(file: string, {userId, environment}: ConfigurationPlaces): Promise<boolean> {
  if (userId === undefined) return false;
  const trusted = [0, userId, Number(environment.SUDO_UID)];
  return lstat(file).then(
    ({uid}) => !trusted.includes(uid),
    () => true,
  );
}

/** Whether no configuration file exists. An unreadable file counts as existing. */
export async function lacksConfiguration(places: ConfigurationPlaces): Promise<boolean> {
  const found = await firstPresent(candidatesOf(places));
  return found.ok && found.value === undefined;
}

function candidatesOf(places: ConfigurationPlaces): readonly string[] {
  const {file, workingDirectory} = places;
  return file === undefined
    ? [path.join(workingDirectory, 'pgaf.yaml'), personalConfiguration(places)]
    : [path.resolve(workingDirectory, file)];
}

async function firstPresent(candidates: readonly string[]): Promise<Outcome<string | undefined>> {
  for (const candidate of candidates) {
    const outcome = await present(candidate);
    if (!outcome.ok) return outcome;
    if (outcome.value) return good(candidate);
  }
  return good(undefined);
}

/** The path of the user's own configuration: `$XDG_CONFIG_HOME/pgaf/config.yaml`, by default under ~/.config. */
export function personalConfiguration(places: Pick<ConfigurationPlaces, 'homeDirectory' | 'environment'>): string {
  const configured = places.environment.XDG_CONFIG_HOME;
  // The XDG specification says to ignore a relative path.
  const base =
    configured !== undefined && path.isAbsolute(configured) ? configured : path.join(places.homeDirectory, '.config');
  return path.join(base, 'pgaf', 'config.yaml');
}

async function present(file: string): Promise<Outcome<boolean>> {
  try {
    await access(file);
    return good(true);
  } catch (error) {
    if (isMissing(error)) return good(false);
    return bad('configuration', `${file} cannot be read: ${errorText(error)}`, {remedy: 'check its permissions'});
  }
}
