import {homedir} from 'node:os';
import type {Action} from '../../actions/action.ts';
import {primaryContainer} from '../../backup/serving-nodes.ts';
import {builtImageNamed} from '../../bootstrap/files/built-image.ts';
import {databasesOf} from '../../bootstrap/files/desired-cluster.ts';
import {hasKnownPackage} from '../../bootstrap/files/extensions.ts';
import {extensionEdits} from '../../config/bootstrap-edits.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {orProblem} from '../../exec/psql-session.ts';
import {importAction} from '../../import/import-action.ts';
import {formatSource, parseImportSource} from '../../import/import-source.ts';
import {openWorkplace} from '../../import/open-workplace.ts';
import {type ImportRequest, prepareImport} from '../../import/prepare-import.ts';
import {findDump} from '../../import/source/open-dump.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {fewNames} from '../../text/words.ts';
import {wrongUsage} from '../command-line/options.ts';
import {type ChangeProgram, presentConfiguration} from '../console/prepare-change.ts';
import {importAfterEdit} from './edit-first.ts';

/** The options of `import`. */
export type ImportWords = {database: string | undefined; role: string | undefined};

/** `shown` and `typed` have no password. */
type FoundSource = {from: ImportRequest['from']; shown: string; typed: string};

export async function findSource(typed: string | undefined): Promise<Outcome<FoundSource>> {
  if (!typed)
    return wrongUsage('pgaf import needs a URL or a dump', 'for example: pgaf import postgresql://USER@HOST/DATABASE');
  const source = parseImportSource(typed);
  if (!source.ok) return source;
  const shown = formatSource(source.value);
  if (source.value.kind === 'server') {
    const {PGPASSWORD} = process.env;
    return good({
      shown,
      typed: source.value.url,
      from: {url: source.value.url, password: source.value.password ?? PGPASSWORD},
    });
  }
  // No shell has read the words of the console's prompt.
  const dump = await findDump(source.value.path.replace(/^~(?=\/)/, homedir));
  return dump.ok ? good({shown, typed, from: dump.value}) : dump;
}

/** Rehearses an import, and returns the action that the user confirms. Its temporary container lives until the action is released. */
export async function proposeImport(
  source: FoundSource,
  words: ImportWords,
  preparing: PreparationContext,
  program: ChangeProgram,
): Promise<Outcome<Action>> {
  const {cluster, collector, situation} = preparing;
  const configured = databasesOf(cluster.bootstrap);
  const name = words.database ?? configured[0]?.name;
  if (name === undefined) return wrongUsage('the configuration names no database', 'give one with --database NAME');
  const primary = await primaryContainer(preparing);
  if (!primary.ok) return primary;
  const {from, shown} = source;
  const [network, bytes = 0] = 'url' in from ? (['host'] as const) : (['none', from.bytes] as const);
  const workplace = await openWorkplace({cluster, collector, primary: primary.value, network, bytes}, preparing);
  if (!workplace.ok) return workplace;
  const options = (['database', 'role'] as const).flatMap(option =>
    words[option] ? [`--${option}`, words[option]] : [],
  );
  const request = {value: shown, words: ['import', source.typed, ...options]};
  const order = {
    database: configured.find(each => each.name === name) ?? {name},
    role: words.role,
    canAdd: (extension: string) =>
      hasKnownPackage(extension) && builtImageNamed(cluster.image) !== undefined && configured.length > 0,
  };
  const attempt = () => orProblem(() => prepareImport(workplace.value, {...order, from}, preparing));
  let prepared = await attempt();
  if (!prepared.ok && 'url' in from && /no password supplied/.test(prepared.problem.message)) {
    const [, user = '', host = shown] = /^(.*)@(.*)$/.exec(shown) ?? [];
    from.password = await preparing.ask.password(user, host, false);
    if (from.password) prepared = await attempt();
  }
  if (prepared.ok && 'rehearsal' in prepared.value)
    return good(
      importAction(prepared.value, {
        from: shown,
        request,
        at: Date.now(),
        workplace: workplace.value,
        collector,
        situation,
      }),
    );
  const cause = prepared.ok ? undefined : await workplace.value.causeOf(prepared.problem);
  await workplace.value.close();
  if (cause !== undefined) return {ok: false, problem: withFix(cause, workplace.value.host)};
  const missing = prepared.ok && 'missingExtensions' in prepared.value ? prepared.value.missingExtensions : [];
  const present = await presentConfiguration(preparing, program);
  if (!present.ok) return present;
  const what = `add ${fewNames(missing)} to bootstrap.extensions, because the source needs that`;
  const edits = extensionEdits(present.value.bootstrap, name, missing);
  return importAfterEdit(
    {title: `Import into ${name}`, what, edits, rolling: true},
    request,
    preparing,
    program,
    later => proposeImport(source, words, {...preparing, ...later}, program),
  );
}

function withFix(problem: Problem, host: string): Problem {
  if (/no password supplied/.test(problem.message))
    return bad('configuration', 'the source asks for a password', {remedy: 'set PGPASSWORD, or type it on a terminal'})
      .problem;
  return /connection to server|could not translate host/.test(problem.message) &&
    !/password authentication|does not exist/.test(problem.message)
    ? {...problem, remedy: `${host} has to reach the source. Otherwise import a file of \`pg_dump --format=custom\``}
    : problem;
}
