import type {ReactNode} from 'react';
import type {LogPaneState} from '../../console/log/log-state.ts';
import {Stack} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {FilterField} from '../chrome/input-row.tsx';

/** The most filters that are listed at once on the log screen. */
const mostListed = 6;

/** The input area of the log screen: the list of filters, the syntax error, and the input line. */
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

/** The filters to list, scrolled so that the selected one is visible. Empty while a search is typed. */
function listedFilters({draft, filters}: LogPaneState): LogPaneState['filters'] {
  if (draft === undefined) return [];
  const first = Math.max(0, Math.min((draft.chosen ?? 0) - mostListed + 1, filters.length - mostListed));
  return filters.slice(first, first + mostListed);
}
