import {primaryOnly} from '../../cluster/analysis/replication/unreplicated-data.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {Check, Situation} from '../action.ts';
import {check} from './check.ts';
import {candidatesOf, locateServer, postgresOf} from './cluster-facts.ts';

/** Refuses a change of the primary that leaves something behind. It only warns if the primary has failed, because then waiting saves nothing. */
export function leftBehind(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
  {isEmergency = false} = {},
): readonly Check[] {
  const serverOf = ({name}: MonitorNode) => ({
    name,
    host: locateServer(situation, name)?.host,
    postgres: postgresOf(situation, name),
  });
  const isPlanned = primary?.postgresRunning === true && primary.health !== 'bad' && !isEmergency;
  return primaryOnly(primary && serverOf(primary), candidatesOf(reading, primary).map(serverOf)).map(each => ({
    ...check(each.id, false, each.title, each.evidence, {fault: each.before, remedy: each.prepare}),
    ...(isPlanned ? {isLoss: true} : {result: 'warn'}),
  }));
}
