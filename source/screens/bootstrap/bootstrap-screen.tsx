import type {ReactNode} from 'react';
import type {BootstrapProgress} from '../../console/bootstrap/bootstrap-state.ts';
import {fewNames} from '../../text/words.ts';
import {Stack, Tail, useRows} from '../../widgets/area.tsx';
import {Label, Line} from '../../widgets/label.tsx';
import {Hanging, Paragraph} from '../../widgets/paragraph.tsx';
import {NodeTable, nodeTableHeight} from '../cluster/node-table.tsx';
import {useConsole} from '../hooks.tsx';
import {stopwatchText} from '../measures.ts';
import {PlanConfirmation} from './bootstrap-plan.tsx';

/** The bootstrap screen: first the inspection of the hosts, then the plan with its confirmation, then the progress. */
export function BootstrapScreen({windowRows}: {windowRows: number}): ReactNode {
  const bootstrap = useConsole(state => state.bootstrap);
  if (bootstrap === undefined) return null;
  if (bootstrap.phase === 'plan') return <PlanConfirmation question={bootstrap} windowRows={windowRows} />;
  if (bootstrap.phase !== 'looking') return <Progress progress={bootstrap} />;
  return (
    <Paragraph left={1} right={1} tone="dim">
      {`Checking ${fewNames(bootstrap.hosts)}: SSH, Docker, ports, disks, memory, clocks and network`}
    </Paragraph>
  );
}

/** The progress of a bootstrap: the table of the nodes that exist so far, and the newest output lines. */
function Progress({progress: {startedAt, endedAt, lines, outcome}}: {progress: BootstrapProgress}): ReactNode {
  const rows = useRows();
  const elapsed = stopwatchText(useConsole(state => endedAt ?? state.now) - startedAt);
  const tableRows = Math.min(useConsole(nodeTableHeight), Math.max(2, Math.floor(rows / 2)));
  const words =
    outcome === undefined
      ? []
      : outcome.ok
        ? outcome.value.split('\n')
        : [outcome.problem.message, outcome.problem.remedy];
  return (
    <>
      <Stack left={1} right={1} bottom={1}>
        <Line>
          <Label tone={['bold', outcome && (outcome.ok ? 'ok' : 'danger')]}>
            {outcome === undefined ? 'Bootstrap running' : outcome.ok ? '✔ done' : '✖ failed'}
          </Label>
          {outcome === undefined ? `  ${elapsed}` : ` after ${elapsed}`}
        </Line>
        {words.map(
          (text, position) =>
            text !== undefined && (
              <Paragraph key={position} limit={4}>
                {text}
              </Paragraph>
            ),
        )}
      </Stack>
      <Stack bottom={1}>
        <NodeTable height={tableRows} />
      </Stack>
      <Tail>
        {lines.slice(-rows).map((line, position) => {
          const [time = ''] = /^ *[\d.]+ s +(?:│ )?/.exec(line) ?? [];
          return (
            <Hanging key={position} lead={time} leadTone="dim" width={time.length} right={1}>
              <Paragraph>{line.slice(time.length)}</Paragraph>
            </Hanging>
          );
        })}
      </Tail>
    </>
  );
}
