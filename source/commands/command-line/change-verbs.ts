import {exitMeanings} from './exit-status.ts';
import {actionOptions, type OptionValues, text, toggle} from './options.ts';

/** The options of every verb. */
export const verbOptions = {
  ...actionOptions,
  force: toggle(
    'accept a loss that the plan names, or else override the lock of another console; run without the audit log if it fails',
  ),
};

const rolling = toggle('recreate running containers one after the other, where a change needs it');

function verb<Own extends OptionValues>(
  usage: string,
  help: string,
  own: Own,
  ...examples: readonly (readonly [string, string?])[]
) {
  return {usage, help, options: {...own, ...verbOptions}, examples, exits: exitMeanings.bootstrap};
}

const keeps = {keepPassword: toggle('the application keeps its password')};

/** The changes of a cluster, each under its own name. Every one is a command of the console too. */
export const changeVerbs = {
  bootstrap: verb(
    'bootstrap',
    'create the cluster that the configuration describes',
    {},
    ['pgaf bootstrap --plan', 'see what it would do, and change nothing'],
    ['pgaf bootstrap'],
  ),
  apply: verb(
    'apply [--rolling] [--change-addresses] [--remove-access]',
    'bring the cluster in line with the configuration',
    {
      rolling,
      changeAddresses: toggle('register the nodes and the monitor at the addresses in the configuration'),
      removeAccess: toggle('lock out connected clients and routers that are no longer in the configuration'),
    },
    ['pgaf apply --dry-run', 'see what differs, and change nothing'],
    ['pgaf apply --rolling', 'also what needs new containers, such as another image'],
  ),
  update: verb('update', 'give one container after the other a fresh image, and update pgaf on the VMs', {}, [
    'pgaf update',
  ]),
  restore: verb(
    'restore BACKUP [--at TIME] [--keep-password]',
    'create the cluster again with the data of a backup',
    {
      ...keeps,
      at: text('TIME', 'point-in-time recovery: restore the archive to this time, such as "2026-12-20 03:00"'),
    },
    ['pgaf restore latest'],
    ['pgaf restore 2026-12-20T104120Z', 'a name of `pgaf backup list`, or a directory'],
    ['pgaf restore latest --at 2026-12-20T03:00', 'point-in-time recovery from the archive'],
  ),
  'change-passwords': verb(
    'change-passwords [--keep-password]',
    'change all passwords; the application then needs its new one',
    keeps,
    ['pgaf change-passwords'],
    ['pgaf change-passwords --keep-password', "only the cluster's own"],
  ),
  'change-application-password': verb(
    'change-application-password SOURCE [--database NAME] [--login NAME]',
    'change only the password of the application; SOURCE is new, ask, or a file that has it',
    {
      database: text('NAME', 'the database of that application, if there are several'),
      login: text('NAME', 'a login other than the owner'),
    },
    ['pgaf change-application-password new', 'pgaf chooses one'],
    ['pgaf change-application-password ask', 'you type it'],
  ),
  'enable-tls': verb(
    'enable-tls [--rolling]',
    'turn on or strengthen TLS without downtime, as `ssl` of the configuration says',
    {rolling},
    ['pgaf enable-tls'],
  ),
  'add-node': verb('add-node NODE [--rolling]', 'create a node that you have added to the configuration', {rolling}, [
    'pgaf add-node pg_node4',
  ]),
  'replace-node': verb('replace-node NODE', 'create a node again after its VM was lost, or has lost its data', {}, [
    'pgaf replace-node pg_node2',
  ]),
  'move-monitor': verb(
    'move-monitor [--rolling]',
    'move the monitor to the host that the configuration names',
    {rolling},
    ['pgaf move-monitor'],
  ),
  'rebuild-monitor': verb(
    'rebuild-monitor [--rolling]',
    'create a lost or outdated monitor again; the nodes keep running',
    {rolling},
    ['pgaf rebuild-monitor'],
  ),
  recover: verb(
    'recover [--vm-is-off]',
    "continue without the monitor's VM, or two VMs: promote a standby if needed, create a monitor",
    {vmIsOff: toggle('you state that each lost VM is off, and accept that commits may be lost')},
    ['pgaf recover --dry-run', 'see whether a commit would be lost'],
    ['pgaf recover'],
  ),
  teardown: verb('teardown CLUSTER', 'delete a cluster with its data, passwords and files', {}, [
    'pgaf teardown orders --dry-run',
    'see what would be deleted',
  ]),
};

export type ChangeVerb = keyof typeof changeVerbs;

export function isChangeVerb(word: string): word is ChangeVerb {
  return Object.hasOwn(changeVerbs, word);
}
