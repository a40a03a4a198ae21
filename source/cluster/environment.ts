/** The kind of environment that a cluster runs in. In production, the user confirms a change by typing a name. */
type EnvironmentKind = 'production' | 'other' | 'unknown';

const production = ['production', 'prod', 'prd', 'live', 'produktion', 'produccion', 'producao', 'produzione'];
const others = [
  ...['staging', 'stage', 'stg', 'test', 'testing', 'tst', 'qa', 'uat', 'acceptance', 'integration', 'int', 'ci'],
  ...['development', 'develop', 'dev', 'local', 'sandbox', 'demo', 'lab', 'preview', 'training', 'playground'],
  'simulated',
];
const negations = ['non', 'not', 'no', 'pre', 'post'];

/**
 * Classifies the name of an environment, ignoring case, spaces and additions: `PROD`, `prod-eu`, `Production 2`. A misspelled "production" counts as
 * production, because a needless confirmation costs less than a damaged cluster.
 */
export function environmentKind(environment: string | undefined): EnvironmentKind {
  const words = (environment ?? '')
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .split(/[^\p{L}]+/u)
    .filter(word => word !== '');
  const index = words.findIndex(word => production.includes(word) || isMisspelledProduction(word));
  if (index !== -1 && !negations.includes(words[index - 1] ?? '')) return 'production';
  const isKnown =
    index !== -1 || words.length === 0 || words.some(word => others.includes(word) || isPreproduction(word));
  return isKnown ? 'other' : 'unknown';
}

export function isProduction(environment: string | undefined): boolean {
  return environmentKind(environment) === 'production';
}

/** The label before a cluster's name: PROD for production, otherwise the name of the environment in capitals. */
export function environmentWord(environment: string | undefined): string | undefined {
  return isProduction(environment) ? 'PROD' : environment?.trim().toUpperCase();
}

/** Whether a word is "production" with a prefix that negates it, such as `preprod` or `nonproduction`. */
function isPreproduction(word: string): boolean {
  return negations.some(negation => production.includes(word.slice(negation.length)) && word.startsWith(negation));
}

/** Whether a word is "production" with letters missing, doubled or swapped: `prodution`, `producton`, `poduction`. */
function isMisspelledProduction(word: string): boolean {
  if (Math.abs(word.length - 'production'.length) > 2) return false;
  const letters = [...'production'];
  const strange = [...word].filter(letter => {
    const index = letters.indexOf(letter);
    if (index !== -1) letters.splice(index, 1);
    return index === -1;
  });
  return strange.length + letters.length <= 2;
}
