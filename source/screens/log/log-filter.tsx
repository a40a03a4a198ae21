import type {ReactNode} from 'react';
import type {LogPaneState} from '../../console/log/log-state.ts';
import {Stack} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {FilterField} from '../chrome/input-row.tsx';

/** More filters than these do not fit beside the log. */
const mostListed = 6;

/** What a person types on the log screen: the list of filters, what is wrong with the expression, and the line itself. */
export function LogFilter({pane}: {pane: LogPaneState}): ReactNode {
  const {editingFilter, search, draft, mistake} = pane;
  if (!editingFilter) return null;
  const text = draft?.text ?? search;
  const listed = listedFilters(pane);
  const chosen = draft?.chosen === undefined ? undefined : pane.filters[draft.chosen];
  return (
    <>
      <Stack left={1}>
        {listed.length > 0 && <Line tone="dim">down chooses a filter; enter switches it, backspace removes it</Line>}
        {listed.map((filter, position) => (
          <Line key={position} tone={filter === chosen ? 'inverse' : !filter.isOn && 'dim'}>
            {`${filter.isOn ? 'on ' : 'off'}  ${filter.hides ? 'without' : 'only'} ${filter.text}`}
          </Line>
        ))}
        {mistake !== undefined && (
          <Line tone="warning">{`not a valid expression: ${mistake.why} at "${text[mistake.at] ?? ''}", character ${mistake.at + 1}`}</Line>
        )}
      </Stack>
      {draft?.hides === true ? (
        <FilterField label="hide" text={text} help="text or /regex/" />
      ) : (
        <FilterField label={draft === undefined ? 'search' : 'filter'} text={text} />
      )}
    </>
  );
}

export function logFilterHeight(pane: LogPaneState): number {
  if (!pane.editingFilter) return 0;
  const {length} = listedFilters(pane);
  return (length === 0 ? 0 : length + 1) + (pane.mistake === undefined ? 0 : 1) + 1;
}

/** The chosen one is among them. A search has no list. */
function listedFilters({draft, filters}: LogPaneState): LogPaneState['filters'] {
  if (draft === undefined) return [];
  const first = Math.max(0, Math.min((draft.chosen ?? 0) - mostListed + 1, filters.length - mostListed));
  return filters.slice(first, first + mostListed);
}
