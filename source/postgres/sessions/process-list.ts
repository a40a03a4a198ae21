import {kindOf, type ServerSession, type SessionsReading} from '../../cluster/sessions/session.ts';

/** Prints the start time and title of every PostgreSQL process from /proc, as many images have no `ps`. A title shows client and activity. */
export const processesScript = `
for process in /proc/[0-9]*; do
  title=; read -r title <"$process/cmdline"
  case $title in postgres:*) read -r stat <"$process/stat" && set -- \${stat##*) } && echo "\${process#/proc/} \${20} $title" ;; esac
done 2>/dev/null; true`.trim();

/** Matches a process title as ps_status.c and postmaster.c write it: `postgres: CLUSTER_NAME: ROLE DATABASE ADDRESS(PORT) ACTIVITY`. */
const title = /^(\d+) (\d+) postgres: (?:.*?: )?(walsender )?(\S+) (?:(\S+) )?(?:\[local\]|(\S+)\(\d+\))(?: (.*))?$/;

export function parseProcesses(output: string): SessionsReading {
  const sessions = output.split('\n').flatMap((line): readonly ServerSession[] => {
    const [, pid, began, sender, role = '', database = '', address = 'local', activity = ''] =
      title.exec(line.trimEnd()) ?? [];
    if (pid === undefined) return [];
    const backendType = sender === undefined ? 'client backend' : 'walsender';
    // A title has no application name: any local session may be pg_autoctl, and any COPY may be pg_dump.
    const kind = activity.startsWith('COPY')
      ? 'backup'
      : kindOf({backendType, role, address, application: '', isOwner: true});
    const wait = / waiting for \S+$/.test(activity) ? 'IPC:SyncRep' : activity.endsWith(' waiting') ? 'Lock' : '';
    const state = activity.startsWith('idle') ? activity : 'active';
    return [
      {
        pid: Number(pid),
        began: Number(began),
        kind,
        role,
        application: '',
        address,
        database,
        state,
        wait,
        query: activity,

        transactionSeconds: null,
        stateSeconds: null,
        queryBegan: null,
        hasWritten: null,
        blocker: null,
        lock: null,
      },
    ];
  });
  return {
    source: 'processes',
    readAt: Math.max(0, ...sessions.map(({began}) => began)),
    sessions,
    maxConnections: null,
  };
}

/**
 * Sends SIGTERM, as pg_terminate_backend() does, to the processes $1 whose title still has the client $2 and ends with the activity $3. It skips a
 * process that started after the kernel tick $4, because that is a new process with a reused ID.
 */
export const terminateScript = `for p in /proc/$1; do t=; read -r t <$p/cmdline; case $t in postgres:*"$2("*") $3") [ $(cut -d" " -f22 $p/stat) -le $4 ] && kill \${p#/proc/};; esac; done; true`;
