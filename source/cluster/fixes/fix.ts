import {typedWord} from '../../text/quoting.ts';
import {sentence} from '../../text/words.ts';

/** What to do about a finding: sentences, with the actions and commands that they name. `formatFix` turns a fix into text. */
export type Fix = string | readonly Part[];
type Part = string | FixStep | PgafCommand;

/** A command of pgaf that is no action on the cluster, such as `pgaf backup`. The key `!` does not start it. */
export type PgafCommand = {kind: 'pgaf'; line: string};

/** Something that a fix tells a person to type: an action of pgaf, or a command line for a host. */
export type FixStep = (ActionFixStep | CommandFixStep) & {use: Use};

/**
 * When to use an action or command of a fix. `now`: it can run at once, so the key `!` starts it. `case`: the user must first check a condition or do
 * some work. `look`: it only shows something.
 */
type Use = 'now' | 'case' | 'look';

export type ActionFixStep = {
  kind: 'action';
  action: keyof typeof actionForms | keyof typeof changeForms;
  /** The target of the action: a node, the monitor's container if the action allows that, or the backup of a restore. */
  node?: string;
  value?: number;
  options?: readonly string[];
  /** The recovery target of a restore. */
  at?: string;
  /** The action runs with `:force`, which overrides its checks. */
  isForced?: true;
  /** The action only makes the repair possible, so its finding stays. */
  isFirstStep?: true;
};

export type CommandFixStep = {
  kind: 'command';
  /** The host on which to run the command. Undefined if the container's host is not known. */
  host: string | undefined;
  line: string;
};

/** The actions that fixes name, by the identifiers of their kinds, and how they are typed. */
export const actionForms = {
  'cold-start': 'cold start',
  'container-restart': 'container restart NAME',
  'container-start': 'container start NAME',
  'finish-election': 'finish-election NAME',
  'install-guard': 'install-guard',
  'maintenance-off': 'maintenance off NAME',
  'maintenance-on': 'maintenance on NAME',
  'outage-end': 'outage end NAME',
  'set-priority': 'set NAME priority N',
  'set-sync-standbys': 'set sync-standbys N',
  cancel: 'cancel NAME N',
  'cancel-like': 'cancel NAME like N',
  drop: 'drop NAME',
  promote: 'promote NAME',
  reclone: 'reclone NAME',
  rejoin: 'rejoin NAME',
  reload: 'reload NAME',
  'renew-pools': 'renew-pools',
  restart: 'restart NAME',
  'restart-autoctl': 'restart-autoctl NAME',
  'rolling-restart': 'rolling-restart',
  switchover: 'switchover',
  terminate: 'terminate NAME N',
  'terminate-like': 'terminate NAME like N',
} as const;

/** The commands that look at the hosts before they have a plan. Only a person starts them, except to continue unfinished work. */
export const changeForms = {
  'add-node': 'add-node NAME',
  apply: 'apply',
  bootstrap: 'bootstrap',
  'change-passwords': 'change-passwords',
  'enable-tls': 'enable-tls',
  'rebuild-monitor': 'rebuild-monitor',
  recover: 'recover',
  'replace-node': 'replace-node NAME',
  restore: 'restore NAME',
  update: 'update',
} as const;

const forms = {...actionForms, ...changeForms};

/** Creates the part of a fix that names an action of pgaf. A drop comes only from `dropIfLost`. */
export function fixAction(
  action: Exclude<ActionFixStep['action'], 'drop'>,
  node?: string,
  more: Pick<ActionFixStep, 'value' | 'options' | 'at' | 'isForced' | 'isFirstStep'> = {},
): FixStep {
  return {kind: 'action', action, ...(node === undefined ? {} : {node}), ...more, use: 'now'};
}

/** Creates the part of a fix that names a command line for a host. */
export function fixCommand(host: string | undefined, line: string): FixStep {
  return {kind: 'command', host, line, use: 'now'};
}

/** Creates the part of a fix that names a read-only command line for a host. */
export function inspectionCommand(host: string | undefined, line: string): FixStep {
  return {...fixCommand(host, line), use: 'look'};
}

/** Creates the part of a fix that names such a command, from the words after `pgaf`. */
export function pgafCommand(...words: readonly string[]): Fix {
  return [{kind: 'pgaf', line: ['pgaf', ...words.map(typedWord)].join(' ')}];
}

/** Marks the moves of a fix as conditional: the user must check something first, so the key `!` does not start them. */
export function asConditional(fix: FixStep | Fix): Fix {
  return withFixSteps(partsOf(fix), move => (move.use === 'look' ? move : {...move, use: 'case'}));
}

/** A fix as a template: advice`Copy the data again: ${act('reclone', name)}`. */
export function advice(texts: TemplateStringsArray, ...values: readonly (number | FixStep | Fix)[]): Fix {
  return texts.flatMap((text, index) => {
    const value = values[index] ?? '';
    return [text, ...partsOf(typeof value === 'number' ? `${value}` : value)];
  });
}

/** Joins fixes with a separator, and leaves out duplicates. */
export function joinFixes(fixes: readonly Fix[], between: string): Fix {
  const different = new Map(fixes.map(fix => [formatFix(fix), fix]));
  return [...different.values()].flatMap((fix, index) => [...(index === 0 ? [] : [between]), ...partsOf(fix)]);
}

/** The fix as the text that the user reads. */
export function formatFix(fix: Fix): string {
  return partsOf(fix).reduce<string>((text, part) => {
    if (typeof part === 'string') return text + part;
    if (part.kind === 'pgaf') return `${text}\`${part.line}\``;
    const words = formatFixStep(part);
    return text + (text === '' || text.endsWith('. ') ? sentence(words) : words);
  }, '');
}

/** Formats an action or command of a fix: `:container start pg_node2`, or `on vm2: docker unpause pg_node2`. */
export function formatFixStep(move: FixStep): string {
  if (move.kind === 'command') return `on ${move.host ?? 'its host'}: ${move.line}`;
  const {action, node, value = '', options = [], at, isForced = false} = move;
  const words = forms[action].replaceAll(/\b(?:NAME|N)\b/g, word => (word === 'N' ? `${value}` : typedWord(node)));
  const target = at === undefined ? [] : ['--at', typedWord(at)];
  return `:${isForced ? 'force ' : ''}${[words, ...options.map(option => `--${option}`), ...target].join(' ')}`;
}

/** The actions and commands that a fix names, in their order. */
export function stepsOfFix(fix: Fix): readonly FixStep[] {
  return partsOf(fix).filter(isFixStep);
}

/** Returns the fix with each of its moves replaced by the result of `other`. */
export function withFixSteps(fix: Fix, other: (move: FixStep) => FixStep): Fix {
  return partsOf(fix).map(part => (isFixStep(part) ? other(part) : part));
}

/** Begins the fix with a capital letter. */
export function asSentence(fix: Fix): Fix {
  const [first = '', ...rest] = partsOf(fix);
  return [typeof first === 'string' ? sentence(first) : first, ...rest];
}

function isFixStep(part: Part): part is FixStep {
  return typeof part !== 'string' && part.kind !== 'pgaf';
}

export function partsOf(fix: FixStep | Fix): readonly Part[] {
  return typeof fix === 'string' || 'kind' in fix ? [fix] : fix;
}
