import type {Binding} from '../keys/binding.ts';
import {usualSpan} from './spans.ts';

/** The keys of the curves. */
export const curvesBindings: readonly Binding[] = [
  {
    id: 'curves',
    keys: ['v'],
    title: 'show the curves in the whole window, with those of the VMs',
    short: '',
    screens: ['cluster', 'node', 'curves'],
    group: 'look',
    isOverridable: true,
    opens: {name: 'curves', span: usualSpan},
  },
  {
    id: 'curves:longer',
    keys: ['-'],
    title: 'show a longer time, up to 24 hours',
    short: 'longer time',
    screens: ['curves'],
    group: 'look',
    isOverridable: true,
  },
  {
    id: 'curves:shorter',
    keys: ['+', '='],
    title: 'show a shorter time',
    short: 'shorter time',
    screens: ['curves'],
    group: 'look',
    isOverridable: true,
  },
];
