import {clusterUrl, connectTimeout} from '../bootstrap/files/application.ts';
import {usualRouterPorts} from '../config/router-settings.ts';
import {uriHost} from '../monitor/connection/connection-string.ts';
import {anyUser, type Handover, routerUrl} from './handover.ts';

export const languages = ['python', 'node', 'java', 'go', 'psql', 'other'] as const;
export type Language = (typeof languages)[number];

const otherNames: Readonly<Record<string, Language>> = {
  psycopg: 'python',
  'node.js': 'node',
  nodejs: 'node',
  javascript: 'node',
  typescript: 'node',
  kotlin: 'java',
  scala: 'java',
  jdbc: 'java',
  golang: 'go',
  pgx: 'go',
  libpq: 'psql',
  c: 'psql',
  ruby: 'other',
  php: 'other',
  rust: 'other',
  'c#': 'other',
  elixir: 'other',
};

export function languageNamed(typed: string): Language | undefined {
  const word = typed.trim().toLowerCase();
  return languages.find(each => each === word) ?? (Object.hasOwn(otherNames, word) ? otherNames[word] : undefined);
}

/** The setting for an application. With `needsRouter`, it works only behind a router on the application's machine. */
export type Setting = {url: string; driver: string; needsRouter: boolean; notes: readonly string[]};

/** Each of these settings survives the loss of any VM. */
export function settingFor(language: Language, handover: Handover): Setting {
  const {nodes, database, user = anyUser, sslMode, password = 'PASSWORD'} = handover;
  const ofNodes = (more: Readonly<Record<string, string>>) =>
    clusterUrl(
      {nodes, database, user, password},
      {target_session_attrs: 'read-write', sslmode: sslMode, connect_timeout: String(connectTimeout - 1), ...more},
    );
  const ofRouter = routerUrl(handover, '127.0.0.1', usualRouterPorts.port, password);
  // A VM without power closes no connection. With these, TCP notices that within 10 s.
  const alive = {keepalives_idle: '4', keepalives_interval: '2', tcp_user_timeout: '10000'};
  switch (language) {
    case 'psql':
      return {url: ofNodes(alive), driver: 'psql, or another program on libpq', needsRouter: false, notes: []};
    case 'python': {
      const notes = ['Django and SQLAlchemy do not read this URL. For them, type: pgaf connect other'];
      return {url: ofNodes(alive), driver: 'psycopg', needsRouter: false, notes};
    }
    case 'go': {
      const notes = ['Give each statement a context with a deadline: only that notices a VM without power.'];
      return {url: ofNodes({}), driver: 'pgx', needsRouter: false, notes};
    }
    case 'java': {
      const places = nodes.map(({address, port}) => `${uriHost(address)}:${port}`).join(',');
      const login = `user=${encodeURIComponent(user)}&password=${encodeURIComponent(password)}`;
      const rest = `targetServerType=primary&sslmode=${sslMode}&connectTimeout=2&socketTimeout=6`;
      const notes = [
        'socketTimeout notices a VM without power, and also ends a statement after 6 s. Raise it for long ones.',
      ];
      const url = `jdbc:postgresql://${places}/${encodeURIComponent(database)}?${login}&${rest}`;
      return {url, driver: 'JDBC', needsRouter: false, notes};
    }
    case 'node':
      // Without this parameter, node-postgres treats `sslmode=require` as `verify-full`.
      return {url: `${ofRouter}&uselibpqcompat=true`, driver: 'node-postgres', needsRouter: true, notes: []};
    case 'other':
      return {url: ofRouter, driver: 'your driver', needsRouter: true, notes: []};
  }
}
