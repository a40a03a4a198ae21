import {isOwner, loginsOf} from '../bootstrap/files/desired-cluster.ts';
import type {ApplicationDatabase, BootstrapSettings} from '../config/configuration.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';

/** The options that choose a login. */
export type LoginOptions = {database?: string | undefined; login?: string | undefined; reader?: boolean};

/** The login that `--login` or `--reader` names. Undefined without these options. */
export function namedLogin(
  settings: BootstrapSettings,
  {database, login, reader = false}: LoginOptions,
): Outcome<ApplicationDatabase | undefined> {
  if (login === undefined && !reader) return good(undefined);
  const all = loginsOf(settings);
  const meant = database ?? (login === undefined ? all.find(isOwner)?.name : undefined);
  const fitting = all.filter(({name, readsFor}) => name === (meant ?? name) && (!reader || readsFor !== undefined));
  const found = fitting.find(({user}) => user === (login ?? user));
  if (found !== undefined) return good(found);
  if (fitting.length > 0)
    return bad('configuration', `${meant ?? 'the configuration'} has no login ${login}`, {
      remedy: `type one of ${[...new Set(fitting.map(({user}) => user))].join(', ')}`,
    });
  return bad('configuration', `this database has no ${reader ? 'read-only ' : ''}login`, {
    remedy: `add one in the console: u, then A${reader ? '. Or add `reader: NAME` to the database, and type `pgaf apply`' : ''}`,
  });
}
