/** What `npm run COMMAND -- NAME` runs, and one job of the nightly workflow. */
export type Part = {
  command: 'test:all' | 'test:soak' | 'bench';
  name: string;
  /** An estimate for two cores, once the images are cached. */
  minutes: number;
  /** Patterns as in suites.ts. In `test:all`, the files that call `sharedLab` use one cluster, in this order. */
  files: readonly string[];
  /** The value of PGAF_JOURNEY. */
  journey?: 'newest' | 'systemd';
};

/** It also has every file of `npm test` and `npm run test:slow`. */
export const localPart: Part = {command: 'test:all', name: 'local', minutes: 15, files: ['serve/night-embedded']};

export const parts: readonly Part[] = [
  localPart,
  {command: 'test:all', name: 'journey', minutes: 22, files: ['journey/*.lab']},
  {command: 'test:all', name: 'journey-17', minutes: 35, files: ['journey/*.lab'], journey: 'newest'},
  {command: 'test:all', name: 'systemd', minutes: 20, files: ['journey/systemd/*.lab'], journey: 'systemd'},
  {
    command: 'test:all',
    name: 'upgrades',
    minutes: 26,
    files: [
      'monitor/monitor.lab',
      'elections/*.lab',
      'upgrade/proof.lab',
      'bootstrap/files/*.lab',
      'programs/repair-statements.lab',
      'soak/hung-keeper.lab',
      'router/rules.lab',
      'upgrade/{lifecycle,previous-release}.lab',
    ],
  },
  {
    command: 'test:all',
    name: 'operations',
    minutes: 11,
    files: [
      'commands/status/status.lab',
      'commands/{config/config-check,status/problems}.lab',
      'robot/{console,lifeline}.lab',
      'commands/{on-call,act/act}.lab',
      '{docker,postgres}/**/*.lab',
      'actions/every-action-by-keys.lab',
      'actions/sessions/sessions.lab',
    ],
  },
  {command: 'test:all', name: 'routers-s3', minutes: 12, files: ['router/router.lab', 'backup/s3-15.lab']},
  {
    command: 'test:all',
    name: 'layouts',
    minutes: 13,
    files: ['lab/two.lab', 'bootstrap/rebuild.lab', 'recovery/move-monitor.lab'],
  },
  {command: 'test:all', name: 'foreign', minutes: 13, files: ['lab/foreign.lab', 'contract/contract.lab']},
  {command: 'test:soak', name: 'emergencies', minutes: 50, files: ['journey/emergencies/*.lab']},
  {command: 'test:soak', name: 'disasters', minutes: 50, files: ['journey/disasters/*.lab']},
  {command: 'test:soak', name: 'hard-elections', minutes: 15, files: ['journey/elections/*.lab']},
  {command: 'test:soak', name: 'hard-elections-17', minutes: 20, files: ['journey/elections/*.lab'], journey: 'newest'},
  {command: 'test:soak', name: 'new-episodes', minutes: 68, files: ['soak/one-hour.lab']},
  {
    command: 'test:soak',
    name: 'elections',
    minutes: 64,
    files: ['soak/saved.lab', 'actions/primary/stuck-election-*.lab'],
  },
  {
    command: 'test:soak',
    name: 'refusals',
    minutes: 45,
    files: ['actions/{actions,mistakes/mistakes}.lab'],
  },
  {command: 'test:soak', name: 'backups', minutes: 55, files: ['backup/{archiving,backup,schedule}.lab']},
  {command: 'test:soak', name: 'accidents', minutes: 45, files: ['undo/undo-17.lab', 'cluster/application.lab']},
  {
    command: 'test:soak',
    name: 'bootstraps',
    minutes: 50,
    files: ['bootstrap/{bootstrap,interrupted,update}.lab'],
  },
  {
    command: 'test:soak',
    name: 'first-days',
    minutes: 63,
    files: ['connect/first-write.lab', 'bootstrap/watchers/anywhere.lab'],
  },
  {
    command: 'test:soak',
    name: 'lost-vms',
    minutes: 50,
    files: ['recovery/{new-address,other-losses}.lab', 'bootstrap/quick/{name-server,settings}.lab'],
  },
  {
    command: 'test:soak',
    name: 'clients',
    minutes: 67,
    files: ['connect/{examples,frameworks}.lab', 'router/{dead-peers,logins,pool,pool-clients,troubles}.lab'],
  },
  {
    command: 'test:soak',
    name: 'consoles',
    minutes: 45,
    files: [
      'robot/{remote,session}.lab',
      '{logs/sources/container-log,serve/metrics/prometheus}.lab',
      'robot/solve-others.robot',
      'install/documented-commands',
    ],
  },
  {
    command: 'test:soak',
    name: 'repairs',
    minutes: 35,
    files: ['lab/bridge.lab', 'programs/repairs.lab', 'upgrade/without-checksums.lab'],
  },
  {
    command: 'test:soak',
    name: 'long-upgrades',
    minutes: 58,
    files: ['upgrade/{story,two-nodes,upgrade}.lab', 'router/pool-upgrade.lab'],
  },
  {command: 'test:soak', name: 'broken-upgrades', minutes: 65, files: ['upgrade/{killed,lost-vm}.lab']},
  {command: 'test:soak', name: 'extensions', minutes: 47, files: ['upgrade/extensions.lab']},
  {command: 'bench', name: 'watched', minutes: 15, files: ['monitor/watched-switchovers.lab']},
  {command: 'bench', name: 'verdicts', minutes: 56, files: ['lab/truth/{machines,servers}.lab']},
  {command: 'bench', name: 'slowdowns', minutes: 70, files: ['load/{invented,no-alarm}.lab']},
  {command: 'bench', name: 'small-disk', minutes: 40, files: ['backup/watchers/small-disk.lab']},
  {command: 'bench', name: 'failover-time', minutes: 30, files: ['journey/benchmarks/failovers.lab']},
  {command: 'bench', name: 'commands', minutes: 20, files: ['journey/benchmarks/commands.lab']},
  {command: 'bench', name: 'patroni', minutes: 20, files: ['journey/benchmarks/patroni.lab']},
  {command: 'bench', name: 'idle-cpu', minutes: 10, files: ['journey/benchmarks/idle-cpu.lab']},
  {command: 'bench', name: 'backup-cpu', minutes: 25, files: ['journey/benchmarks/backup-cpu.lab']},
  {command: 'bench', name: 'large-database', minutes: 55, files: ['journey/benchmarks/large-database.lab']},
];

/** Each night has all of `test:all`, and a seventh of the other parts. Sunday is 0. */
export function partsOfNight(weekday: number): readonly Part[] {
  return parts.filter(({command}, index) => command === 'test:all' || index % 7 === weekday);
}
