import {expect, test} from 'vitest';
import {monitorLog} from '../../../source/console/log/monitor-log.ts';
import type {LogEntry} from '../../../source/logs/log-entry.ts';
import {at} from '../../snapshots/snapshot.ts';
import {consoleOnSnapshots} from '../console-on-snapshots.ts';

test("the log of the monitor's events also has its notifications", async () => {
  const cluster = consoleOnSnapshots();
  const entries: LogEntry[] = [];
  const nothing = () => undefined;
  const listener = {caughtUp: nothing, problem: nothing, ended: nothing};
  const running = monitorLog(cluster.running.store).start({...listener, entry: entry => entries.push(entry)});
  const {snapshot} = cluster.state();
  expect(entries.map(({order}) => order)).toEqual(snapshot.events.map(event => event.at));
  const [first] = snapshot.events;
  const known = entries.length;
  const messages = [{at, text: 'Failover still in progress after 1 nodes reported'}];
  const told = first === undefined ? [] : [{at, text: first.description}];
  cluster.running.store.setState({snapshot: {...snapshot, monitorMessages: [...told, ...messages]}});
  expect(entries.slice(known)).toMatchObject([{message: messages[0]?.text, level: 'warning', component: 'monitor'}]);
  running.close();
});
