import {expect, test} from 'vitest';
import {hostPage} from '../../../source/console/incident/host-page.ts';
import type {PromptAnswer} from '../../../source/console/prompt/prompt.ts';
import type {Screen} from '../../../source/console/screen.ts';
import {createConsoleStore} from '../../../source/console/store.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {healthy} from '../../screens/fixtures/assessments.ts';
import {seenWithEvents} from '../../screens/fixtures/snapshots.ts';

const page = good({page: {title: 'How to connect', lines: ['Writes']}});

/** A console whose hosts answer only when the test lets them. */
function scene() {
  const store = createConsoleStore(seenWithEvents, healthy, 0, [], []);
  const questions: PromiseWithResolvers<PromptAnswer>[] = [];
  const answers: PromptAnswer[] = [];
  let screen: Screen = {name: 'cluster'};
  const show = hostPage({
    ask() {
      const question = Promise.withResolvers<PromptAnswer>();
      questions.push(question);
      return question.promise;
    },
    later: ':connect shows how to connect',
    screen: () => screen,
    store,
    set: more => store.setState(more),
    now: () => 0,
    answered: answer => answers.push(answer),
  });
  return {
    ...{show, questions, answers},
    notice: () => store.getState().notice?.text,
    open: (next: Screen) => {
      screen = next;
    },
  };
}

test('a key that asks the hosts shows a message until they answer, and pressing it again asks nothing', async () => {
  const {show, questions, answers, notice} = scene();
  const shown = show();
  await show();
  expect(notice()).toBe('asking the hosts');
  expect(questions).toHaveLength(1);
  questions[0]?.resolve(page);
  await shown;
  expect(answers).toEqual([page]);
  expect(notice()).toBeUndefined();
});

test('the answer of the hosts does not replace a screen that was opened in the meantime', async () => {
  const {show, questions, answers, notice, open} = scene();
  const shown = show();
  open({name: 'action'});
  questions[0]?.resolve(page);
  await shown;
  expect(answers).toEqual([]);
  expect(notice()).toBe('the hosts have answered: :connect shows how to connect');
});
