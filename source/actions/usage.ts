import {enteredTime} from '../config/entered-time.ts';
import {closestWord} from '../config/parsing/closest-word.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {typedWord} from '../text/quoting.ts';
import type {ActionKind, Request} from './action.ts';

/** A placeholder in the syntax of an action. */
type Placeholder = 'NODE' | 'NAME' | 'N' | 'PID' | 'MINUTES' | 'TIME' | 'DURATION';

/** Whether a placeholder takes the name of a node. `NAME` also takes the monitor. */
export function takesNodeName(placeholder: Placeholder | undefined): placeholder is 'NODE' | 'NAME' {
  return placeholder === 'NODE' || placeholder === 'NAME';
}

/** A part of an action's syntax: a fixed word, a choice of words, or a placeholder. */
type UsagePart =
  | {part: 'word'; word: string}
  | {part: 'choice'; words: readonly string[]}
  | {part: 'placeholder'; placeholder: Placeholder};

/** An option in an action's syntax, without its dashes. `takes` is set if a value follows the option. */
type UsageOption = {name: string; takes: Placeholder | undefined};

/** Parses the syntax of an action, such as `maintenance on NODE [--allow-failover]`. */
export function readUsage(usage: string): {parts: readonly UsagePart[]; options: readonly UsageOption[]} {
  const options: UsageOption[] = [];
  const words = usage.replaceAll(/\[--(\S+?)(?: (\S+))?\]/g, (_, name: string, takes?: string) => {
    options.push({name, takes: takes !== undefined && isPlaceholder(takes) ? takes : undefined});
    return '';
  });
  return {
    parts: words
      .split(/\s+/)
      .filter(word => word !== '')
      .map(partOf),
    options,
  };
}

/** The words that the user types after `pgaf` for this request. `readRequest` parses them back. */
export function formatRequest({usage}: Pick<ActionKind, 'usage'>, request: Request): string {
  if (request.words !== undefined) return request.words.map(typedWord).join(' ');
  const {parts, options} = readUsage(usage);
  const {node, value, group, since} = request;
  const given = (placeholder: Placeholder) => (takesNodeName(placeholder) ? node : placeholder === 'N' ? group : since);
  const words = parts.map(part =>
    part.part === 'word' ? part.word : part.part === 'placeholder' && takesNodeName(part.placeholder) ? node : value,
  );
  const chosen = options.flatMap(({name, takes}) => {
    if (takes === undefined) return request.options?.includes(name) === true ? [`--${name}`] : [];
    const taken = given(takes);
    return taken === undefined ? [] : [`--${name}`, taken];
  });
  return [...words, ...chosen].map(word => typedWord(word ?? '')).join(' ');
}

/**
 * Parses typed words into an action kind and a request. `selected` stands in for a node that was left out. On failure, the problem shows the usage,
 * prefixed with `before`, or suggests the closest word.
 */
export function readRequest(
  words: readonly string[],
  options: ReadonlyMap<string, string | true>,
  kinds: readonly ActionKind[],
  selected?: string,
  before = '',
): Outcome<{kind: ActionKind; request: Request}> {
  for (const kind of kinds) {
    const matched = match(kind, words, selected);
    if (matched === undefined) continue;
    return withOptions(kind, matched, options);
  }
  const near = kinds.filter(kind =>
    readUsage(kind.usage).parts.some((part, index) => fits(part, words[index]) && index === 0),
  );
  if (near.length > 0) return bad('configuration', `usage: ${near.map(kind => before + kind.usage).join(' or ')}`);
  const first = words[0] ?? '';
  const close = closestWord(first, [...new Set(kinds.map(kind => kind.usage.split(' ')[0] ?? ''))]);
  return bad('configuration', `there is no action "${words.join(' ')}"`, {
    ...(close === undefined ? {} : {remedy: `did you mean ${before}${close}?`}),
  });
}

