import {failure, type StatementResult} from '../sql/table.ts';
import {statementsIn} from '../sql/tokens.ts';
import type {MonitorSession} from './monitor-session.ts';
import {BodyReader, dataRows, errorMessage, int32, message, noticeMessage, rowDescription} from './wire.ts';

/** The part of PostgreSQL's protocol that comes after the startup: simple and extended queries, notifications. */
export type QueryProtocol = {
  receive(type: string, body: Buffer): void;
  /** Sends ReadyForQuery, which tells the client that it may send the next statement. */
  ready(): void;
  notify(channel: string, payload: string): void;
};

type Portal = {statement: string; parameters: readonly (string | null)[]; result?: StatementResult};

/** Implements the wire protocol for one session. `write` sends bytes to the client. Malformed messages throw RangeError. */
export function createProtocol(session: MonitorSession, write: (bytes: Buffer) => void): QueryProtocol {
  const statements = new Map<string, string>();
  const portals = new Map<string, Portal>();
  /** After an error, all messages are skipped until the next Sync. */
  let skipping: boolean = false;

  const ready = () => write(message('Z', Buffer.from('I')));

  const fail = (result: Extract<StatementResult, {ok: false}>) => {
    for (const notice of result.notices) write(noticeMessage(notice));
    write(errorMessage(result));
    skipping = true;
  };

  const complete = (result: Extract<StatementResult, {ok: true}>) => {
    if (result.table !== undefined) for (const row of dataRows(result.table)) write(row);
    write(message('C', result.tag));
  };

  const simpleQuery = (text: string) => {
    for (const statement of statementsIn(text)) {
      const result = session.run(statement);
      if (!result.ok) {
        fail(result);
        break;
      }
      for (const notice of result.notices) write(noticeMessage(notice));
      if (result.table !== undefined) write(rowDescription(result.table));
      complete(result);
    }
    skipping = false;
    ready();
  };

  const resultOf = (portal: Portal): StatementResult => {
    if (portal.result === undefined) {
      portal.result = session.run(portal.statement, portal.parameters);
      if (portal.result.ok) for (const notice of portal.result.notices) write(noticeMessage(notice));
    }
    return portal.result;
  };

  const bind = (reader: BodyReader) => {
    const portal = reader.text();
    const name = reader.text();
    // Skip the formats of the parameters, which are all text.
    for (let left = reader.int16(); left > 0; left -= 1) reader.int16();
    const parameters = Array.from({length: reader.int16()}, () => reader.value());
    const statement = statements.get(name);
    if (statement === undefined) {
      fail(failure('26000', `prepared statement "${name}" does not exist`));
    } else {
      portals.set(portal, {statement, parameters});
      write(message('2'));
    }
  };

  const withPortal = (name: string, use: (result: Extract<StatementResult, {ok: true}>) => void) => {
    const portal = portals.get(name);
    const result = portal === undefined ? failure('34000', `portal "${name}" does not exist`) : resultOf(portal);
    if (result.ok) use(result);
    else fail(result);
  };

  const extended = (type: string, reader: BodyReader) => {
    switch (type) {
      case 'P':
        statements.set(reader.text(), reader.text());
        write(message('1'));
        break;
      case 'B':
        bind(reader);
        break;
      case 'D':
        // The letter P comes first, because pg describes only portals.
        withPortal(reader.text().slice(1), ({table}) =>
          write(table === undefined ? message('n') : rowDescription(table)),
        );
        break;
      case 'E':
        withPortal(reader.text(), complete);
        break;
      case 'H':
        break;
      default:
        fail(failure('08P01', `invalid frontend message type ${type.charCodeAt(0)}`));
    }
  };

  return {
    receive(type, body) {
      const reader = new BodyReader(body);
      if (type === 'Q') {
        simpleQuery(reader.text());
      } else if (type === 'S') {
        skipping = false;
        portals.clear();
        ready();
      } else if (!skipping) {
        extended(type, reader);
      }
    },
    ready,
    notify: (channel, payload) => write(message('A', int32(1), channel, payload)),
  };
}
