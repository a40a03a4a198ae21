import type {Evidence} from '../analysis/evidence.ts';
import {movesOf, type Remedy} from './remedy.ts';

/** Leaves a remedy as it is, unless it tells to type something on a machine that is gone: then that machine comes first. */
export function withoutGoneMachine({snapshot, nodeOn}: Evidence): (remedy: Remedy) => Remedy {
  const machines = snapshot.hosts.filter(host => (nodeOn(host)?.gone ?? null) !== null);
  return remedy => {
    const gone = machines.find(({name}) => movesOf(remedy).some(move => move.kind === 'command' && move.host === name));
    return gone === undefined ? remedy : `First bring the machine ${gone.name} back: nothing can be typed there now`;
  };
}