/** The completions after the words in `before`. `names.nodes` completes NODE, and `names.all` completes NAME. */
export function wordsThatFollow(
  before: readonly string[],
  kinds: readonly ActionKind[],
  names: {nodes: readonly string[]; all: readonly string[]},
): readonly string[] {
  const found = new Set<string>();
  for (const kind of kinds) {
    const {parts, options} = readUsage(kind.usage);
    const next = parts[before.length];
    if (before.every((word, index) => parts[index] !== undefined && fits(parts[index], word))) {
      if (next?.part === 'word') found.add(next.word);
      if (next?.part === 'choice') for (const word of next.words) found.add(word);
      if (next?.part === 'placeholder' && takesNodeName(next.placeholder))
        for (const name of next.placeholder === 'NODE' ? names.nodes : names.all) found.add(name);
      if (next === undefined) for (const option of options) found.add(`--${option.name}`);
    }
  }
  return [...found];
}

function match(kind: ActionKind, words: readonly string[], selected: string | undefined): Request | undefined {
  const {parts} = readUsage(kind.usage);
  const whole = matchParts(parts, words);
  if (whole !== undefined || selected === undefined) return whole;
  const target = parts.findIndex(part => part.part === 'placeholder' && takesNodeName(part.placeholder));
  return target === -1 ? undefined : matchParts(parts, words.toSpliced(target, 0, selected));
}

function matchParts(parts: readonly UsagePart[], typed: readonly string[]): Request | undefined {
  // A duration comes last, and may have several words.
  const last = parts.findIndex(part => part.part === 'placeholder' && part.placeholder === 'DURATION');
  const words = last === -1 || typed.length <= last ? typed : [...typed.slice(0, last), typed.slice(last).join(' ')];
  if (parts.length !== words.length) return undefined;
  let request: Request = {};
  for (const [index, part] of parts.entries()) {
    const word = words[index];
    if (word === undefined || !fits(part, word)) return undefined;
    if (part.part === 'choice' || (part.part === 'placeholder' && !takesNodeName(part.placeholder)))
      request = {...request, value: word};
    else if (part.part === 'placeholder') request = {...request, node: word};
  }
  return request;
}

function fits(part: UsagePart, word: string | undefined): boolean {
  if (word === undefined) return false;
  if (part.part === 'word') return part.word === word;
  if (part.part === 'choice') return part.words.includes(word);
  if (part.placeholder === 'DURATION') return true;
  return takesNodeName(part.placeholder) || (part.placeholder === 'N' ? /^-?\d+$/ : /^\d+$/).test(word);
}

function withOptions(
  kind: ActionKind,
  request: Request,
  given: ReadonlyMap<string, string | true>,
): Outcome<{kind: ActionKind; request: Request}> {
  const known = readUsage(kind.usage).options;
  const taken: string[] = [];
  let {node, since, group} = request;
  for (const [name, value] of given) {
    const option = known.find(each => each.name === name);
    if (option === undefined) return bad('configuration', `${kind.usage} takes no --${name}`);
    if (option.takes === undefined) taken.push(name);
    else if (value === true) return bad('configuration', `--${name} needs a value`);
    else if (takesNodeName(option.takes)) node = value;
    else if (option.takes === 'N') {
      if (!/^\d+$/.test(value)) return bad('configuration', `--${name} takes a number`);
      group = value;
    } else {
      const moment = enteredTime(`--${name}`, value, Date.now());
      if (!moment.ok) return moment;
      since = value;
    }
  }
  return good({
    kind,
    request: {
      ...request,
      ...(node === undefined ? {} : {node}),
      ...(since === undefined ? {} : {since}),
      ...(group === undefined ? {} : {group}),
      ...(taken.length === 0 ? {} : {options: taken}),
    },
  });
}

function partOf(word: string): UsagePart {
  if (isPlaceholder(word)) return {part: 'placeholder', placeholder: word};
  return word.includes('|') ? {part: 'choice', words: word.split('|')} : {part: 'word', word};
}

function isPlaceholder(word: string): word is Placeholder {
  return ['NODE', 'NAME', 'N', 'PID', 'MINUTES', 'TIME', 'DURATION'].includes(word);
}
