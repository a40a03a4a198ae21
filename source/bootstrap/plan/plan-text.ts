import type {Check} from '../../actions/action.ts';
import {checkSentence} from '../../actions/checks/check.ts';
import {passedLine} from '../../actions/run/summary-lines.ts';
import {shownCommand} from '../../ssh/quote.ts';
import {counted, fewNames} from '../../text/words.ts';
import type {HostCheck} from '../checks/host-check.ts';
import type {BootstrapPlan} from './plan.ts';
import {inOrder, laterSentences, planSentences} from './plan-sentences.ts';
import {purposeCheckId} from './purpose-checks.ts';
import {type BootstrapStep, titleOf} from './step.ts';

const marks = {pass: '✔', warn: '!', fail: '✖'} as const;

/** A check to print. It belongs to a host, or to an action if `host` is absent. */
type ShownCheck = Check & {host?: string};

/** Formats the checks as a table with a row for each check and a column for each host. The problems and their fixes follow below. */
export function checkLines(checks: readonly HostCheck[], hosts: readonly string[]): readonly string[] {
  return [...checkMatrix(checks, hosts), ...wrongLines(checks)];
}

export function checkMatrix(checks: readonly HostCheck[], hosts: readonly string[]): readonly string[] {
  const cell = (text: string, host: string) => text.padEnd(Math.max(host.length, 4));
  const rows = titlesOf(checks).map(title => {
    const cells = hosts.map(host => {
      const check = checks.find(each => each.host === host && each.title === title);
      return cell(check === undefined ? '' : marks[check.result], host);
    });
    return `${cells.join('  ')}  ${title}`;
  });
  return [
    hosts
      .map(host => cell(host, host))
      .join('  ')
      .trimEnd(),
    ...rows,
  ];
}

/** The line that stands for the checks that passed on every host; undefined when there are none. */
export function passedOnHosts(checks: readonly HostCheck[]): string | undefined {
  const wrong = titlesOf(checks.filter(({result}) => result !== 'pass'));
  return passedLine(titlesOf(checks).map(title => ({result: wrong.includes(title) ? 'warn' : 'pass'})));
}

/** The line that stands for the files and commands of a plan; undefined when it has no steps. */
export function workLine({steps}: BootstrapPlan): string | undefined {
  if (steps.length === 0) return undefined;
  const files = steps.filter(({kind}) => kind === 'file' || kind === 'secrets' || kind === 'application').length;
  const commands = steps.length - files;
  const parts = [files > 0 && counted(files, 'file'), commands > 0 && counted(commands, 'command')];
  const hosts = inOrder([...new Set(steps.map(({host}) => host))]);
  return `${parts.filter(part => part !== false).join(' and ')} on ${fewNames(hosts)}`;
}

function titlesOf(checks: readonly HostCheck[]): readonly string[] {
  return [...new Set(checks.map(({title}) => title))];
}

/** A warning or a failed check, with the hosts that it concerns. */
type Doubt = Pick<Check, 'id' | 'title' | 'result'> & {sentence: string; remedy: string | undefined};

/** The problems that the checks found, the failures first. A problem that several hosts share is listed once. */
export function doubtsOf(checks: readonly ShownCheck[]): readonly Doubt[] {
  const doubts = sameFaults(checks).map(({hosts, check}) => ({
    id: check.id,
    title: check.title,
    result: check.result,
    sentence: `${hosts.length === 0 ? '' : `${fewNames(inOrder(hosts))}: `}${checkSentence(check)}`,
    remedy: check.remedy,
  }));
  return doubts.toSorted((one, other) => Number(other.result === 'fail') - Number(one.result === 'fail'));
}

/** Lists the problems that the checks found, each with its fix. */
export function wrongLines(checks: readonly ShownCheck[]): readonly string[] {
  return doubtsOf(checks).flatMap(({result, sentence, remedy}) => [
    `${marks[result]} ${sentence}`,
    ...(remedy?.split('\n') ?? []).map(line => `  ${line}`),
  ]);
}

/** Groups the checks that did not pass. Checks that differ only in the host's name become one, with HOST in place of the name. */
function sameFaults(checks: readonly ShownCheck[]): readonly {hosts: readonly string[]; check: ShownCheck}[] {
  const general = (check: ShownCheck): ShownCheck => {
    const {host, remedy} = check;
    const anyHost = (text: string) =>
      host === undefined
        ? text
        : text
            .split(' ')
            .map(word => (word.replace(/[:,;]$/, '') === host ? word.replace(host, 'HOST') : word))
            .join(' ');
    return {...check, fault: anyHost(checkSentence(check)), ...(remedy !== undefined && {remedy: anyHost(remedy)})};
  };
  const wrong = checks.filter(({result}) => result !== 'pass');
  const groups = Map.groupBy(wrong, check => {
    const {result, fault, remedy} = general(check);
    return `${result} ${fault} ${remedy}`;
  });
  return [...groups.values()].flatMap(all =>
    all
      .slice(0, 1)
      .map(check => ({hosts: all.flatMap(({host}) => host ?? []), check: all.length === 1 ? check : general(check)})),
  );
}

