/** The rows of Safety, each with the commands of the menu that close its gaps. */
export const safetyTopics = [
  {id: 'vm', subject: 'failover', condition: 'one VM is lost', tasks: ['triage', 'events', 'install-guard']},
  {id: 'undo', subject: 'undo', condition: 'data is deleted', tasks: ['undo', 'backup']},
  {
    id: 'restore',
    subject: 'backups',
    condition: 'a restore is due',
    tasks: ['backup', 'backup try', 'backup list', 'restore'],
  },
  {
    id: 'outside',
    subject: 'off-site copy',
    condition: 'all VMs are lost',
    tasks: ['backup fetch', 'backup', 'edit', 'archive backup', 'archive try', 'archive list'],
  },
  {
    id: 'alerts',
    subject: 'alerts',
    condition: 'nobody is looking',
    tasks: ['serve --test', 'silence', 'silence off', 'edit', 'apply'],
  },
  {id: 'routers', subject: 'routers', condition: 'the primary moves', tasks: ['map', 'renew-pools', 'apply']},
  {id: 'disk', subject: 'disk space', condition: 'a disk fills', tasks: ['disk']},
  {
    id: 'updates',
    subject: 'updates',
    condition: 'updates wait',
    tasks: ['rolling-restart --reboot', 'update', 'apply --rolling', 'upgrade --to --rehearse'],
  },
  {id: 'drift', subject: 'parameters', condition: 'settings drift', tasks: ['parameters', 'apply', 'rolling-restart']},
] as const;

export type SafetyTopic = (typeof safetyTopics)[number]['id'];
