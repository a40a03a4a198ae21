/** Commands that are easily confused, each with the situation that it is for. */
export const similarCommands: readonly Readonly<Record<string, string>>[] = [
  {
    repair: 'triage has found something, and proposes a fix',
    reclone: 'a standby is broken, and its VM works',
    'replace-node': 'a new VM takes the place of a lost one',
    recover: "the monitor's VM is lost, or two VMs are",
    undo: 'a statement destroyed data, and the cluster runs',
    restore: 'all data is lost, or you want a copy from a backup',
  },
  {
    switchover: 'the primary is healthy, and should move',
    failover: 'the primary is unhealthy, and was not replaced',
  },
  {
    apply: 'you have edited the configuration',
    update: 'a minor version of PostgreSQL, or a newer pgaf on the VMs',
    upgrade: 'a major version of PostgreSQL',
  },
  {
    reload: 'a changed file should take effect, without a restart',
    restart: 'only PostgreSQL of one node',
    'container restart': 'the whole container of one node',
    'rolling-restart': 'all nodes or their VMs, one after the other',
  },
  {
    'maintenance on': 'a node leaves service, and its VM keeps running',
    'outage begin': 'a VM will reboot or be off',
  },
  {
    drop: 'one node leaves the cluster, and keeps its data',
    'cold stop': 'all nodes stop, and keep their data',
    teardown: 'the cluster and its data are deleted',
  },
];
