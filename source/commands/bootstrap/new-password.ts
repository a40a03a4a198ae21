import {type NewPassword, usersOf} from '../../bootstrap/changes/application-password.ts';
import {applicationValue, passwordFault} from '../../bootstrap/files/application.ts';
import {databasesOf} from '../../bootstrap/files/desired-cluster.ts';
import type {BootstrapSettings} from '../../config/configuration.ts';
import {readTextFile} from '../../config/read-text-file.ts';
import {namedLogin} from '../../connect/named-login.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {type LineDialog, openControllingTerminal} from '../../terminal/line-dialog.ts';

/**
 * The user and the password that `change-application-password SOURCE` means. `source` is never printed, because somebody may have typed the password
 * itself. `random` is the password for the source `new`.
 */
export async function readNewPassword(
  settings: BootstrapSettings,
  {source, database, login}: {source: string; database?: string | undefined; login?: string | undefined},
  random: string,
  open: () => LineDialog | undefined = openControllingTerminal,
): Promise<Outcome<NewPassword>> {
  const named = namedLogin(settings, {database, login});
  if (!named.ok) return named;
  const user = named.value === undefined ? chooseUser(settings, database) : good(named.value.user);
  if (!user.ok) return user;
  const password = source === 'new' ? good(random) : await (source === 'ask' ? ask(user.value, open) : read(source));
  if (!password.ok) return password;
  const fault = passwordFault(password.value);
  return fault === undefined
    ? good({user: user.value, password: password.value})
    : bad('configuration', `the new password ${fault}`, {
        remedy: 'choose another one, or let pgaf choose: pgaf change-application-password new',
      });
}

function chooseUser(settings: BootstrapSettings, database: string | undefined): Outcome<string> {
  const all = databasesOf(settings);
  if (all.length === 0)
    return bad('configuration', 'the configuration has no `bootstrap.database`, so pgaf knows no application');
  const [user, ...others] = usersOf(all.filter(({name}) => name === (database ?? name)));
  if (user !== undefined && others.length === 0) return good(user);
  const wrong = user === undefined ? `the configuration has no database ${database}` : 'there are several applications';
  return bad('configuration', wrong, {remedy: `add ${all.map(({name}) => `--database ${name}`).join(' or ')}`});
}

async function read(file: string): Promise<Outcome<string>> {
  const text = await readTextFile(file === '-' ? '/dev/stdin' : file, 'the file');
  if (!text.ok)
    return bad('configuration', 'the source of the new password is no text file that pgaf can read', {
      remedy: 'write new, ask, the name of a file, or - for standard input; never the password itself',
    });
  const lines = text.value.replaceAll('\r\n', '\n').trim();
  return good(applicationValue(lines, 'PGPASSWORD') ?? lines);
}

async function ask(user: string, open: () => LineDialog | undefined): Promise<Outcome<string>> {
  const dialog = open();
  if (dialog === undefined)
    return bad('configuration', 'pgaf cannot ask for the password without a terminal', {
      remedy: 'put it into a file: pgaf change-application-password FILE',
    });
  try {
    const first = await dialog.question(`New password of ${user}: `, {hidden: true});
    if (first === undefined) return bad('cancelled', 'no password was typed; nothing was changed');
    const second = await dialog.question('The same again: ', {hidden: true});
    return first === second ? good(first) : bad('cancelled', 'the two passwords differ; nothing was changed');
  } finally {
    dialog.close();
  }
}
