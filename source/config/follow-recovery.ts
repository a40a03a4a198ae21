import type {ClusterNote} from '../cluster/readings/notes/cluster-note.ts';
import type {ClusterConfiguration} from './configuration.ts';

/**
 * Moves the monitor of a loaded configuration from a lost VM to the VM that a recovery has chosen, and says whether it has. So running consoles, the
 * watchers and the files of colleagues follow.
 */
export function followRecovery(
  {hosts}: Pick<ClusterConfiguration, 'hosts'>,
  {lost, monitorBeside}: ClusterNote,
): boolean {
  if (monitorBeside === undefined) return false;
  const from = hosts.find(({monitor}) => monitor !== undefined);
  const to = hosts.find(({node}) => node?.container === monitorBeside);
  const isLost = lost.some(({node}) => node === from?.node?.container);
  if (from?.monitor === undefined || to === undefined || from === to || !isLost) return false;
  to.monitor = from.monitor;
  delete from.monitor;
  return true;
}
