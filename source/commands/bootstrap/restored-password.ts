import {usersOf} from '../../bootstrap/changes/application-password.ts';
import {databasesOf} from '../../bootstrap/files/desired-cluster.ts';
import type {BootstrapSettings} from '../../config/configuration.ts';
import {type LineDialog, openControllingTerminal} from '../../terminal/line-dialog.ts';

/** Asks whether the applications keep the passwords that they have in a backup. Undefined after ctrl-C. Without a terminal, they get new ones. */
export async function askToKeepPassword(
  settings: BootstrapSettings,
  open: () => LineDialog | undefined = openControllingTerminal,
): Promise<boolean | undefined> {
  const users = usersOf(databasesOf(settings));
  const dialog = users.length === 0 ? undefined : open();
  if (dialog === undefined) return false;
  try {
    dialog.say("With the backup's password, the application needs no change, but pgaf cannot\nshow it any more.\n");
    for (;;) {
      const answer = await dialog.question(`Keep the password of ${users.join(' and ')}? [Y/n] `);
      if (answer === undefined) return undefined;
      if (/^(y|yes|n|no)?$/i.test(answer.trim())) return !/^n/i.test(answer.trim());
    }
  } finally {
    dialog.close();
  }
}