/** The summary of a refused bootstrap. It counts the distinct problems, and says that nothing was changed. */
export function refusedLine(checks: readonly ShownCheck[]): string {
  const count = sameFaults(checks.filter(({result}) => result === 'fail')).length;
  return `Refused: ${count === 1 ? 'one check' : `${count} checks`} failed. Nothing was changed.`;
}

/** Formats a plan as numbered sentences, followed by the changes that need another command. */
export function shortPlanLines(plan: BootstrapPlan, hosts?: readonly string[]): readonly string[] {
  return [
    ...planSentences(plan, hosts).map((sentence, index) => `${String(index + 1).padStart(3)}. ${sentence}`),
    ...[...(plan.growth ?? []), ...laterSentences(plan)].map(sentence => `  -  ${sentence}`),
  ];
}

/** The text in place of a plan while a host, its Docker or its files cannot be read. That plan would take the host for empty. */
export function unknownPlan(checks: readonly HostCheck[]): string | undefined {
  const failing = (check: HostCheck['id']) =>
    inOrder(checks.filter(({id, result}) => id === check && result === 'fail').map(({host}) => host));
  const [withoutSsh, withoutDocker] = [failing('ssh'), failing('docker')];
  if (withoutSsh.length > 0) return `pgaf cannot plan without an answer from ${fewNames(withoutSsh)}.`;
  if (failing('serial').length > 0) return 'pgaf shows no plan, because it would revert newer changes.';
  if (failing(purposeCheckId).length > 0) return 'pgaf shows no plan, because this is not the command for it.';
  if (failing('hidden').length > 0) return 'pgaf cannot plan without the files of the cluster.';
  return withoutDocker.length === 0
    ? undefined
    : `pgaf cannot plan without an answer from Docker on ${fewNames(withoutDocker)}.`;
}

/** The text for a plan that has no steps. */
export function nothingToDo({renewals, drift}: BootstrapPlan): string {
  if (renewals.length > 0) return 'Nothing to create. Some changes need a restart: `pgaf apply --rolling`.';
  return drift.length === 0
    ? 'Nothing to do: the cluster is as the configuration describes it.'
    : 'Nothing to create. Differences from the configuration are listed with their fixes.';
}

/** Formats a plan in full: what exists, each step with its details, the containers that have to be replaced, and other differences. */
export function bootstrapPlanLines({
  exists,
  steps,
  renewals,
  drift,
  notes = [],
  waitingExtensions = [],
  waitingSettings = [],
}: BootstrapPlan): readonly string[] {
  return [
    ...exists.map(what => `  = ${what}`),
    ...steps.flatMap((step, index) => [
      `  ${step.kind === 'file' && step.before !== undefined ? '~' : '+'} ${titleOf(step)}`,
      ...detailLines(step, steps.slice(0, index)),
    ]),
    ...renewals.map(({host, container, reason}) => `  ! ${host}: ${container} needs --rolling: ${reason}`),
    ...[...notes, ...waitingExtensions, ...waitingSettings, ...drift].map(line => `  ? ${line}`),
  ];
}

/** The details of a step. A file that was already shown for another host is not repeated. */
function detailLines(step: BootstrapStep, before: readonly BootstrapStep[]): readonly string[] {
  if (step.kind === 'file') {
    const same = before.find(
      each => each.kind === 'file' && each.content === step.content && each.before === step.before,
    );
    return same === undefined ? differenceLines(step.before, step.content) : [`      the same as on ${same.host}`];
  }
  if (!('argv' in step)) return [];
  const losses = step.kind === 'server' ? (step.losses ?? []) : [];
  const input = 'input' in step ? step.input.split('\n').filter(line => line !== '') : [];
  return [
    `      ${shownCommand(step.argv)}`,
    ...losses.map(loss => `      - ${loss}`),
    ...input.map(line => `      + ${line}`),
  ];
}

/** The removed lines, then the added lines of a file. A new file is shown in full. */
function differenceLines(before: string | undefined, after: string): readonly string[] {
  const old = (before ?? '').split('\n').filter(line => line !== '');
  const wanted = after.split('\n').filter(line => line !== '');
  if (before === undefined) return wanted.map(line => `      + ${line}`);
  return [
    ...old.filter(line => !wanted.includes(line)).map(line => `      - ${line}`),
    ...wanted.filter(line => !old.includes(line)).map(line => `      + ${line}`),
  ];
}
