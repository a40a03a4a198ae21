import type {BootstrapPlan} from '../bootstrap/plan/plan.ts';
import type {BootstrapStep} from '../bootstrap/plan/step.ts';
import {fewNames} from '../cluster/few-names.ts';

/** The steps of a plan in about ten sentences, for somebody who has to decide. Files and commands are in `planLines`. */
export function planSentences({steps}: Pick<BootstrapPlan, 'steps'>): readonly string[] {
  return [...Map.groupBy(steps, groupOf).values()].flatMap(([first, ...others]) =>
    first === undefined ? [] : [sentenceOf(first, [first, ...others])],
  );
}

/** What a bootstrap leaves to another command, which each line names. */
export function laterSentences({renewals, drift}: Pick<BootstrapPlan, 'renewals' | 'drift'>): readonly string[] {
  return [
    ...renewals.map(
      ({container, reason}) => `${container} needs a new container (${reason}): \`pgaf bootstrap --rolling\``,
    ),
    ...drift,
  ];
}

/** Names as a person counts them: vm2 before vm10. */
export function inOrder(names: readonly string[]): readonly string[] {
  return names.toSorted((one, other) => one.localeCompare(other, 'en', {numeric: true}));
}

/** Steps of one group share a sentence. */
function groupOf(step: BootstrapStep): string {
  switch (step.kind) {
    case 'file':
      return step.before === undefined ? 'new files' : 'changed files';
    case 'secrets':
    case 'pgpass':
    case 'password':
      return 'passwords';
    case 'image':
      return `image from ${step.from}`;
    case 'container':
      return `container ${step.waitsFor}`;
    case 'server':
      return partOf(step.what).what;
    case 'command':
      return `${step.host} ${step.title}`;
    default:
      return step.kind;
  }
}

function sentenceOf(first: BootstrapStep, steps: readonly BootstrapStep[]): string {
  const hosts = fewNames(inOrder([...new Set(steps.map(({host}) => host))]));
  const each = <T>(value: (step: BootstrapStep) => readonly T[]) => [...new Set(steps.flatMap(value))];
  const paths = () => each(step => ('path' in step ? [step.path] : []));
  const containers = fewNames(each(step => (step.kind === 'container' ? [`${step.container} on ${step.host}`] : [])));
  switch (first.kind) {
    case 'file':
      return `${first.before === undefined ? 'Write' : 'Change'} ${fewNames(paths())} on ${hosts}.`;
    case 'pull':
      return `Pull ${first.image} on ${hosts}.`;
    case 'image':
      return `Copy ${first.image} from ${first.from} to ${hosts}.`;
    case 'own-image':
      return `Copy ${first.image} from this machine to ${hosts}.`;
    case 'secrets':
    case 'pgpass':
    case 'password':
      return `Set the passwords of the cluster, and keep them on ${hosts} in files that only their owner can read.`;
    case 'container':
      if (first.waitsFor === 'primary') return `Start ${containers}, and wait until it accepts writes.`;
      if (first.waitsFor === 'node') return `Start ${containers}, which join as standbys.`;
      return `Start the monitor, ${containers}.`;
    case 'folder':
      return `Give ${fewNames(paths())} on ${hosts} to the user of the image.`;
    case 'restore':
      return `Restore the backup ${first.backup.name} into ${first.container} on ${first.host}.`;
    case 'server': {
      const {what} = partOf(first.what);
      const of = each(step => (step.kind === 'server' ? [partOf(step.what).container] : [])).filter(
        container => container !== undefined,
      );
      return of.length === 0 ? `On ${hosts}: ${what}.` : `${what} of ${fewNames(of)}.`;
    }
    case 'database':
      return `Create the user ${first.database.user} and the database ${first.database.name}.`;
    case 'application':
      return `Write the connection settings of the application to ${fewNames(paths())} on ${hosts}.`;
    case 'command':
      return `On ${first.host}: ${first.title}.`;
    case 'setting':
      return `Set ${fewNames(each(step => (step.kind === 'setting' ? [`${step.what} to ${step.to}`] : [])))}.`;
  }
}

/** What is changed of PostgreSQL, and in which container. */
function partOf(what: string): {what: string; container: string | undefined} {
  const [, part, container] = /^(pg_hba\.conf|parameters) of (\S+)/.exec(what) ?? [];
  if (container === undefined) return {what, container};
  return {what: part === 'parameters' ? 'Set the parameters' : 'Write the lines for pg_hba.conf', container};
}
