import {current} from '../../cluster/sample.ts';
import type {MonitorNode} from '../../cluster/servers/monitor-reading.ts';
import {formatClient} from '../../cluster/sessions/session.ts';
import {localSource} from '../../cluster/setup/open-rules.ts';
import {fewNames} from '../../text/words.ts';
import type {Check, Situation} from '../action.ts';
import {warning} from './check.ts';
import {locateServer, nodeIn, nodeLocations} from './cluster-facts.ts';

/** Warns of clients that come to the primary through no known router, and not through pgaf's tunnel, which follows the primary. The server cannot tell whether they know the other nodes. */
export function directClients(situation: Situation, primary: MonitorNode | undefined): readonly Check[] {
  const {sessions = [], routers = []} = current(locateServer(situation, primary?.name)?.host.seldom)?.clients ?? {};
  const ofRouters = nodeLocations(situation).flatMap(place =>
    place.host.router ? [place.host.address, nodeIn(situation, place)?.host] : [],
  );
  const direct = sessions.filter(
    ({address, isTunnel}) => !isTunnel && ![localSource, ...routers, ...ofRouters].includes(address),
  );
  if (direct.length === 0) return [];
  const names = fewNames([...new Set(direct.map(formatClient))]);
  return [
    warning('direct-clients', false, 'every client comes through a router', names, {
      fault: `a client that knows only ${primary?.name} cannot write afterwards; connected directly: ${names}`,
      remedy: 'a list of all hosts is safe, and so is a router: :connect',
    }),
  ];
}
