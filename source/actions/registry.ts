import type {ActionKind} from './action.ts';
import {containerRestart} from './containers/container-restart.ts';
import {containerStart} from './containers/container-start.ts';
import {containerStop} from './containers/container-stop.ts';
import {maintenanceOff, maintenanceOn} from './maintenance/maintenance.ts';
import {outageBegin} from './maintenance/outage.ts';
import {outageEnd} from './maintenance/outage-end.ts';
import {reload} from './maintenance/reload.ts';
import {renewPools} from './maintenance/renew-pools.ts';
import {restart} from './maintenance/restart.ts';
import {restartAutoctl} from './maintenance/restart-autoctl.ts';
import {drop} from './members/drop.ts';
import {reclone} from './members/reclone.ts';
import {rejoin} from './members/rejoin.ts';
import {failover} from './primary/failover.ts';
import {finishElection} from './primary/finish-election.ts';
import {installGuard} from './primary/install-guard.ts';
import {promotion} from './primary/promotion.ts';
import {switchover} from './primary/switchover.ts';
import {coldStart} from './procedures/cold-start.ts';
import {coldStop} from './procedures/cold-stop.ts';
import {rollingRestart} from './procedures/rolling-restart.ts';
import {cancel, cancelLike, terminate, terminateIdle, terminateLike} from './sessions/signal.ts';
import {setPriority} from './settings/set-priority.ts';
import {setQuorum} from './settings/set-quorum.ts';
import {setSyncStandbys} from './settings/set-sync-standbys.ts';
import {silence} from './silence.ts';

/** All built-in actions, in the order in which help and documentation list them. */
export const actionKinds: readonly ActionKind[] = [
  switchover,
  promotion,
  failover,
  finishElection,
  installGuard,
  maintenanceOn,
  maintenanceOff,
  setPriority,
  setQuorum,
  setSyncStandbys,
  restart,
  restartAutoctl,
  reload,
  renewPools,
  containerRestart,
  containerStart,
  containerStop,
  drop,
  rejoin,
  reclone,
  outageBegin,
  outageEnd,
  rollingRestart,
  coldStop,
  coldStart,
  silence,
  cancel,
  cancelLike,
  terminate,
  terminateLike,
  terminateIdle,
];

export function actionKind(id: string): ActionKind | undefined {
  return actionKinds.find(kind => kind.id === id);
}
