import type {Action, Situation, Step} from '../actions/action.ts';
import {isNotReadOnly} from '../actions/checks/availability.ts';
import {chooseSource} from '../backup/choose-source.ts';
import {bootstrapAction} from '../bootstrap/changes/bootstrap-action.ts';
import {stepwisePlan} from '../bootstrap/changes/plan-action.ts';
import type {PasswordChangeContext} from '../bootstrap/changes/requested-changes.ts';
import {type ClusterConfiguration, dockerByHost} from '../config/configuration.ts';
import {dockerOn} from '../docker/container-command.ts';
import type {ServingNode} from '../exec/node-session.ts';
import {type NodeContainer, nodePlaceOf} from '../exec/node-session.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import type {SshPrompter} from '../ssh/ask.ts';
import {quoteWord} from '../text/quoting.ts';
import type {Collector} from '../watch/collector.ts';

/** What an upgrade needs, whether a command or the console has started it. */
export type UpgradeContext = {
  configuration: ClusterConfiguration;
  collector: Collector;
  situation(): Situation;
  ask: SshPrompter;
  bootstrapWork(configuration: ClusterConfiguration): Promise<Outcome<PasswordChangeContext>>;
  /** Writes an image into the configuration file. Returns a sentence that says so, or which line to change. */
  configureImage(image: string): Promise<string>;
};

/** The primary, and the standby that a copy is taken from. */
export async function nodeContainers(
  work: UpgradeContext,
): Promise<Outcome<{primary: NodeContainer; standby: NodeContainer}>> {
  const {snapshot, assessment} = work.situation();
  const source = chooseSource(snapshot, assessment);
  if (!source.ok) return source;
  const {from, primary} = source.value;
  if (primary === undefined || from.role !== 'standby')
    return bad('postgres-down', 'an upgrade needs a primary and a healthy standby', {
      remedy: '`pgaf status` shows what is wrong',
    });
  const [first, second] = await Promise.all([placeOf(work, primary), placeOf(work, from)]);
  if (!first.ok) return first;
  return second.ok ? good({primary: first.value, standby: second.value}) : second;
}

export async function primaryContainer(work: UpgradeContext): Promise<Outcome<NodeContainer>> {
  const {snapshot, assessment} = work.situation();
  const source = chooseSource(snapshot, assessment);
  if (source.ok && source.value.primary !== undefined) return placeOf(work, source.value.primary);
  return bad('postgres-down', 'no node accepts writes', {remedy: '`pgaf status` shows what is wrong'});
}

function placeOf({configuration, collector}: UpgradeContext, node: ServingNode): Promise<Outcome<NodeContainer>> {
  return nodePlaceOf(node, {host: collector.host, docker: host => dockerOn(dockerByHost(configuration), host)});
}

type Part = {name: string; title: string; steps: readonly Step[]; message: string; meaning?: readonly string[]};

/** One part of an upgrade. */
export function upgradePart({name, title, steps, message, meaning = []}: Part): Action {
  return bootstrapAction(
    {
      id: 'upgrade',
      usage: 'upgrade',
      title: 'Upgrade',
      help: 'move the cluster to a newer major version',
      tier: 'service',
    },
    {
      available: isNotReadOnly,
      plan: situation => ({...stepwisePlan(situation, name, steps), meaning}),
      done: () => message,
    },
    title,
  );
}

export function commandLine(argv: readonly string[]): string {
  return argv.map(quoteWord).join(' ');
}
