import {fittingLines} from '../console/filters/line-filter.ts';
import type {OverviewHelp} from '../console/overview.ts';
import type {OverviewBinding} from '../console/overview-bindings.ts';
import {helpPage, keyRows, keysText} from './help-screen.ts';
import type {Row} from './row.ts';

/** The keys of the list of all clusters that fit the filter; scrolled, at most `height` rows. */
export function overviewHelpRows(
  bindings: readonly OverviewBinding[],
  help: OverviewHelp,
  columns: number,
  height: number,
): {rows: readonly Row[]; limit: number} {
  const fitting = fittingLines(bindings, help.filter, binding => `${keysText(binding)}  ${binding.title}`);
  const content = fitting.flatMap(binding => keyRows(keysText(binding), binding.title, columns));
  return helpPage(content, help, columns, height);
}
