import {posix} from 'node:path';
import {fewNames} from '../../text/words.ts';
import type {BootstrapPlan} from './plan.ts';
import {type BootstrapStep, formatRestored} from './step.ts';
import {serverParts, unknownValue} from './step-text.ts';
import {createExtensionText} from './steps/extension-steps.ts';

/** Summarizes a plan in about ten sentences, for the user who has to confirm it. `bootstrapPlanLines` lists the files and commands. */
export function planSentences(
  {steps}: Pick<BootstrapPlan, 'steps'>,
  allHosts: readonly string[] = [],
): readonly string[] {
  const isNew =
    steps.some(step => step.kind === 'file' && step.path.endsWith('/gate.sh') && step.before === undefined) &&
    steps.some(step => step.kind === 'container' && step.waitsFor === 'primary');
  return [...Map.groupBy(steps, groupOf).values()].flatMap(([first, ...others]) =>
    first === undefined
      ? []
      : [
          ...(isNew && isRoutine(first) ? [] : [sentenceOf(first, [first, ...others], allHosts)]),
          ...lossSentences([first, ...others]),
        ],
  );
}

/** Whether every new cluster has this step, which writes a file, a password, a rule or a setting. The summary of a new cluster leaves it to the details. */
function isRoutine(step: BootstrapStep): boolean {
  if (step.kind === 'router') return step.secret !== undefined;
  if (step.kind === 'server') return !step.what.startsWith(createExtensionText);
  if (step.kind === 'file') return step.before === undefined;
  if (step.kind === 'setting') return step.timeouts === undefined;
  return ['secrets', 'pgpass', 'password', 'application', 'guard'].includes(step.kind);
}

/** One sentence for each value that the steps change, with all containers that it affects. */
export function lossSentences(steps: readonly BootstrapStep[]): readonly string[] {
  const losses = steps.flatMap(step =>
    step.kind === 'server'
      ? (step.losses ?? []).map(loss => ({loss, container: partOf(step.what).container ?? step.host}))
      : [],
  );
  return [...Map.groupBy(losses, ({loss}) => loss)].map(
    ([loss, all]) => `On ${fewNames(all.map(({container}) => container).toSorted())}: ${loss}.`,
  );
}

/** Sentences on the differences that a bootstrap leaves to another command. Each names that command. */
export function laterSentences({
  renewals,
  drift,
  notes = [],
  waitingExtensions = [],
  waitingSettings = [],
}: Pick<BootstrapPlan, 'renewals' | 'drift' | 'notes' | 'waitingExtensions' | 'waitingSettings'>): readonly string[] {
  return [
    ...notes,
    ...[...Map.groupBy(renewals, ({reason}) => reason)].map(([reason, all]) => {
      const names = fewNames(all.map(({container}) => container));
      const need = all.length === 1 ? 'needs a new container' : 'need new containers';
      return `${all[0]?.keepsContainer ? `On ${names}, ${reason}` : `${names} ${need} (${reason})`}: \`pgaf apply --rolling\``;
    }),
    ...[...waitingExtensions, ...waitingSettings].map(each => `${each}: \`pgaf apply --rolling\``),
    ...drift,
  ];
}

/** Sorts names in natural order: vm2 before vm10. */
export function inOrder(names: readonly string[]): readonly string[] {
  return names.toSorted((one, other) => one.localeCompare(other, 'en', {numeric: true}));
}

/** The key by which steps are grouped. All steps of a group share one sentence in the summary. */
function groupOf(step: BootstrapStep): string {
  switch (step.kind) {
    case 'file':
      return step.before === undefined ? 'new files' : 'changed files';
    case 'secrets':
    case 'pgpass':
    case 'password':
      return 'passwords';
    case 'pull':
    case 'build':
    case 'own-image':
      return `new image ${step.image}`;
    case 'check-image':
      return `new image ${step.needs.image}`;
    case 'database':
      return `database ${step.database.name} ${step.database.user}`;
    case 'image':
      return `image from ${step.from}`;
    case 'container':
      return `container ${step.waitsFor}`;
    case 'server':
      return partOf(step.what).what;
    case 'command':
      return `${step.host} ${step.title}`;
    case 'setting':
      return step.timeouts === undefined ? step.kind : 'timeouts';
    case 'router':
    case 'archive':
    case 'firewall':
      return step.summary;
    default:
      return step.kind;
  }
}

