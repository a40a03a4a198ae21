import type {Check} from '../actions/action.ts';
import {checkSentence} from '../actions/checks/check.ts';
import type {Finding} from '../cluster/assessment.ts';
import {safeLine} from '../text/safe-line.ts';
import type {ConsoleContext} from './console-context.ts';

/** What a screen says, in lines of any length. `copied` is the part for the clipboard. */
export type CopyableText = {lines: readonly string[]; copied?: string | undefined};

/** The commands of a fix get lines of their own. Only the first is copied, because they may be for different hosts or cases. */
export function textOfFindings(findings: readonly Finding[]): CopyableText {
  const commandsOf = ({moves = []}: Finding) => moves.filter(step => step.kind === 'command');
  const lines = findings.flatMap(finding => [
    ...[finding.title, finding.remedy, ''],
    ...commandsOf(finding).flatMap(({host = 'its host', line}) => [`# on ${host}`, line, '']),
  ]);
  return {lines, copied: findings.flatMap(commandsOf)[0]?.line};
}

export function textOfChecks(checks: readonly Check[]): CopyableText {
  const doubts = checks.filter(({result}) => result !== 'pass');
  const [copied] = doubts.flatMap(({remedy = ''}) => /\n(.+)/s.exec(remedy)?.[1] ?? []);
  return {lines: doubts.flatMap(check => [checkSentence(check), ...(check.remedy?.split('\n') ?? []), '']), copied};
}

/**
 * Copies a text, and prints it outside the console until a key is pressed. Rows of the console end in line breaks, which destroy a command or a URL.
 * Here the terminal wraps the lines, so the mouse selects them whole, also in a terminal that lets no program write its clipboard.
 */
export function copyText({copy, environment}: ConsoleContext, {lines, copied}: CopyableText): void {
  copy(copied ?? lines.map(safeLine).join('\n'));
  const note = `${copied === undefined ? 'This text' : `\`${safeLine(copied).slice(0, 20)}…\``} is in the clipboard, if your terminal allows that.`;
  void environment.handover?.lend(async lent => {
    await lent.write(
      ['', ...lines.map(safeLine), '', note, 'Or select it with the mouse. Any key goes back.', ''].join('\r\n'),
    );
    await new Promise(resolve => lent.listen(resolve));
  });
}
