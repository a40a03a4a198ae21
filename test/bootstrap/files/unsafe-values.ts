import * as fc from 'fast-check';

const hard = [
  '$',
  '$$',
  '$HOME',
  "'",
  '"',
  '\\',
  '%',
  '%20',
  ' ',
  '#',
  ';',
  ':',
  '=',
  '&',
  '?',
  '@',
  '/',
  '{',
  '}',
  'é',
  'ß',
  '日',
  '`',
  '|',
  '!',
  '*',
];

/** Names that survive unchanged only if every program on the way quotes them correctly. */
export const hardNames = fc.oneof(
  fc.constantFrom(
    'pay$day',
    'on',
    'No',
    '~',
    'null',
    '0777',
    '1_000',
    '12:30',
    '1e3',
    '0x1F',
    '2026-01-15',
    '<<',
    '=',
    '$(id)',
    '`id`',
  ),
  fc
    .array(fc.oneof(fc.constantFrom('a', 'B', '7'), fc.constantFrom(...hard)), {minLength: 1, maxLength: 12})
    .map(parts => parts.join(''))
    .filter(name => name.trim() === name && name !== ''),
);