function sentenceOf(first: BootstrapStep, steps: readonly BootstrapStep[], allHosts: readonly string[]): string {
  const names = inOrder([...new Set(steps.map(({host}) => host))]);
  const hosts = names.length > 1 && names.length === allHosts.length ? 'every host' : fewNames(names);
  const each = <T>(value: (step: BootstrapStep) => readonly T[]) => [...new Set(steps.flatMap(value))];
  const paths = () => inFolders(each(step => ('path' in step ? [step.path] : [])));
  const containers = fewNames(each(step => (step.kind === 'container' ? [`${step.container} on ${step.host}`] : [])));
  switch (first.kind) {
    case 'file':
      return `${first.before === undefined ? 'Write' : 'Change'} ${paths()} on ${hosts}.`;
    case 'build':
      return `Build ${first.image} on ${hosts}, in a few minutes.`;
    case 'check-image':
      return `Check ${first.needs.image}.`;
    case 'pull':
      return `Pull ${first.image} on ${hosts}, and check it.`;
    case 'image':
      return `Copy ${first.image} from ${first.from} to ${names.length > 1 && names.length === allHosts.length - 1 ? 'the other hosts' : hosts}.`;
    case 'own-image':
      return `Copy ${first.image} from this machine to ${hosts}, and check it.`;
    case 'secrets':
    case 'pgpass':
    case 'password':
      if (steps.every(({kind}) => kind === 'pgpass'))
        return `Give the containers on ${hosts} the passwords of the cluster, which stay the same.`;
      return `Set the passwords of the cluster, and keep them on ${hosts}.`;
    case 'container':
      if (first.argv.includes('--force-recreate')) return `Recreate ${containers}, which has never started.`;
      if (first.waitsFor === 'primary') return `Start ${containers}, and wait until it accepts writes.`;
      if (first.waitsFor === 'node')
        return `Start ${containers}, which ${steps.length === 1 ? 'joins as a standby' : 'join as standbys'}.`;
      return `Start the monitor, ${containers}.`;
    case 'folder':
      return `Give ${paths()} on ${hosts} to the user of the image.`;
    case 'restore':
      return `Restore ${formatRestored(first)} into ${first.container} on ${first.host}.`;
    case 'server': {
      const {what} = partOf(first.what);
      const of = each(step => (step.kind === 'server' ? [partOf(step.what).container] : [])).filter(
        container => container !== undefined,
      );
      return of.length === 0 ? `On ${hosts}: ${what}.` : `${what} of ${fewNames(of)}.`;
    }
    case 'guard':
      return `Install the election guard on ${first.container}; nothing restarts.`;
    case 'database':
      if (first.database.actsFor !== undefined)
        return `Let the user ${first.database.user} act as ${first.database.actsFor}, the owner of ${first.database.name}.`;
      if (first.database.readsFor !== undefined)
        return `Let the user ${first.database.user} read the database ${first.database.name}.`;
      return `Create the user ${first.database.user} and the database ${first.database.name}.`;
    case 'application':
      return `Write ${paths()} for the application on ${hosts}${first.keepsPassword ? ', with the same password' : ''}.`;
    case 'command':
      return `On ${first.host}: ${first.title}.`;
    case 'router':
    case 'archive':
    case 'firewall':
      return first.summary.replace('HOSTS', hosts);
    case 'setting':
      if (first.timeouts !== undefined) return `${timeoutsSentence(steps)} ${first.timeouts.effect}`;
      return `Set ${each(step => (step.kind === 'setting' ? [`${step.what} to ${step.to}${step.from === unknownValue ? '' : ` (was ${step.from})`}`] : [])).join(', ')}.`;
  }
}

/** The sentence for the steps that set timeouts. Containers with the same change are named together. */
function timeoutsSentence(steps: readonly BootstrapStep[]): string {
  const settings = steps.filter(step => step.kind === 'setting');
  const changes = Map.groupBy(settings, ({from, to}) => (from === unknownValue ? to : `${to} (was ${from})`));
  const parts = [...changes].map(
    ([change, all]) => `of ${all.map(({timeouts}) => timeouts?.container).join(', ')} to ${change}`,
  );
  return `Set the failover timeouts ${parts.join(', and those ')}.`;
}

/** Lists file paths. If all are in one folder, that folder is named only once. */
function inFolders(paths: readonly string[]): string {
  const [folder, ...others] = new Set(paths.map(each => posix.dirname(each)));
  return paths.length > 1 && others.length === 0
    ? `${fewNames(paths.map(each => posix.basename(each)))} in ${folder}`
    : fewNames(paths);
}

/** Splits the title of a `server` step into the change and the container. */
function partOf(what: string): {what: string; container: string | undefined} {
  const part = Object.values(serverParts).find(each => what.startsWith(`${each} `));
  const container = part && what.slice(part.length).split(' ')[1];
  if (container === undefined) return {what, container};
  return {what: part === serverParts.parameters ? 'Set the parameters' : 'Write the lines for pg_hba.conf', container};
}
