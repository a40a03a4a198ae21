import {identityMark} from '../../docker/pg-autoctl/node-identity.ts';
import {overruleCall} from '../../monitor/election-guard.ts';
import {zeroSyncStandbys} from '../../monitor/free-primary.ts';
import {monitorStatements} from '../../monitor/statements.ts';
import type {World} from '../model/world.ts';
import type {MonitorCall} from '../monitor-functions/answer.ts';
import {commonAnswer, done, failure, notKnown, oneValue, type StatementResult, selected} from '../sql/table.ts';
import {tokensOf} from '../sql/tokens.ts';
import {monitorCall} from './monitor-calls.ts';
import {monitorReading} from './monitor-reading.ts';

/** A session in the monitor's database, which answers the statements that pgaf sends. Each statement is a transaction of its own. */
export type MonitorSession = {
  /** Runs one statement, with `parameters` in place of $1, $2 and so on. */
  run(statement: string, parameters?: readonly (string | null)[]): StatementResult;
  /** The channels that the session listens to. */
  readonly channels: ReadonlySet<string>;
  /** Ends the session, and releases its advisory locks. */
  end(): void;
};

type LockHolder = {applicationName: string; startedAt: number};

/** The holders of each world's advisory locks, by the keys of the lock. */
const locksOf = new WeakMap<World, Map<string, LockHolder>>();

export function openMonitorSession(world: World, applicationName: string): MonitorSession {
  const locks = locksOf.get(world) ?? new Map<string, LockHolder>();
  locksOf.set(world, locks);
  const own: LockHolder = {applicationName, startedAt: world.now()};
  const channels = new Set<string>();
  return {
    run(text, parameters = []) {
      const key = parameters.join();
      const holder = locks.get(key);
      switch (text) {
        case monitorStatements.reading: {
          const reading = monitorReading(world, parameters[0] ?? '', Number(parameters[1] ?? -1));
          return selected({reading: 'json'}, [[JSON.stringify(reading)]]);
        }
        case monitorStatements.nodeIdentity: {
          const nodes = world.monitor.nodes().filter(({nodeid}) => nodeid === Number(parameters[0]));
          return selected(
            {system: 'text'},
            nodes.map(({sysidentifier}) => [sysidentifier ?? '']),
          );
        }
        case monitorStatements.lock:
          locks.set(key, holder ?? own);
          return selected({locked: 'bool'}, [[locks.get(key) === own]]);
        case monitorStatements.lockHolder:
          return selected(
            {application_name: 'text', client_address: 'text', seconds: 'float8'},
            holder === undefined
              ? []
              : [[holder.applicationName, '127.0.0.1', (world.now() - holder.startedAt) / 1000]],
          );
        case monitorStatements.announceLock:
          world.announceLock();
          return done('NOTIFY');
      }
      if (!text.startsWith('listen ')) return commonAnswer(text) ?? answerAction(world, text);
      channels.add(text.slice('listen '.length));
      return done('LISTEN');
    },
    channels,
    end() {
      for (const [key, holder] of locks) if (holder === own) locks.delete(key);
    },
  };
}

/** Answers the statements that actions and bootstraps run with psql. */
function answerAction(world: World, text: string): StatementResult {
  const {monitor} = world;
  const literals = tokensOf(text)
    .filter(({kind, text: word}) => kind === 'string' || kind === 'number' || word === 'true' || word === 'false')
    .map(token => token.text);
  const [first = '', second = '', third] = literals;
  // The simulated monitor makes no decision that the election guard would refuse, and checks no password.
  if (text.startsWith(overruleCall) || /^alter role /i.test(text)) return oneValue();
  if (text.startsWith(zeroSyncStandbys)) return change(world, {call: 'zero_sync_standbys', formation: second});
  if (first === identityMark) {
    const nodes = monitor.nodes(second).filter(({nodename}) => nodename === third);
    const rows = nodes.map(({nodeid, goalstate}) => [first, nodeid, goalstate]);
    return selected({mark: 'text', nodeid: 'text', goalstate: 'text'}, rows);
  }
  const [, setting, value, unit] = /^alter system set pgautofailover\.(\w+) = '?(\d+)(s)?/.exec(text) ?? [];
  if (setting !== undefined) {
    monitor.set(setting, Number(value) * (unit === undefined ? 1 : 1000));
    return done('ALTER SYSTEM');
  }
  const name = /^select pgautofailover\.(\w+)\(/i.exec(text)?.[1] ?? '';
  if (name === 'synchronous_standby_names') {
    const names = monitor.synchronousStandbyNames(first, Number(second));
    return names === undefined ? crashed : oneValue(names);
  }
  const call = monitorCall(name, literals);
  return call === undefined ? notKnown() : change(world, call);
}

function change({monitor}: World, call: MonitorCall): StatementResult {
  const answer = monitor.call(call);
  return answer.ok ? {...oneValue(answer.value ?? ''), notices: answer.notices} : answer;
}

/** The result of a statement that crashed the server. The client never receives it, because its session has ended. */
const crashed = failure('57P02', 'the server process was terminated by signal 11: Segmentation fault');
