import {networkInterfaces} from 'node:os';
import {innerBridge, isLinkLocal, isLoopback} from '../../cluster/setup/network.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {DiscoveredHost} from '../discovered-host.ts';
import type {Questionnaire} from '../questions.ts';
import {isLocal} from './addresses.ts';
import {askForArchive} from './archive.ts';
import type {NewClusterChoices} from './choices.ts';

/** Lets this machine fetch the backups of the cluster in a configuration file. Resolves with the message for the user. */
export type FetchInstaller = (cluster: {name: string; file: string}) => Promise<Outcome<string>>;

type OutsideCopy = Pick<NewClusterChoices, 'archive' | 'isFetched'>;

/** Why this machine cannot be the place outside the VMs; undefined if it can. */
export function whyNotHere(hosts: readonly DiscoveredHost[], install: FetchInstaller | undefined): string | undefined {
  const own = Object.values(networkInterfaces()).flatMap(each => each?.map(({address}) => address) ?? []);
  const isThisMachine = (host: DiscoveredHost) =>
    (isLocal(host) && (host.settings?.port ?? 22) === 22) ||
    host.network?.interfaces.some(
      ({name, address}) =>
        own.includes(address) && !innerBridge.test(name) && !isLoopback(address) && !isLinkLocal(address),
    );
  if (hosts.some(isThisMachine)) return 'this machine is one of the VMs';
  return install === undefined ? 'this machine has no systemd or launchd for a timer' : undefined;
}

/** Asks where the data survives the loss of all VMs. Enter never means "nowhere". */
export async function askForOutsideCopy(
  ask: Questionnaire,
  obstacle: string | undefined,
  before?: OutsideCopy,
): Promise<OutsideCopy> {
  const places = [...(obstacle === undefined ? ['here'] : []), 'bucket', 'none'];
  const lines = [
    'The loss of all VMs loses their backups too. Where should a copy be?',
    obstacle === undefined
      ? '  here:    this machine fetches the newest backup daily, and after sleep'
      : `  (not here: ${obstacle})`,
    '  bucket:  an archive in S3, which lacks at most the last minute',
    '  none:    nowhere',
  ];
  ask.say(`\n${lines.join('\n')}\n`);
  const usual = before?.archive !== undefined ? 'bucket' : obstacle === undefined ? 'here' : '';
  const place = await ask.text(`Copy outside the VMs (${places.join(', ')})`, usual, typed =>
    places.includes(typed) ? undefined : `type one of ${places.join(', ')}`,
  );
  return {
    archive: place === 'bucket' ? await askForArchive(ask, before?.archive) : undefined,
    isFetched: place === 'here',
  };
}

/** Installs the timer, until that has worked or the user has typed "none". Returns what is left to say. */
export async function startFetching(
  ask: Questionnaire,
  install: FetchInstaller,
  cluster: {name: string; file: string},
): Promise<string> {
  for (;;) {
    const installed = await ask.during(install(cluster));
    if (installed.ok) return installed.value.split('\n').map(safeLine).join('\n');
    const {message, remedy} = installed.problem;
    const lines = [`This machine cannot fetch the backups: ${message}`, ...(remedy ? [`  -> ${remedy}`] : [])];
    ask.say(`\n${lines.map(safeLine).join('\n')}\n`);
    const answer = await ask.text('Enter tries again. Or type none, for no copy outside the VMs', '', typed =>
      typed === '' || typed === 'none' ? undefined : 'press Enter, or type none',
    );
    if (answer === 'none') return 'No copy is outside the VMs. `pgaf backup fetch` tries again.';
  }
}
