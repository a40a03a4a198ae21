import {isFatal} from '../../cluster/setup/start-flaws.ts';
import type {Check, Progress, Situation} from '../action.ts';
import {check, warning} from '../checks/check.ts';
import {flawChecks, setupsIn} from './setup-guards.ts';

/** Reloading invalid lines does no harm, because PostgreSQL keeps its old settings. Reloading valid lines can lock everybody out. */
export function reloadGuards(situation: Situation, name: string): readonly Check[] {
  const {flaws, setups} = setupsIn(situation);
  const parameters = setups.get(name)?.server?.parameters;
  const harmful = flaws.filter(
    flaw =>
      flaw.name === name &&
      (flaw.kind === 'lockout' || ['session_preload_libraries', 'statement_timeout'].includes(flaw.parameter ?? '')) &&
      parameters?.[flaw.parameter ?? '']?.waitsFor !== 'restart',
  );
  const title = `${name} keeps serving its clients`;
  const refused = refusedBy(situation, name);
  return [
    ...(harmful.length > 0 ? flawChecks(situation, 'setup-lockout', title, harmful, 'fail') : []),
    parameters === undefined
      ? warning('setup-files', false, 'its files were checked', 'PostgreSQL does not answer', {
          fault: `pgaf could not check the files of ${name}`,
        })
      : refused.length === 0
        ? check('setup-files', true, 'PostgreSQL accepts its files', '')
        : warning('setup-files', false, 'PostgreSQL accepts its files', refused.join('; '), {
            fault: `PostgreSQL will refuse ${refused.join('; ')}`,
          }),
  ];
}

/** The outcome of a reload, judged by the configuration files as pgaf read them right before the reload. */
export function reloadResult(situation: Situation, name: string): Progress {
  const refused = refusedBy(situation, name);
  if (refused.length > 0) return {state: 'unchanged', message: `PostgreSQL of ${name} refused ${refused.join('; ')}`};
  const parameters = Object.entries(setupsIn(situation).setups.get(name)?.server?.parameters ?? {});
  const waiting = parameters.flatMap(([parameter, {waitsFor}]) => (waitsFor === 'restart' ? parameter : []));
  const rest = waiting.length === 0 ? '' : `; not in effect until a restart: ${waiting.join(', ')}`;
  return {state: 'done', message: `${name} has reloaded its files${rest}`};
}

/** What PostgreSQL refuses in a node's configuration files, with file and line. At most five entries. */
function refusedBy(situation: Situation, name: string): readonly string[] {
  const {flaws, setups} = setupsIn(situation);
  const {server, refusal = []} = setups.get(name) ?? {};
  const whole = (file: string, line: number) => `line ${line} of ${file}`;
  const ofParameters = (server?.mistakes ?? []).map(({file, line, parameter, error}) => {
    const message =
      parameter === undefined ? undefined : refusal.find(each => each.toLowerCase().includes(`"${parameter}"`));
    const why =
      message?.replace(/ in file ".*" line \d+/, '') ?? (parameter === undefined ? error : `${parameter}: ${error}`);
    return `${whole(file, line)}: ${why}`;
  });
  const ofAccess = (server?.access ?? [])
    .filter(isFatal)
    .map(({file, line, error}) => `${whole(file, line)}: ${error ?? 'not a valid rule'} (all old rules stay)`);
  const ofFiles = flaws.flatMap(flaw =>
    flaw.name === name && flaw.kind === 'start' && /^(ssl_|hba_file)/.test(flaw.parameter ?? '')
      ? `a file: ${flaw.cause}`
      : [],
  );
  return [...ofParameters, ...ofAccess, ...ofFiles].slice(0, 5);
}
