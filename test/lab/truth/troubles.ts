import {containerTroubles} from './container-troubles.ts';
import {machineTroubles, networkTroubles} from './machine-troubles.ts';
import {postgresTroubles} from './postgres-troubles.ts';
import {settingsTroubles} from './settings-troubles.ts';
import type {Trouble} from './trouble.ts';

/** All failures that are caused on a real cluster. The harmless ones come first, because they leave the cluster as it was created. */
export const troubles: readonly Trouble[] = [
  ...machineTroubles,
  ...networkTroubles,
  ...containerTroubles,
  ...postgresTroubles,
  ...settingsTroubles,
];

/** Returns the failures whose names contain all these words; without words, the failures of whole VMs. */
export function troublesNamed(words: readonly string[]): readonly Trouble[] {
  if (words.length === 0) return machineTroubles;
  const chosen = troubles.filter(({name}) => words.every(word => name.toLowerCase().includes(word.toLowerCase())));
  if (chosen.length > 0) return chosen;
  throw new Error(`no failure is called "${words.join(' ')}":\n${troubles.map(({name}) => `  ${name}`).join('\n')}`);
}
