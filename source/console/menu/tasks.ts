/** What a person wants to do, and the command line for it. Words in capitals are asked for. */
export type MenuTask = {
  title: string;
  line: string;
  /** The command exists only in the console, not in a shell. */
  isConsoleOnly?: true;
};

/** `node`: the tasks apply to the selected node. `more` has its rare tasks, and those that cannot run now. */
export type TaskSection = {title: string; node?: 'main' | 'more'; tasks: readonly MenuTask[]};

const task = (title: string, line: string): MenuTask => ({title, line});
const inConsole = (title: string, line: string): MenuTask => ({title, line, isConsoleOnly: true});

/** The menu, by situation. A task is left out where the prompt has no command for it, and a command without a task is listed with its help. */
export const taskSections: readonly TaskSection[] = [
  {
    title: 'WITH',
    node: 'main',
    tasks: [
      task('Start its container', 'container start NAME'),
      task('Return it to service', 'maintenance off NODE'),
      inConsole('Patch or reboot its VM', 'patch'),
      task('Take it out of service for a while', 'maintenance on NODE'),
      task('Make it the primary', 'promote NODE'),
      task('Copy its data again', 'reclone NODE'),
    ],
  },
  {
    title: 'WITH THE CLUSTER',
    tasks: [
      task('What is wrong?', 'triage'),
      task('Run the fix that triage proposes', 'repair'),
      inConsole('Backups, alerts, routers: is the data safe?', 'safety'),
      task('Connect an application', 'connect FRAMEWORK'),
      inConsole('Databases, users, addresses and extensions', 'databases'),
      inConsole("Show or change PostgreSQL's parameters", 'parameters'),
      task('A DROP, DELETE or UPDATE destroyed data', 'undo'),
      task('Who blocks whom? Cancel or end a session', 'sessions'),
      task('Move a healthy primary', 'switchover'),
      task('Reboot all VMs in turn', 'rolling-restart --reboot'),
    ],
  },
  {
    title: 'LOOK',
    tasks: [
      inConsole('Which queries are slow?', 'load'),
      inConsole('What fills the disks?', 'disk'),
      inConsole('Where do writes, reads and WAL flow?', 'map'),
      task('What has happened?', 'events'),
      task('Who has changed what?', 'audit'),
      inConsole('What do the logs of all containers say?', 'log:all'),
      task('What does this code or error mean?', 'explain CODE'),
      task('Play back the last 24 hours', 'replay'),
      inConsole('Write a post-mortem', 'report FILE'),
      inConsole('Write a support bundle', 'report BUNDLE --full'),
      task('Try every connection', 'config check'),
    ],
  },
  {
    title: 'CONNECT',
    tasks: [
      task('Connect a report or dashboard, read-only', 'connect FRAMEWORK --reader'),
      task('Connect with another login', 'connect FRAMEWORK --login USER'),
      task('Connect this laptop: open or close a tunnel', 'connect --tunnel'),
      task('Connect in another way: all addresses', 'connect --all'),
    ],
  },
  {
    title: 'DATABASES AND PARAMETERS',
    tasks: [
      inConsole('Add a database with its login', 'databases add NEW ADDRESS'),
      inConsole('Add a login that can write', 'databases login DATABASE LOGIN FROM'),
      inConsole('Add a read-only login', 'databases reader DATABASE READER'),
      inConsole('Allow a further address', 'databases address DATABASE ADDRESS'),
      inConsole('Add an extension', 'databases extension DATABASE EXTENSION'),
      task("Change the application's password", 'change-application-password SOURCE'),
      task('Change the password of another login', 'change-application-password SOURCE --login USER'),
      task('Import or migrate an existing database', 'import DUMP'),
      inConsole('Export a database', 'databases export DATABASE EXPORT'),
      inConsole('Copy a database for staging', 'databases copy DATABASE COPY'),
      inConsole('Change a parameter', 'parameters set PARAMETER VALUE WHEN'),
      inConsole('Reset a parameter', 'parameters reset PARAMETER WHEN'),
    ],
  },
  {
    title: 'BACKUPS AND ALERTS',
    tasks: [
      task('Take a backup to this machine', 'backup'),
      task('Fetch the newest backup to this machine daily', 'backup fetch'),
      task('Test a restore', 'backup try BACKUP'),
      task('List the backups', 'backup list'),
      task('Take a backup into the archive', 'archive backup'),
      task('Test a restore from the archive', 'archive try'),
      task('List the backups in the archive', 'archive list'),
      task('Send a test alert', 'serve --test'),
      task('Silence or mute alerts for a while', 'silence DURATION'),
      task('End the silence of alerts', 'silence off'),
    ],
  },
  {
    title: 'AFTER A LOSS',
    tasks: [
      task('Replace an unhealthy primary', 'failover'),
      task('A new VM takes the place of a lost one', 'replace-node NODE'),
      task("The monitor's VM is lost, or two VMs are", 'recover'),
      task("The monitor's data is lost or outdated", 'rebuild-monitor'),
      task('Create the cluster again from a backup', 'restore BACKUP'),
      task('Point-in-time recovery from the archive', 'restore latest --at TIME'),
      task('Start a cluster that is down', 'cold start'),
    ],
  },
  {
    title: 'CHANGE THE CLUSTER',
    tasks: [
      task('Create the cluster', 'bootstrap'),
      inConsole('Edit the configuration, and apply it', 'edit'),
      task('Apply the configuration', 'apply'),
      task('Apply it, also with restarts', 'apply --rolling'),
      task('Add a node that the configuration has', 'add-node NODE'),
      task('Move the monitor', 'move-monitor'),
      task('Change all passwords', 'change-passwords'),
      task('Turn on TLS', 'enable-tls'),
      task('Set how many standbys acknowledge a commit', 'set sync-standbys COUNT'),
      task("Renew the pools' connections", 'renew-pools'),
      task('Install the election guard on the monitor', 'install-guard'),
      task('Restart all containers in turn', 'rolling-restart'),
      task('Update to the newest minor version', 'update'),
      task('Rehearse a major upgrade', 'upgrade --to VERSION --rehearse'),
      task('Upgrade to a new major version', 'upgrade --to VERSION'),
      task('Roll back a major upgrade', 'upgrade --back'),
      task('Delete the old data of a major upgrade', 'upgrade --delete-old'),
      task('Stop the cluster', 'cold stop'),
      task('Delete the cluster with its data', 'teardown CLUSTER'),
    ],
  },
  {
    title: 'MORE WITH',
    node: 'more',
    tasks: [
      task('Open psql, read-only', 'psql NAME'),
      task('Open psql, to write', 'psql NAME --write'),
      task('Open a shell in its container', 'shell NAME'),
      task('Run pg_autoctl', 'autoctl NAME'),
      task('Run a program in its container', 'exec NAME -- PROGRAM'),
      task('Prepare its VM for an outage', 'outage begin NAME'),
      task('Return its VM to service after an outage', 'outage end NAME'),
      task('Restart its PostgreSQL', 'restart NODE'),
      task('Restart its pg_autoctl', 'restart-autoctl NODE'),
      task('Restart its container', 'container restart NAME'),
      task('Stop its container', 'container stop NAME'),
      task('Reload its configuration', 'reload NODE'),
      task('Set its candidate priority', 'set NODE priority PRIORITY'),
      task('Set its replication quorum', 'set NODE quorum on|off'),
      task('End its idle sessions', 'terminate NODE idle MINUTES'),
      task('End a stuck election with it', 'finish-election NODE'),
      task('Drop it from the cluster', 'drop NODE'),
      task('Drop it: it will never come back', 'drop NODE --lost'),
      task('Rejoin it after a drop', 'rejoin NODE'),
    ],
  },
];

/** The commands of the tasks that the key `c` offers. */
export const connectTasks: readonly string[] = ['connect', 'connect --reader', 'connect --tunnel', 'connect --all'];
