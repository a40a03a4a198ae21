/** Situations, and the commands for them. A test checks that each of them exists. */
export const commandGroups: readonly (readonly [situation: string, commands: readonly string[]])[] = [
  ['Try it on a simulated cluster', ['demo', 'drill']],
  ['Create a cluster, or find an existing one', ['config init', 'bootstrap']],
  ['Connect an application or a laptop', ['connect', 'psql']],
  ['What is wrong? What does this error mean?', ['status', 'triage', 'explain']],
  ['Run the fix that triage proposes', ['repair']],
  ['Who blocks whom? What do the logs say?', ['sessions', 'logs']],
  ['What has happened, and who did it?', ['events', 'audit', 'report', 'replay']],
  ['Move a healthy primary, or replace a sick one', ['switchover', 'failover']],
  ['Patch or reboot one VM, or all in turn', ['outage', 'rolling-restart']],
  ['A standby is broken: copy its data again', ['reclone']],
  ['A new VM takes the place of a lost one', ['replace-node']],
  ["The monitor's VM is lost, or two VMs are", ['recover']],
  ['A DROP, DELETE or UPDATE destroyed data', ['undo']],
  ['Take a backup, or create the cluster from one', ['backup', 'restore']],
  ['Change a parameter, a node or the passwords', ['apply', 'add-node', 'change-passwords']],
  ['A minor, or a major version of PostgreSQL', ['update', 'upgrade']],
  ['Stop the cluster, or delete it with its data', ['cold stop', 'teardown']],
];

/** The text of `pgaf --help`. It fits one screen of 80 columns and 24 rows. */
export function shortHelp(): string {
  return [
    'pgaf creates and operates a highly available PostgreSQL cluster on three VMs.',
    'Alone, it opens the console. A command that changes something asks first.',
    '',
    ...commandGroups.map(([situation, commands]) => `${situation.padEnd(47)}${commands.join(', ')}`),
    '',
    'pgaf help COMMAND   its options and examples, and commands that are like it',
    'pgaf help all       all commands, and options such as --config and --read-only',
  ].join('\n');
}
