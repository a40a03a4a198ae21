import type pg from 'pg';
import {connectTo} from '../clients/application-client.ts';
import type {Lab, LabServer} from '../lab.ts';
import {inContainer} from './trouble.ts';

/** An ordinary application: a role, a database and a table of one name, and a new connection for each write. */
export type Shop = {
  lab: Lab;
  primary: LabServer;
  url: string;
  /** A session that stays open until `closeAll`. */
  open(): Promise<pg.Client>;
  closeAll(): Promise<void>;
  /** Tries a write. Returns the error, or undefined if it works. */
  write(): Promise<string | undefined>;
  /** Runs statements as an administrator on the primary, one after the other. */
  admin(database: string, ...statements: readonly string[]): Promise<string>;
  /** Runs a script in PGDATA of the primary, or of another node. */
  inData(script: string, node?: LabServer): Promise<string>;
  remove(): Promise<void>;
};

const accessLine = 'host till till all scram-sha-256';

/** Creates the application's role, database and table on the primary. */
export async function openShop(lab: Lab, primary: LabServer): Promise<Shop> {
  const addressOf = ({host}: LabServer) => lab.hosts().find(({name}) => name === host)?.address ?? '';
  const login = {host: addressOf(primary), port: primary.port, user: 'till', password: 'till', database: 'till'};
  const sessions: pg.Client[] = [];
  const inData = (script: string, node = primary) => inContainer(lab, node, 'sh', '-c', `cd "$PGDATA" && ${script}`);
  const admin: Shop['admin'] = (database, ...statements) => {
    const commands = ['set default_transaction_read_only = off', ...statements].flatMap(each => ['-c', each]);
    return inContainer(
      lab,
      primary,
      'psql',
      '-XqAt',
      '-v',
      'ON_ERROR_STOP=1',
      '-p',
      `${primary.port}`,
      '-d',
      database,
      ...commands,
    );
  };
  const drop = () => admin('postgres', 'drop database if exists till with (force)', 'drop role if exists till');
  await drop();
  await admin('postgres', "create role till login password 'till'", 'create database till owner till');
  await admin('till', 'create table till (id serial, note text)', 'alter table till owner to till');
  await Promise.all(lab.nodes.map(node => inData(`sed -i '1i ${accessLine}' pg_hba.conf && pg_ctl -s reload`, node)));
  const options = {connectMs: 20_000, complain: () => undefined};
  return {
    ...{lab, primary, admin, inData},
    url: `postgres://till:till@${lab.nodes.map(node => `${addressOf(node)}:${node.port}`).join()}/till?target_session_attrs=read-write`,
    async open() {
      const session = await connectTo(login, options);
      sessions.push(session);
      return session;
    },
    async closeAll() {
      for (const session of sessions.splice(0)) session.connection.stream.destroy();
    },
    async write() {
      let session: pg.Client | undefined;
      try {
        session = await connectTo(login, options);
        await session.query("set lock_timeout = '1s'; insert into till default values");
        return undefined;
      } catch (error) {
        return String(error);
      } finally {
        await session?.end();
      }
    },
    async remove() {
      await drop();
      await Promise.all(lab.nodes.map(node => inData(`sed -i '/^host till /d' pg_hba.conf && pg_ctl -s reload`, node)));
    },
  };
}
