import {Box, Spacer} from 'ink';
import {memo, type ReactNode, useMemo} from 'react';
import type {Finding} from '../../cluster/assessment.ts';
import {clusterClock} from '../../cluster/cluster-clock.ts';
import {chosenIndex} from '../../console/incident/chosen-finding.ts';
import {Area, Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {Section} from '../../widgets/paragraph.tsx';
import {EventList} from '../events/event-list.tsx';
import {FindingItem} from '../finding/finding-item.tsx';
import {
  type FindingList,
  findingIndent,
  findingsAround,
  fittingFindings,
  heightOf,
  leastHeight,
} from '../finding/finding-layout.ts';
import {useConsole} from '../hooks.tsx';
import {backupWords} from './backup-words.ts';
import {fittingCharts, LagCharts} from './lag-charts.tsx';
import {NodeTable, nodeTableHeight} from './node-table.tsx';
import {RouterLines, routerLineCount} from './router-lines.tsx';

/** With at least this many rows, each part of the screen gets a heading. With fewer, a blank row separates the parts. */
const roomyHeight = 24;
const leastFindings = 3;
const leastEvents = 3;

/**
 * The main screen. Nodes and findings are aligned to the top, lag and events to the bottom, so that no part moves when another grows. A small window
 * drops the charts first, then old events. The nodes and the remedy of the worst finding stay longest.
 */
export const ClusterScreen = memo((): ReactNode => {
  const [columns, height] = [useColumns(), useRows()];
  const findings = useConsole(state => state.assessment.findings);
  const chosen = useConsole(chosenIndex);
  const tableRows = Math.min(useConsole(nodeTableHeight), Math.max(2, height - leastFindings - 1));
  const heading = height >= roomyHeight ? 1 : 0;
  const routerRows = Math.min(useConsole(routerLineCount), Math.max(0, height - tableRows - leastFindings - 3));
  const gap = height - tableRows < 5 ? 0 : 1;
  const room = height - tableRows - routerRows - gap;
  const list = useMemo(
    () => findingList(findings, chosen, columns, room, heading),
    [findings, chosen, columns, room, heading],
  );
  const findingRows = heading + Math.max(1, heightOf(list.shown)) + (list.rest === undefined ? 0 : 1);
  const backups = useConsole(({snapshot, now}) => backupWords(snapshot, now));
  const backupRows = backups !== undefined && room - findingRows > leastEvents + 1 + heading ? 1 : 0;
  return (
    <>
      <NodeTable height={tableRows} />
      {routerRows > 0 && (
        <Area rows={routerRows}>
          <RouterLines />
        </Area>
      )}
      <Part title="FINDINGS" top={gap}>
        <Findings list={list} chosen={chosen === undefined ? undefined : findings[chosen]} />
        {backupRows > 0 && (
          <Line left={1} tone="dim">
            {backups}
          </Line>
        )}
      </Part>
      <Spacer />
      <History free={room - findingRows - backupRows} heading={heading} />
    </>
  );
});

/** Fits the findings into the available rows. It leaves some rows for events if the findings do not need them. */
function findingList(
  findings: readonly Finding[],
  chosen: number | undefined,
  columns: number,
  room: number,
  heading: number,
): FindingList {
  if (chosen !== undefined) return findingsAround(findings, chosen, columns, Math.max(1, room - heading));
  const events = Math.min(leastEvents, Math.floor(room / 4)) + 1 + heading;
  const own = room - events >= leastHeight(findings, columns) + heading ? room - events : room;
  return fittingFindings(findings, columns, Math.max(1, own - heading));
}

function Part({title, top = 0, children}: {title: string; top?: number; children: ReactNode}): ReactNode {
  if (useRows() < roomyHeight) return <Stack top={top}>{children}</Stack>;
  return (
    <Section title={title} top={top}>
      {children}
    </Section>
  );
}

function Findings({list: {shown, rest}, chosen}: {list: FindingList; chosen: Finding | undefined}): ReactNode {
  const isUnknown = useConsole(state => state.assessment.verdict.level === 'unknown');
  if (shown.length === 0)
    return (
      <Line left={1} tone="dim">
        {isUnknown ? 'nothing can be judged yet' : 'no findings'}
      </Line>
    );
  return (
    <Box flexDirection="column" aria-role="list">
      {shown.map((layout, position) => (
        <FindingItem key={position} layout={layout} isChosen={layout.finding === chosen} />
      ))}
      {rest !== undefined && (
        <Line left={findingIndent} tone="dim">
          {rest}
        </Line>
      )}
    </Box>
  );
}

/** The lag of the standbys and the newest events, in the `free` rows that the findings leave. */
function History({free, heading}: {free: number; heading: number}): ReactNode {
  const [columns, height] = [useColumns(), useRows()];
  const view = useConsole(({snapshot, assessment, lagHistory, now}) => ({snapshot, assessment, lagHistory, now}));
  const usual = height >= 40 ? height - 21 : Math.max(leastEvents, Math.floor((height - 8) / 2));
  const charts = fittingCharts(view, columns, height >= 40 ? 6 : height >= 28 ? 3 : 2);
  const hasCharts = charts.rows.length > 0 && free >= charts.rows.length + usual + heading + 2;
  const eventRows = hasCharts ? usual : free - 1 - heading;
  if (eventRows < 1) return null;
  const events = view.snapshot.events.slice(-eventRows);
  // Reserve the usual height even for few events, so that the list always starts on the same row.
  const rows = Math.max(events.length, Math.min(usual, eventRows));
  return (
    <>
      {hasCharts && <LagCharts charts={charts} now={view.now} />}
      {events.length === 0 ? (
        <Area rows={rows} />
      ) : (
        <Part title="EVENTS">
          <Area rows={rows}>
            <EventList events={events} now={clusterClock(view.snapshot, view.now)} />
          </Area>
        </Part>
      )}
    </>
  );
}
