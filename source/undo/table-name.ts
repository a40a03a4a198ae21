import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {shownName} from '../postgres/table-names.ts';
import {fewNames} from '../text/words.ts';
import {partsOf, unquoted} from './schema/table-text.ts';

type QualifiedName = {schema: string; ownName: string};

/** Finds the table that a person means. What SQL would take comes first, then the name as it is typed, then any letter case, and then other schemas. */
export function tableNamed<Table extends QualifiedName>(typed: string, tables: readonly Table[]): Outcome<Table> {
  const text = typed.trim();
  const [schema, name = text] = partsOf(/^([^.]+)\.([^.]+)$/, text) ?? [];
  const asSql = (word: string) => (word.startsWith('"') ? unquoted(word) : word.toLowerCase());
  const readings: readonly ((word: string, own: string) => boolean)[] = [
    (word, own) => asSql(word) === own,
    (word, own) => word === own,
    (word, own) => unquoted(word).toLowerCase() === own.toLowerCase(),
  ];
  for (const isAnywhere of [false, true])
    for (const fits of readings) {
      const found = tables.filter(each =>
        isAnywhere ? fits(text, each.ownName) : fits(name, each.ownName) && fits(schema ?? 'public', each.schema),
      );
      if (found.length > 1)
        return bad('configuration', `several tables are called ${text}`, {
          remedy: `write one of ${fewNames(found.map(shownName))}`,
        });
      if (found[0] !== undefined) return good(found[0]);
    }
  const part = unquoted(name).toLowerCase().slice(0, 3);
  const similar = tables.filter(({ownName}) => ownName.toLowerCase().includes(part));
  const offered = (similar.length > 0 ? similar : tables).map(shownName);
  return bad(
    'configuration',
    `the database had no table ${text}`,
    offered.length === 0 ? {} : {remedy: `it had ${fewNames(offered)}`},
  );
}
