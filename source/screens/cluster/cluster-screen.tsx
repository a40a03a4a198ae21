import {Box, Spacer} from 'ink';
import {memo, type ReactNode, useMemo} from 'react';
import type {Finding} from '../../cluster/assessment.ts';
import {chosenIndex} from '../../console/incident/chosen-finding.ts';
import {isWatchingAction, visibleTab} from '../../console/pane/pane-state.ts';
import {topScreen} from '../../console/screen.ts';
import {Area, Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {SideArea} from '../../widgets/border.tsx';
import {Line} from '../../widgets/label.tsx';
import {Rule} from '../../widgets/rule.tsx';
import {Charts} from '../charts/charts.tsx';
import {FindingItem} from '../finding/finding-item.tsx';
import {type FindingList, findingIndent} from '../finding/finding-layout.ts';
import {useConsole} from '../hooks.tsx';
import {ClusterMap} from '../map/cluster-map.tsx';
import {mapLines} from '../map/map-lines.ts';
import {Pane} from '../pane/pane.tsx';
import {layOutCluster} from './cluster-layout.ts';
import {duringChange, listedFindings} from './listed-findings.ts';
import {NodeTable, nodeTableHeight} from './node-table.tsx';
import {Protection, protectionHeight, SafetyRule} from './protection.tsx';

/** The first screen: the table, what protects the cluster, the findings, the charts, and the pane below or beside them. */
export const ClusterScreen = memo((): ReactNode => {
  const [columns, rows] = [useColumns(), useRows()];
  const listed = useConsole(listedFindings);
  const isChanging = useConsole(({action}) => action?.phase === 'running' && action.action.tier === 'service');
  const findings = useMemo(() => (isChanging ? duringChange(listed) : listed), [isChanging, listed]);
  const needs = useConsole(state => ({
    tableRows: nodeTableHeight(state),
    protectionRows: protectionHeight(state),
    chosen: chosenIndex(state),
    size: state.pane.size,
    isActing: isWatchingAction(state),
  }));
  const layout = useMemo(() => layOutCluster({...needs, findings}, {columns, rows}), [needs, findings, columns, rows]);
  const {gap, protectionRows, chartRows, paneRows} = layout;
  const isBeside = layout.columns < columns;
  const PaneArea = isBeside ? SideArea : Area;
  return (
    <Box flexDirection={isBeside ? 'row' : 'column'} flexShrink={0}>
      <Area columns={layout.columns} rows={isBeside ? rows : rows - paneRows}>
        <NodeTable height={layout.tableRows} />
        {protectionRows > 0 && (
          <Stack>
            {gap > 0 && <SafetyRule />}
            <Protection />
          </Stack>
        )}
        {layout.findings.shown.length > 0 && (
          <Stack>
            {gap > 0 && <Rule title="FINDINGS" />}
            <Findings list={layout.findings} chosen={findings[needs.chosen ?? -1]} />
          </Stack>
        )}
        <Spacer />
        {chartRows > 0 && (
          <Stack bottom={isBeside || paneRows === 0 ? 0 : gap}>
            <Area rows={chartRows}>
              <MapAndCharts />
            </Area>
          </Stack>
        )}
      </Area>
      {paneRows > 0 && (
        <PaneArea columns={isBeside ? columns - layout.columns : columns} rows={paneRows}>
          <Pane />
        </PaneArea>
      )}
    </Box>
  );
});

/** The charts need no more rows than this. A large window gives the rest to the map, if all of it fits. */
const enoughForCharts = 8;

export function MapAndCharts(): ReactNode {
  const [columns, rows] = [useColumns(), useRows()];
  const mapRows = useConsole(state => {
    const hasMap = (visibleTab(state) ?? topScreen(state).name) === 'map';
    const needed = rows > 2 * enoughForCharts && !hasMap ? mapLines(state, columns - 2).length + 2 : 0;
    return rows - needed >= enoughForCharts ? needed : 0;
  });
  return (
    <>
      {mapRows > 0 && (
        <Area rows={mapRows}>
          <Rule title="MAP" />
          <ClusterMap />
        </Area>
      )}
      <Area rows={rows - mapRows}>
        <Charts />
      </Area>
    </>
  );
}

function Findings({list: {shown, rest}, chosen}: {list: FindingList; chosen: Finding | undefined}): ReactNode {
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
