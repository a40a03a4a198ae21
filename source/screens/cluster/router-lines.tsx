import {memo, type ReactNode} from 'react';
import {routerRows} from '../../cluster/readings/router-reading.ts';
import type {ConsoleState} from '../../console/store.ts';
import {Label, Line} from '../../widgets/label.tsx';
import {useConsole} from '../hooks.tsx';

const heading = 'ROUTER';

/** Shows where each router sends its connections. Routers that agree share a line. */
export const RouterLines = memo((): ReactNode => {
  const rows = routerRows(useConsole(state => state.assessment.routers) ?? []);
  const width = Math.max(...rows.map(({hosts}) => hosts.length));
  return rows.map(({hosts, words, isWell}, index) => (
    <Line key={words} left={1}>
      <Label tone="dim">{`${(index === 0 ? heading : '').padEnd(heading.length)}    `}</Label>
      {`${hosts.padEnd(width)}  `}
      <Label tone={isWell ? [] : 'warning'}>{words}</Label>
    </Line>
  ));
});

export function routerLineCount({assessment}: Pick<ConsoleState, 'assessment'>): number {
  return routerRows(assessment.routers ?? []).length;
}
