import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {PromptAnswer, PromptCommand} from '../../console/prompt/prompt.ts';
import {bad, good} from '../../outcome/outcome.ts';
import {type EmbeddedThread, faultCommands, scenarios, type ThreadRequest} from '../../simulator/simulator.ts';
import {aligned} from '../../text/words.ts';
import {mostSpeed} from '../command-line/options.ts';
import {demoConfigCommand} from '../config/config-command.ts';
import type {DemoAccess} from './demo-access.ts';
import {findScenario, scenarioList} from './find-scenario.ts';

/** A simulated cluster, and how a second terminal reaches it. */
export type DemoCluster = EmbeddedThread & {access: DemoAccess};

/** The commands that the prompt of a demo has in addition to the console's own. */
export function demoCommands({ask, configuration, access}: DemoCluster): readonly PromptCommand[] {
  return [
    demoConfigCommand(configuration, access),
    scenarioCommand(ask),
    faultCommand(ask, faultCommands, configuration),
    ...timeCommands(ask),
    truthCommand(ask),
  ];
}

/** The prompt commands of a drill: those of a demo, except the ones that would reveal the fault or fix it for the user. */
export function drillCommands(
  {ask, configuration, access}: DemoCluster,
  codesShown: () => readonly string[],
  done: () => Promise<PromptAnswer>,
): readonly PromptCommand[] {
  const faults = faultCommands.filter(command => command.name !== 'repair');
  return [
    {
      name: 'diagnose',
      parameters: '[CODE]',
      help: 'name the cause by the code of a finding',
      complete: before => (before.length === 0 ? codesShown() : []),
      run: ([code]) =>
        code === undefined
          ? bad('configuration', 'give the code of the finding that is the cause', {
              remedy: `:diagnose ${codesShown().join(' | ') || 'CODE'}`,
            })
          : answerOf(ask, {ask: 'diagnose', code}),
    },
    demoConfigCommand(configuration, access),
    {name: 'done', parameters: '', help: 'end the drill and see the score', run: done},
    faultCommand(ask, faults, configuration),
    ...timeCommands(ask),
  ];
}

function scenarioCommand(ask: EmbeddedThread['ask']): PromptCommand {
  return {
    name: 'scenario',
    parameters: '[NAME|FILE]',
    help: 'start a scenario on a new, healthy cluster; without a name: list them',
    complete: before => (before.length === 0 ? scenarios.map(scenario => scenario.name) : []),
    async run([name]) {
      if (name === undefined) return good({page: {title: 'Scenarios', lines: scenarioList()}});
      const scenario = await findScenario(name);
      if (!scenario.ok) return bad('configuration', scenario.problem.message, {remedy: ':scenario lists them'});
      return answerOf(ask, {ask: 'scenario', scenario: scenario.value});
    },
  };
}

function faultCommand(
  ask: EmbeddedThread['ask'],
  faults: typeof faultCommands,
  cluster: ClusterConfiguration,
): PromptCommand {
  const names = faults.map(fault => fault.name);
  return {
    name: 'fault',
    parameters: '[WORDS...]',
    help: 'break or repair something, such as poweroff vm1; without words: list them',
    complete: ([name, ...before]) => (name === undefined ? names : placesFor(name, before.length, cluster)),
    async run(words) {
      if (words.length > 0) return answerOf(ask, {ask: 'command', line: words.join(' ')});
      const lines = aligned(faults.map(({name, parameters, effect}) => [`${name} ${parameters}`.trim(), effect]));
      return good({page: {title: 'What you can break and repair', lines}});
    },
  };
}

/** The completions for a parameter of a fault: the cluster's hosts, nodes or containers, or the fixed choices. */
function placesFor(name: string, position: number, {hosts}: ClusterConfiguration): readonly string[] {
  const parameters = faultCommands.find(command => command.name === name)?.parameters.split(' ') ?? [];
  const parameter = (parameters[position] ?? '').replaceAll(/[[\]]/g, '');
  if (parameter === 'HOST') return hosts.map(host => host.name);
  const nodes = hosts.flatMap(host => (host.node === undefined ? [] : [host.node.container]));
  if (parameter === 'NODE') return nodes;
  const monitors = hosts.flatMap(host => (host.monitor === undefined ? [] : [host.monitor.container]));
  if (parameter === 'CONTAINER') return [...nodes, ...monitors];
  return parameter.includes('|') ? parameter.split('|') : [];
}

function timeCommands(ask: EmbeddedThread['ask']): readonly PromptCommand[] {
  return [
    {
      name: 'speed',
      parameters: 'N',
      help: 'run N times as fast as real time',
      complete: before => (before.length === 0 ? ['1', '2', '5', '10'] : []),
      run([text = '']) {
        const speed = Number(text);
        if (!(speed > 0 && speed <= mostSpeed)) {
          return bad('configuration', `the speed must be above 0 and at most ${mostSpeed}; :pause stops the clock`);
        }
        return answerOf(ask, {ask: 'speed', speed});
      },
    },
    {
      name: 'pause',
      parameters: '',
      help: 'stop the simulated clock, or start it again',
      run: () => answerOf(ask, {ask: 'pause'}),
    },
    {
      name: 'step',
      parameters: '[SECONDS]',
      help: 'jump ahead by this many simulated seconds; default: 1',
      run([text = '1']) {
        const seconds = Number(text);
        if (!(seconds > 0 && seconds <= 3600))
          return bad('configuration', 'the seconds must be above 0 and at most 3600');
        return answerOf(ask, {ask: 'step', seconds});
      },
    },
  ];
}

function truthCommand(ask: EmbeddedThread['ask']): PromptCommand {
  return {
    name: 'truth',
    parameters: '',
    help: 'show the real state of the simulated cluster',
    async run() {
      const answer = await ask({ask: 'truth'});
      return answer.ok ? good({page: {title: 'The real state of the cluster', lines: answer.value.lines}}) : answer;
    },
  };
}

async function answerOf(ask: EmbeddedThread['ask'], request: ThreadRequest): Promise<PromptAnswer> {
  const answer = await ask(request);
  return answer.ok ? good({text: answer.value.text}) : answer;
}
