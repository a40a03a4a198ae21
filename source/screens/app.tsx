import {useIsScreenReaderEnabled} from 'ink';
import type {ReactNode} from 'react';
import {isWatchingAction} from '../console/pane/pane-state.ts';
import {type Screen, topScreen} from '../console/screen.ts';
import {Area, Spare, SpareContent, useColumns, useRows} from '../widgets/area.tsx';
import {ActionScreen} from './action/action-screen.tsx';
import type {ScreenSize} from './action/proposal.ts';
import {ChartsScreen} from './charts/charts-screen.tsx';
import {Footer} from './chrome/footer.tsx';
import {Header, headerHeight, TinyWindow} from './chrome/header.tsx';
import {hasTabRow, InputRow, usesInputRow} from './chrome/input-row.tsx';
import {QuestionDialog} from './chrome/question-dialog.tsx';
import {leastWithAction} from './cluster/cluster-layout.ts';
import {ClusterScreen, MapAndCharts} from './cluster/cluster-screen.tsx';
import {DatabasesScreen} from './databases/databases-screen.tsx';
import {DiskScreen} from './disk/disk-screen.tsx';
import {EventsScreen} from './events/events-screen.tsx';
import {FindingScreen} from './finding/finding-screen.tsx';
import {HelpScreen} from './help/help-screen.tsx';
import {type ShownState, useShown, useWindow} from './hooks.tsx';
import {LogScreen} from './log/log-screen.tsx';
import {MapScreen} from './map/cluster-map.tsx';
import {NodeScreen} from './node/node-screen.tsx';
import {OverviewScreen} from './overview/overview-screen.tsx';
import {PageScreen} from './page/page-screen.tsx';
import {ParametersScreen} from './parameters/parameters-screen.tsx';
import {SafetyScreen} from './safety/safety-screen.tsx';
import {SessionsScreen} from './sessions/sessions-screen.tsx';
import {TriageScreen} from './triage/triage-screen.tsx';
import {UndoPartsScreen, UndoScreen} from './undo/undo-screen.tsx';

/** A window that is smaller than this shows only the verdict. */
const smallest = {columns: 40, rows: 8};
/** A window with at least this many rows gets a blank row below the header, and one above the footer. */
const airyRows = 20;

/** The root component for a console, a replay, saved logs, or the list of clusters. It fills the enclosing `Area`. */
export function App(): ReactNode {
  const [columns, rows] = [useColumns(), useRows()];
  const isAsked = useWindow(state => state.question !== undefined);
  const isTiny = useShown(state => !('clusters' in state)) && (columns < smallest.columns || rows < smallest.rows);
  // Hide the screen behind a question from screen readers, which would otherwise read all of it first.
  const isCovered = useIsScreenReaderEnabled() && isAsked;
  return (
    <>
      {!isCovered && (isTiny ? <TinyWindow /> : <Window />)}
      <QuestionDialog />
    </>
  );
}

/** From this height on, the map and the charts get the rows that a screen leaves free. */
const largeRows = 33;

/** The first screen has them already, and saved logs and the list of clusters have no cluster. */
function showsSpare(state: ShownState): boolean {
  if ('clusters' in state || isWatchingAction(state) || state.assessment.verdict.primary === null) return false;
  return topScreen(state).name !== 'cluster';
}

function Window(): ReactNode {
  const window = {columns: useColumns(), rows: useRows()};
  const screen = useWindow(topScreen);
  const {headerRows, rows, inputRows} = useShown(state => screenSize(state, window));
  const hasSpare = useShown(showsSpare) && window.rows >= largeRows;
  return (
    <>
      <Area rows={headerRows}>
        <Header isAiry={window.rows >= airyRows} />
      </Area>
      <Area rows={rows}>
        <SpareContent value={hasSpare ? <MapAndCharts /> : undefined}>
          <Body screen={screen} windowRows={window.rows} />
          {hasSpare && <Spare />}
        </SpareContent>
      </Area>
      <InputRow rows={inputRows} headerRows={headerRows} />
      <Footer />
    </>
  );
}

/** The space that the header, the input row and the footer leave to the screen. */
export function screenSize(
  state: ShownState,
  {columns, rows: windowRows}: {columns: number; rows: number},
): ScreenSize & {headerRows: number; inputRows: number} {
  const isAiry = windowRows >= airyRows;
  const headerRows = headerHeight(state, columns, isAiry);
  const inputRows = usesInputRow(state) || (isAiry && (topScreen(state).name !== 'log' || hasTabRow(state))) ? 1 : 0;
  return {columns, windowRows, headerRows, inputRows, rows: windowRows - headerRows - inputRows - 1};
}

function Body({screen, windowRows}: {screen: Screen; windowRows: number}): ReactNode {
  const hasSpace = useRows() >= leastWithAction;
  const isWatching = useShown(state => !('clusters' in state) && isWatchingAction(state));
  switch (screen.name) {
    case 'clusters':
      return <OverviewScreen />;
    case 'cluster':
      return <ClusterScreen />;
    case 'node':
      return <NodeScreen screen={screen} />;
    case 'finding':
      return <FindingScreen screen={screen} />;
    case 'events':
      return <EventsScreen screen={screen} />;
    case 'curves':
      return <ChartsScreen screen={screen} />;
    case 'triage':
      return <TriageScreen screen={screen} />;
    case 'sessions':
      return <SessionsScreen screen={screen} />;
    case 'undo-parts':
      return <UndoPartsScreen screen={screen} />;
    case 'undo':
      return <UndoScreen screen={screen} />;
    case 'log':
      return <LogScreen />;
    case 'action':
      return isWatching && hasSpace ? <ClusterScreen /> : <ActionScreen windowRows={windowRows} />;
    case 'safety':
      return <SafetyScreen screen={screen} />;
    case 'disk':
      return <DiskScreen screen={screen} />;
    case 'databases':
      return <DatabasesScreen screen={screen} />;
    case 'parameters':
      return <ParametersScreen screen={screen} />;
    case 'map':
      return <MapScreen screen={screen} />;
    case 'help':
      return <HelpScreen screen={screen} />;
    default:
      return <PageScreen screen={screen} />;
  }
}
