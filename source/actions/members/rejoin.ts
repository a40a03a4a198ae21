import {typedWord} from '../../text/quoting.ts';
import type {ActionKind, Availability, Check, Plan, Situation, Step} from '../action.ts';
import {
  allOf,
  available,
  containerIsInspected,
  mayChange,
  monitorAnswers,
  unavailable,
} from '../checks/availability.ts';
import {check, warning} from '../checks/check.ts';
import {locateServer, nameWithoutRow, nodeIn, type ServerLocation} from '../checks/cluster-facts.ts';
import {monitorIsFresh, withMonitor} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {restoreSettingsSteps} from './former-settings.ts';
import {joiningGuards, joiningSteps} from './joining.ts';
import {forgetSteps, isStopped, stopContainer} from './leaving.ts';
import {checkOldData, deleteAside, forgetCreation} from './old-data.ts';
import {hasRejoined} from './rejoined.ts';

/**
 * Brings a node back that was dropped and whose data still exists. pg_autoctl uses that data as it is, without a rewind (R15). If it has
 * diverged from the primary's, the node cannot follow, and the data has to be copied again.
 */
export const rejoin: ActionKind = {
  id: 'rejoin',
  usage: 'rejoin NODE',
  title: 'Rejoin',
  help: 'bring a dropped node back with the data it has',
  tier: 'reversible',
  of: ({node: name}) => ({
    kind: rejoin,
    writesFiles: true,
    request: {...(name === undefined ? {} : {node: name})},
    title: `Rejoin ${name ?? 'a node'}`,
    tier: 'reversible',
    available: situation =>
      allOf(
        mayChange(situation),
        monitorAnswers(situation),
        containerIsInspected(situation, name),
        isUnknown(situation, name),
      ),
    preflight: situation => withMonitor(situation, () => withPlace(situation, name, place => guards(situation, place))),
    plan: situation => plan(situation, name),
    verify: (before, now, ran) => hasRejoined(before, now, name, ran.at(-1)),
    identity: situation => nodeIdentity(situation, name),
  }),
};

function isUnknown(situation: Situation, name: string | undefined): Availability {
  const place = locateServer(situation, name);
  const node = place === undefined ? undefined : nodeIn(situation, place);
  if (node !== undefined && node.assignedState !== 'dropped')
    return unavailable(`${node.name} is in the cluster already: it is ${node.reportedState}`);
  return available;
}

function withPlace(
  situation: Situation,
  name: string | undefined,
  checks: (place: ServerLocation) => readonly Check[],
): readonly Check[] {
  const place = locateServer(situation, name);
  if (place !== undefined) return checks(place);
  const fault = `the configuration has no container of ${name}`;
  return [{...check('target', false, 'its container is in the configuration', fault, {fault}), absolute: true}];
}

function guards(situation: Situation, place: ServerLocation): readonly Check[] {
  return [
    monitorIsFresh(situation),
    ...joiningGuards(situation, place),
    warning(
      'data',
      false,
      'its data is a part of the history of the primary',
      'pgaf can tell only when the node starts',
      {
        fault: 'its data may have diverged from the primary: that shows only when it starts',
        remedy: `if it does not follow, copy the data again: :reclone ${typedWord(nameWithoutRow(situation, place))} (R28)`,
      },
    ),
  ];
}

function plan(situation: Situation, name = ''): Plan {
  const place = locateServer(situation, name);
  return {
    meaning: [
      `${name} registers with the monitor and follows the primary from the point where its data ends`,
      'its candidate priority is reset to that of its container command; number-sync-standbys and its quorum are as before the drop',
    ],
    steps: place === undefined ? [] : steps(situation, place),
    confirmation: name,
    usualSeconds: 10,
    budgetSeconds: 4 * 3600,
  };
}

function steps(situation: Situation, place: ServerLocation): readonly Step[] {
  const hasDirectory = place.inspected?.making?.dataDirectory !== undefined;
  const dropped = nodeIn(situation, place);
  return [
    ...(hasDirectory ? checkOldData(situation, place) : []),
    ...ended(situation, place),
    ...(dropped === undefined ? [] : forgetSteps(situation, dropped)),
    ...(hasDirectory ? [forgetCreation(situation, place)] : []),
    ...joiningSteps(situation, place),
    ...restoreSettingsSteps(situation, nameWithoutRow(situation, place)),
    // A reclone that has failed has left that data.
    ...(hasDirectory
      ? [{...deleteAside(situation, place), title: 'delete the data that a reclone has replaced, if there is any'}]
      : []),
  ];
}

/** A container that docker keeps restarting is stopped first, so that its files do not change. */
function ended(situation: Situation, place: ServerLocation): readonly Step[] {
  return isStopped(situation, place) ? [] : [stopContainer(situation, place)];
}
