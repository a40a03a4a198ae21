import {hidden, weights} from '../keys/hint.ts';
import {withNode} from '../screen.ts';
import type {ScreenRecord} from '../screen-record.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    triage: Scrolled;
  }
}

/** An incident on one page. */
export const triageScreen: ScreenRecord<'triage'> = {
  name: 'triage',
  openedBy: [
    {
      id: 'triage',
      keys: ['t'],
      title: 'show an incident on one page: what is wrong, what to do, what has happened',
      short: 'triage',
      screens: withNode,
      group: 'look',
      run: ({incident}) => incident.showTriage(),
      offer: ({assessment, snapshot}) =>
        assessment.verdict.level === 'healthy' || snapshot.monitor === undefined
          ? hidden
          : {label: 'triage', weight: weights.incident},
    },
  ],
};
