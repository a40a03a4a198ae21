import {typedWord} from '../../text/quoting.ts';
import {databaseRows, selectedDatabase} from '../databases/database-rows.ts';
import {nodesRead, parameterRows, shownParameters} from '../parameters/parameter-rows.ts';
import {topScreen} from '../screen.ts';
import type {ConsoleState} from '../store.ts';
import type {ArgumentQuestion} from './questions.ts';

const commonExtensions: ArgumentQuestion['choices'] = [
  ['pg_trgm', 'similarity and LIKE with an index'],
  ['pgcrypto', 'hashes and encryption'],
  ['citext', 'text without case'],
  ['uuid-ossp', 'more kinds of UUID'],
  ['postgis', 'geography; needs a switchover'],
  ['vector', 'pgvector; needs PostgreSQL 17 and a switchover'],
  ['pg_cron', 'scheduled SQL; needs two switchovers'],
];

/** The questions of Databases and Parameters. On those screens, the selected row answers the first. `subject` is that first answer. */
export function editQuestion(placeholder: string, state: ConsoleState, subject = ''): ArgumentQuestion | undefined {
  const screen = topScreen(state);
  const [databases, parameters] = [databaseRows(state), parameterRows(nodesRead(state))];
  const parameter = parameters.find(({name}) => name === subject);
  const configured = databases.find(({name, isConfigured}) => isConfigured && name === subject);
  const question = (title: string, ...answers: readonly (string | undefined)[]): ArgumentQuestion => ({
    title,
    choices: [...new Set(answers)].flatMap(answer => (answer === undefined ? [] : [[typedWord(answer)] as const])),
  });
  switch (placeholder) {
    case 'DATABASE':
      return {
        ...question('Which database?', ...databases.map(({name}) => name)),
        known: screen.name === 'databases' ? selectedDatabase(state, screen)?.name : undefined,
      };
    case 'NEW':
      return question('What is the new database called? Its login gets the same name');
    case 'LOGIN':
      return question('What is the login called?', configured === undefined ? subject : `${subject}_worker`);
    case 'USER': {
      const selected = screen.name === 'databases' ? selectedDatabase(state, screen) : undefined;
      const rows = selected === undefined ? databases.filter(({isConfigured}) => isConfigured) : [selected];
      return question('Which login?', ...rows.flatMap(({owner, logins, reader}) => [owner, ...logins, reader]));
    }
    case 'READER':
      return question('What is the read-only login called?', `${subject}_reader`);
    case 'COPY':
      return question('What is the copy called? It gets a login of that name', `${subject}_staging`);
    case 'EXPORT':
      return question('Into which new file?', `${subject}-${new Date(state.now).toISOString().slice(0, 10)}.dump`);
    case 'FROM':
    case 'ADDRESS': {
      const own = configured?.from ?? [];
      const usual = [...databases.flatMap(({isConfigured, from}) => (isConfigured ? from : [])), 'samenet'];
      const choices = [...(placeholder === 'FROM' ? own : []), ...new Set(usual).difference(new Set(own))].map(
        address => [address, address === 'samenet' ? "the VMs' private network" : ''] as const,
      );
      return {title: 'From which address or network? Such as 10.0.5.7 or 10.0.5.0/24', choices};
    }
    case 'EXTENSION':
      return {title: 'Which extension? Or type another name', choices: commonExtensions};
    case 'PARAMETER':
      return {
        ...question('Which parameter?', ...parameters.map(({name}) => name)),
        known: screen.name === 'parameters' ? shownParameters(state, screen).row?.name : undefined,
      };
    case 'VALUE': {
      const {wanted, value, choices = [], range} = parameter ?? {};
      return {...question(`Which value?${range ? ` ${range}` : ''}`, wanted ?? value, ...choices), isText: true};
    }
    case 'WHEN':
      return {
        title: parameter ? 'It needs a restart. When?' : 'If it needs a restart: when?',
        choices: [
          ['later', 'Safety shows that it waits'],
          ['now', 'the nodes in turn, with a switchover'],
        ],
        known: parameter?.needsRestart === false ? 'later' : undefined,
      };
    default:
      return undefined;
  }
}
