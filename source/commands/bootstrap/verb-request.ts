import type {ChangeRequest} from '../../bootstrap/files/change-request.ts';
import type {ActionFixStep} from '../../cluster/fixes/fix.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {type ChangeVerb, changeVerbs, isChangeVerb} from '../command-line/change-verbs.ts';
import {wrongUsage} from '../command-line/options.ts';

/** The options that only some verbs take. */
export type VerbFlags = Partial<
  Record<'rolling' | 'changeAddresses' | 'removeAccess' | 'keepPassword' | 'vmIsOff', boolean> &
    Record<'database' | 'login' | 'at', string | undefined>
>;

/** The request of a command line. `before` is what the user types before the verb. */
export function requestOfVerb(
  verb: ChangeVerb,
  [operand = '']: readonly string[],
  flags: VerbFlags,
  before = 'pgaf ',
): Outcome<ChangeRequest> {
  const {usage} = changeVerbs[verb];
  const [placeholder] = / [A-Z]+/.exec(usage.split(' [')[0] ?? '') ?? [];
  if (placeholder !== undefined && operand === '')
    return wrongUsage(`${before}${verb} needs${placeholder}`, `usage: ${before}${usage}`);
  const {rolling = false, changeAddresses = false, removeAccess = false, keepPassword = false, vmIsOff = false} = flags;
  switch (verb) {
    case 'bootstrap':
    case 'update':
      return good({verb});
    case 'apply':
      return good({verb, rolling, changeAddresses, removeAccess});
    case 'restore':
      return good({verb, backup: operand, at: flags.at, keepPassword});
    case 'change-passwords':
      return good({verb, keepPassword});
    case 'change-application-password':
      return good({verb, source: operand, database: flags.database, login: flags.login});
    case 'enable-tls':
    case 'move-monitor':
    case 'rebuild-monitor':
      return good({verb, rolling});
    case 'add-node':
      return good({verb, node: operand, rolling});
    case 'replace-node':
      return good({verb, node: operand});
    case 'recover':
      return good({verb, vmIsOff});
    case 'teardown':
      return good({verb, cluster: operand});
  }
}

/** The request of the fix that continues unfinished work. */
export function requestOfFixStep({action, node, options = [], at}: ActionFixStep): Outcome<ChangeRequest> {
  return requestOfVerb(isChangeVerb(action) ? action : 'bootstrap', node === undefined ? [] : [node], {
    rolling: options.includes('rolling'),
    changeAddresses: options.includes('change-addresses'),
    removeAccess: options.includes('remove-access'),
    keepPassword: options.includes('keep-password'),
    at,
  });
}
