import type {Action, Check, Step} from '../../actions/action.ts';
import {checkSentence, failsOnlyForLosses, worstChecksFirst} from '../../actions/checks/check.ts';
import {type ActionRun, mayRun, withCommands} from '../../actions/run/action-run.ts';
import {commandsLine, passedLine} from '../../actions/run/summary-lines.ts';
import {formatRequest} from '../../actions/usage.ts';
import {textWidth} from '../../terminal/span.ts';
import {shellLine} from '../command-line.ts';
import {checkRows, type DialogContent, type DialogRow, markedRows, proofRows} from './proposal.ts';

/** The dialog of an action. Only `hasDetails` shows the passed checks and the commands in full. */
export function actionProposal(run: ActionRun, columns: number, hasDetails = false): DialogContent {
  const {plan, checks} = run;
  const {main = [], preparing = []} = Object.groupBy(withCommands(plan.steps), ({prepares}) =>
    prepares ? 'preparing' : 'main',
  );
  const rowsOf = (some: readonly Check[]) =>
    some.flatMap(check => checkRows({...check, sentence: checkSentence(check)}, columns));
  return {
    title: titleRows(run, columns),
    effects: [
      ...plan.meaning.flatMap(text => markedRows({text: '· ', tone: 'dim'}, {text}, columns)),
      ...(plan.later ?? []).flatMap(text => markedRows({text: '- ', tone: 'dim'}, {text}, columns)),
    ],
    doubts: rowsOf(worstChecksFirst(checks).filter(({result}) => result !== 'pass')),
    proof: proofRows(passedLine(checks), commandsLine(plan.steps, columns - 4), columns),
    details: hasDetails
      ? [
          ...main.flatMap(step => commandRows(step, columns)),
          ...rowsOf(checks.filter(({result}) => result === 'pass')),
          // These long commands would push the main one off the screen.
          ...preparing.flatMap(step =>
            commandRows({...step, title: `before the primary changes: ${step.title}`}, columns),
          ),
        ]
      : undefined,
    refusal: mayRun(run) ? undefined : formatRefusal(run),
  };
}

function titleRows({action: {title, kind}, plan: {change}}: ActionRun, columns: number): readonly DialogRow[] {
  const help = textWidth(` ${title}  ${kind.help}`) <= columns ? `  ${kind.help}` : '';
  const first: DialogRow = {spans: [{text: title, tone: 'bold'}, {text: help}]};
  if (change === undefined) return [first];
  return [first, {spans: [{text: `${change.what}: ${change.from} → `}, {text: change.to, tone: 'bold'}]}];
}

/** The command of a step, which is never shortened. Its title comes before it as a shell comment. */
function commandRows({host, argv = [], title}: Step, columns: number): readonly DialogRow[] {
  const lines = `on ${host}: ${shellLine(argv)}`.split('\n');
  return [
    ...(title === undefined ? [] : markedRows({text: '# ', tone: 'dim'}, {text: title, tone: 'dim'}, columns)),
    ...lines.flatMap((text, index) => markedRows({text: index === 0 ? '$ ' : '  ', tone: 'dim'}, {text}, columns)),
  ];
}

/** The request of an upgrade does not have the words that were typed. */
function typedAction({kind, request}: Action): string {
  return kind.id === 'upgrade' ? 'before the same command' : formatRequest(kind, request);
}

function formatRefusal({checks, action}: ActionRun): string {
  if (failsOnlyForLosses(checks)) return `Refused. To accept this loss: esc, then :force ${typedAction(action)}`;
  const failed = checks.filter(({result}) => result === 'fail').length;
  if (failed === 0) return 'There is nothing to run; esc goes back.';
  const why = failed === 1 ? 'one check failed' : `${failed} checks failed`;
  return `Refused: ${why}. Nothing was started; esc goes back.`;
}
