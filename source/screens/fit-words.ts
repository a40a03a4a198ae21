import type {TypedFilter} from '../console/filters/line-filter.ts';
import {safeLine} from '../text/safe-line.ts';

/** What a list is limited to, after the number or the name of what it has, and how to see all of it again. */
export function fitWords({text, editing}: TypedFilter): string {
  return `fit ${safeLine(text)}${editing ? '' : ', esc shows all'}`;
}
