import {closestWord} from '../../config/parsing/closest-word.ts';
import {parameterValue} from '../../postgres/setup/parameter-value.ts';
import {type JsonObject, text, texts} from '../../text/json.ts';

/** What pg_settings says about a parameter of an extension. PostgreSQL knows those only once it has loaded the extension's library. */
export type ParameterDefinition = {
  name: string;
  type: string;
  unit: string | undefined;
  range: readonly [least: number, most: number];
  choices: readonly string[];
};

/** Returns the rows for `parseDefinition` as one JSON array. */
export const definitionsQuery = `select json_agg(json_build_object('name', lower(name), 'type', vartype, 'unit', unit, 'min', min_val, 'max', max_val,
  'choices', enumvals)) from pg_settings where name like '%.%'`;

export function parseDefinition({name, type, unit, min, max, choices}: JsonObject): ParameterDefinition {
  const range = [Number(min), Number(max)] as const;
  return {
    name: text(name) ?? '',
    type: text(type) ?? '',
    unit: text(unit),
    range,
    choices: texts(choices).map(each => each.toLowerCase()),
  };
}

/** PostgreSQL takes every beginning of these words that is not ambiguous. */
const truthValues = /^(?:t|tr|tru|true|f|fa|fal|fals|false|y|ye|yes|n|no|on|of|off|1|0)$/i;

/** Why a server with these definitions would refuse a parameter. Undefined if it would not, or if they do not tell. */
export function definitionMistake(
  name: string,
  value: string,
  definitions: readonly ParameterDefinition[],
): string | undefined {
  const definition = definitions.find(each => each.name === name);
  if (definition !== undefined) {
    const expected = expectedInstead(value, definition);
    return expected && `${name} is "${value}", and must be ${expected}`;
  }
  // An extension may hide a parameter, or define it only in its own databases. So an unknown name counts only as a misspelling of a known one.
  const [extension, own = ''] = name.split('.');
  const known = definitions.flatMap(each =>
    each.name.startsWith(`${extension}.`) ? (each.name.split('.')[1] ?? []) : [],
  );
  const meant = closestWord(own, known, 2);
  return meant && `${name} is unknown, and may be meant as ${extension}.${meant}`;
}

function expectedInstead(value: string, {type, unit, range: [least, most], choices}: ParameterDefinition) {
  if (type === 'bool') return truthValues.test(value) ? undefined : 'on or off';
  // pg_settings leaves out the other spellings of a choice, such as `true` for `on`, and `debug` for `debug2`.
  const isChoice =
    truthValues.test(value) || choices.some(each => [each, each.replace(/\d$/, '')].includes(value.toLowerCase()));
  if (type === 'enum') return isChoice ? undefined : `one of ${choices.join(', ')}`;
  if (type !== 'integer' && type !== 'real') return undefined;
  const expected = `a number from ${least} to ${most}${unit === undefined ? '' : ` (${unit})`}`;
  // A hexadecimal or octal number is left to PostgreSQL.
  if (/^\s*[-+]?0[x\d]/i.test(value)) return undefined;
  const [number, suffix] = /^\s*[-+]?[\d.]+(?:e[-+]?\d+)?\s*([a-z]*)\s*$/i.exec(value) ?? [];
  if (number === undefined || (suffix !== '' && unit === undefined)) return expected;
  const amount = Number(parameterValue(value, type, unit));
  return amount >= least && amount <= most ? undefined : expected;
}
