import {setTimeout as delay} from 'node:timers/promises';
import type {Action} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {failedBackup, workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {dockerOutput} from '../../docker/docker-problem.ts';
import {backupRequestFile} from '../../docker/watcher/watcher-volume.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {Collector} from '../../watch/collector.ts';
import {backupAction} from './backup-action.ts';

/** The attempt is over if no watcher has worked on a backup for this long. */
const patienceSeconds = 25;

/** Asks the leading watcher to take the failed backup again now. It is done when that watcher no longer reports the failure. */
export function retryBackup(
  cluster: ClusterConfiguration,
  {snapshot, host}: Pick<Collector, 'snapshot' | 'host'>,
): Action {
  const watchers = () => workingWatchers(snapshot().hosts);
  const leader = () => watchers().find(({lead}) => lead !== undefined);
  const newestBefore = leader()?.backup?.at ?? 0;
  // An automatic retry of the watcher can succeed while the dialog is open.
  function success(): Outcome<string> | undefined {
    const own = leader();
    const isNewer = (own?.backup?.at ?? 0) > newestBefore || cluster.backup?.archive !== undefined;
    const isMadeUp = own !== undefined && isNewer && failedBackup(snapshot().hosts) === undefined;
    return isMadeUp ? good(`the watcher on ${own.host} has taken a backup`) : undefined;
  }
  const meaning = ['the leading watcher takes the backup on the VMs now; writes continue'];
  const action = backupAction(
    cluster,
    {heading: 'Retry of the backup', title: 'take a backup on the VMs', meaning},
    async ({signal}) => {
      const already = success();
      if (already !== undefined) return already;
      const {name = '', docker = [], watcher} = cluster.hosts.find(each => each.name === leader()?.host) ?? {};
      const ran =
        watcher &&
        (await host(name)?.run(dockerExec(docker, watcher, ['touch', backupRequestFile]), {
          deadlineMs: 15_000,
          signal,
        }));
      const asked = ran ? dockerOutput(ran, {host: name, docker}) : bad('command-failed', 'no watcher leads');
      if (!asked.ok) return asked;
      for (let idle = 0; idle < patienceSeconds && !signal.aborted;) {
        await delay(1000);
        const taken = success();
        if (taken !== undefined) return taken;
        idle = leader()?.backupWork === 'takes' ? 0 : idle + 1;
      }
      return bad('command-failed', failedBackup(snapshot().hosts) ?? 'no watcher has reported a new backup');
    },
  );
  return {...action, available: mayChange};
}
