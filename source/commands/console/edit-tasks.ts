import type {Action} from '../../actions/action.ts';
import {resetParameter} from '../../actions/settings/reset-parameter.ts';
import {databasesOf} from '../../bootstrap/files/desired-cluster.ts';
import {hasKnownPackage} from '../../bootstrap/files/extensions.ts';
import {latest} from '../../cluster/sample.ts';
import {databasePath, extensionEdits, newDatabaseEdit} from '../../config/bootstrap-edits.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {sizedHost} from '../../console/disk/disk-usage.ts';
import {readParameters} from '../../console/parameters/read-parameters.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {typedWord} from '../../text/quoting.ts';
import {answerMs} from '../../watch/settled.ts';
import {importAfterEdit} from '../import/edit-first.ts';
import {proposeImport} from '../import/propose-import.ts';
import type {ChangeProgram} from './prepare-change.ts';
import {type EditRequest, prepareEdit} from './prepare-edit.ts';

// The keys of Databases and Parameters that change something. `preparing` has the cluster as its file describes it now.

type Words = readonly string[];
type EditTask = (words: Words, preparing: PreparationContext, program: ChangeProgram) => Promise<Outcome<Action>>;

async function editAction(...given: Parameters<typeof prepareEdit>): Promise<Outcome<Action>> {
  const prepared = await prepareEdit(...given);
  return prepared.ok ? good(prepared.value.action) : prepared;
}

function editing(requestOf: (words: Words, preparing: PreparationContext) => Outcome<EditRequest>): EditTask {
  return async (words, preparing, program) => {
    const request = requestOf(words, preparing);
    return request.ok ? editAction(request.value, preparing, program) : request;
  };
}

/** The routers on the VMs enforce the addresses, and learn a new one only in a new container. */
function renewsRouters({cluster: {bootstrap}}: PreparationContext, from: Words): boolean {
  const known = databasesOf(bootstrap).flatMap(each => each.from);
  return bootstrap.router !== undefined && from.some(address => !known.includes(address));
}

function configured({cluster}: PreparationContext, name: string) {
  return databasesOf(cluster.bootstrap).find(each => each.name === name);
}

function notConfigured(name: string): Outcome<never> {
  return bad('configuration', `the configuration has no login for ${name}`, {remedy: 'add a login first'});
}

function newDatabase([name = '', user = '', ...from]: Words, preparing: PreparationContext): Outcome<EditRequest> {
  const present = configured(preparing, name);
  if (present !== undefined)
    return bad('configuration', `${name} has the login ${present.user} already`, {remedy: 'choose another name'});
  const edit = newDatabaseEdit(preparing.cluster.bootstrap, {name, user, from});
  const what = `add the database ${name}, for ${user} from ${from.join(', ')}`;
  return good({title: `Database ${name}`, what, edits: [edit], rolling: renewsRouters(preparing, from)});
}

export const addDatabase = editing(([name = '', address = ''], preparing) =>
  newDatabase([name, name, address], preparing),
);

/** The first login of a database is its owner. All logins of a database have the same addresses. */
export const addLogin = editing(([name = '', user = '', address = ''], preparing) => {
  const database = configured(preparing, name);
  if (database === undefined) return newDatabase([name, user, address], preparing);
  const path = databasePath(preparing.cluster.bootstrap, name);
  const login = {path: [...path, 'logins'], value: [...(database.logins ?? []), user]};
  const from = database.from.includes(address) ? [] : [{path: [...path, 'from'], value: [...database.from, address]}];
  const what = `add the login ${user} to ${name}${from.length === 0 ? '' : `, and ${address} to its addresses`}`;
  return good({title: `Login ${user}`, what, edits: [login, ...from], rolling: renewsRouters(preparing, [address])});
});

export const addReader = editing(([name = '', user], preparing) => {
  const database = configured(preparing, name);
  if (database === undefined) return notConfigured(name);
  if (database.reader !== undefined) return bad('configuration', `${name} has the read-only login ${database.reader}`);
  const edit = {path: [...databasePath(preparing.cluster.bootstrap, name), 'reader'], value: user};
  return good({title: `Reader ${user}`, what: `add the reader ${user} to ${name}`, edits: [edit], rolling: false});
});

export const addAddress = editing(([name = '', address = ''], preparing) => {
  const database = configured(preparing, name);
  if (database === undefined) return notConfigured(name);
  const edit = {path: [...databasePath(preparing.cluster.bootstrap, name), 'from'], value: [...database.from, address]};
  const what = `add ${address} to the addresses of ${name}`;
  return good({title: `Access from ${address}`, what, edits: [edit], rolling: renewsRouters(preparing, [address])});
});

export const addExtension = editing(([database = '', typed = ''], {cluster}) => {
  const name = typed === 'pgvector' ? 'vector' : typed;
  const edits = extensionEdits(cluster.bootstrap, database, [name]);
  const what = `list the extension ${name} for ${database}`;
  return good({title: `Extension ${name}`, what, edits, rolling: hasKnownPackage(name)});
});

/** The copy is an import, into a database with a login of its own. */
export const copyToStaging: EditTask = async ([database = '', name = ''], preparing, program) => {
  if (name === database) return bad('configuration', 'the copy needs another name');
  const original = configured(preparing, database);
  const sizes = latest(sizedHost(preparing.situation())?.tableSizes)?.value.databases;
  const from = {database, bytes: sizes?.find(each => each.name === database)?.bytes};
  const propose = (later: Partial<PreparationContext>) =>
    proposeImport(
      {from, shown: database, typed: database},
      {database: name, role: original?.user},
      {...preparing, ...later},
      program,
    );
  if (configured(preparing, name) !== undefined) return propose({});
  const edit = newDatabase([name, name, ...(original?.from ?? ['samenet'])], preparing);
  const request = {value: database, words: ['databases', 'copy', database, name]};
  return edit.ok
    ? importAfterEdit({...edit.value, title: `Copy of ${database}`}, request, preparing, program, propose)
    : edit;
};

export const setParameter: EditTask = async ([name = '', text = '', when], preparing, program) => {
  const nodes = await readParameters(preparing.collector, preparing.situation().assessment, {}, answerMs);
  const values = nodes.flatMap(({parameters}) => parameters.find(each => each.name === name)?.value ?? []);
  const old = values.length === 0 ? '' : ` (now ${[...new Set(values)].map(typedWord).join(', ')})`;
  const edits = [{path: ['parameters', name], value: String(Number(text)) === text ? Number(text) : text}];
  const what = `set ${name} to ${typedWord(text)}${old}`;
  return editAction({title: `Change of ${name}`, what, edits, rolling: when === 'now'}, preparing, program);
};

/** A parameter that the configuration lacks may have a value of somebody's ALTER SYSTEM. */
export const unsetParameter: EditTask = async ([name = '', when], preparing, program) => {
  const {cluster, collector, situation} = preparing;
  if (!Object.hasOwn(cluster.bootstrap.parameters, name))
    return resetParameter(name, await readParameters(collector, situation().assessment, {}, answerMs));
  const edits = [{path: ['parameters', name], value: undefined}];
  return editAction(
    {title: `Reset of ${name}`, what: `remove ${name}`, edits, rolling: when === 'now'},
    preparing,
    program,
  );
};
