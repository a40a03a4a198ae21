import {open} from 'node:fs/promises';
import {homedir} from 'node:os';
import type {NodeAssessment} from '../../cluster/assessment.ts';
import type {HostConfiguration} from '../../config/configuration.ts';
import {enteredTime} from '../../config/entered-time.ts';
import {containerNames} from '../../exec/find-container.ts';
import {codeNamed} from '../../explanations/explained-codes.ts';
import {bad, errorCode, errorText, good} from '../../outcome/outcome.ts';
import {machineZone, utc} from '../../text/zone.ts';
import type {PromptAnswer, PromptCommand} from '../prompt/prompt.ts';
import {logCommandHelp} from './log-command-help.ts';
import type {LogPane} from './log-pane.ts';
import {allTargets, type LogTarget, namedTargets} from './log-targets.ts';
import type {LogChunk} from './log-texts.ts';

type LogPromptSurroundings = {
  hosts: readonly HostConfiguration[];
  nodes: readonly NodeAssessment[];
  /** The log that is on the screen. */
  pane: LogPane | undefined;
  /** The current time by the cluster's clock. */
  now: number;
  /** When a finding was first seen, and which node it concerns. */
  findingOf(code: string): {at: number; node: string | null} | undefined;
  /** Shows the logs of the selected node. */
  open(): void;
  /** Shows the logs of these containers. `around` is a time to jump to. */
  show(targets: readonly LogTarget[], around?: number): void;
  /** Reads the logs again from a given time; absent when there is nothing more to read. */
  readSince?(at: number): void;
  /** Turns the correction for differing host clocks on or off; absent when the clocks are unknown. */
  correctClocks?(isOn: boolean): void;
  notify(text: string): void;
};

/** Returns the prompt commands for logs: `:logs` on every screen, and `:at`, `:since`, `:clocks` and `:save` on the log screen. */
export function logCommands(surroundings: LogPromptSurroundings): readonly PromptCommand[] {
  const {hosts, nodes, pane, now, findingOf, open, show, notify} = surroundings;
  const logs: PromptCommand = {
    name: 'logs',
    parameters: '[NAME...]',
    help: 'show the logs of nodes, containers or hosts, merged by time; all: of all containers; R05: around this finding',
    complete: () => ['all', ...containerNames(hosts, nodes)],
    run(words) {
      const [first = '', ...others] = words;
      const code = others.length === 0 ? codeNamed(first)?.code : undefined;
      const finding = code === undefined ? undefined : findingOf(code);
      if (finding !== undefined) {
        const all = allTargets(hosts, nodes);
        const own = all.filter(({name}) => name === finding.node);
        show(own.length === 0 ? all : own, finding.at);
        return good({});
      }
      const targets = namedTargets(words, hosts, nodes);
      if (!targets.ok && code !== undefined) return bad('configuration', `there is no finding ${code} now`);
      if (!targets.ok) return targets;
      if (words.length === 0) open();
      else show(targets.value);
      return good({});
    },
  };
  const everywhere = hosts.length === 0 ? [] : [logs];
  if (pane === undefined) return everywhere;
  const {readSince, correctClocks} = surroundings;
  const moment = (name: string, text: string) => enteredTime(name, text, now, pane.time === 'utc' ? utc : machineZone);
  return [
    ...everywhere,
    {
      name: 'at',
      ...logCommandHelp.at,
      run(_words, text) {
        const at = moment(':at', text);
        if (!at.ok) return at;
        const {shown} = at.value;
        return pane.goToTime(at.value.at)
          ? good({text: shown})
          : bad('configuration', `the log has no line from ${shown} or later`);
      },
    },
    ...(readSince === undefined
      ? []
      : [
          {
            name: 'since',
            ...logCommandHelp.since,
            run(_words: readonly string[], text: string) {
              const at = moment(':since', text);
              if (at.ok) readSince(at.value.at);
              return at.ok ? good({text: `since ${at.value.shown}`}) : at;
            },
          },
        ]),
    ...(correctClocks === undefined
      ? []
      : [
          {
            name: 'clocks',
            ...logCommandHelp.clocks,
            complete: () => ['on', 'off'],
            run([word]: readonly string[]) {
              if (word !== 'on' && word !== 'off') return bad('configuration', 'type :clocks on or :clocks off');
              correctClocks(word === 'on');
              return good({});
            },
          },
        ]),
    {
      name: 'save',
      ...logCommandHelp.save,
      run(words, text) {
        const isAll = words.length > 1 && words[0] === 'all';
        const path = isAll ? text.slice('all'.length).trim() : text;
        return saveLog(path, pane.pieces(isAll), percent => notify(`saving to ${path}: ${percent} %`));
      },
    },
  ];
}

/** Writes a log into a new file that only its owner can read; nothing is overwritten. Calls `onProgress` with the progress in percent. */
async function saveLog(
  path: string,
  pieces: Iterable<LogChunk>,
  onProgress: (percent: number) => void = () => undefined,
): Promise<PromptAnswer> {
  try {
    const file = await open(path.replace(/^~(?=\/)/, homedir()), 'wx', 0o600);
    let lastPercent = 0;
    try {
      for (const {text, done} of pieces) {
        await file.appendFile(text);
        const percent = Math.floor(done * 10) * 10;
        if (percent > lastPercent && percent < 100) onProgress(percent);
        lastPercent = percent;
      }
    } finally {
      await file.close();
    }
    return good({text: `saved to ${path}`});
  } catch (error) {
    if (errorCode(error) === 'EEXIST')
      return bad('configuration', `${path} exists already`, {remedy: 'name another file'});
    return bad('configuration', `${path} could not be written: ${errorText(error)}`);
  }
}
