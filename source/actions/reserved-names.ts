/**
 * The names and the capital letters that no configuration has ever been able to take from pgaf. Never add to these lists: somebody's own action or
 * key may already have what you add. Every other name and key of pgaf yields to the configuration.
 */
export const reservedWords: readonly string[] = [
  ...['open', 'filter-nodes', 'all-nodes', 'filter', 'follow', 'wrap', 'left', 'right', 'node', 'prompt', 'redraw'],
  ...['down', 'up', 'page-down', 'page-up', 'top', 'bottom', 'back', 'retry', 'help', 'quit'],
  ...['force', 'readonly', 'write', 'scenario', 'fault', 'speed', 'pause', 'step', 'truth', 'diagnose', 'done'],
  ...['status', 'events', 'logs', 'triage', 'report', 'audit', 'exec', 'shell', 'psql', 'autoctl', 'bootstrap'],
  ...['demo', 'drill', 'scenarios', 'config', 'complete', 'completion'],
  ...['switchover', 'promote', 'failover', 'maintenance', 'set', 'restart', 'reload', 'container', 'drop', 'rejoin'],
  ...['reclone', 'outage', 'rolling-restart', 'cold'],
];

export const reservedLetters: readonly string[] = [...'BDFGMPRS'];
