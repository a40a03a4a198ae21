import {clusterClock} from '../cluster/cluster-clock.ts';
import {workingWatchers} from '../cluster/readings/containers/watcher-reading.ts';
import {type AlertSilence, lastSilence, longestSilenceMs, silenceInForce} from '../cluster/readings/notes/silence.ts';
import {current, latest} from '../cluster/sample.ts';
import {silenceStatements} from '../postgres/note-statements.ts';
import {preciseDuration} from '../text/duration.ts';
import {typedWord} from '../text/quoting.ts';
import {utcText} from '../text/utc-text.ts';
import {fewNames} from '../text/words.ts';
import type {ActionKind, Check, Plan, Progress, Situation, StepResult} from './action.ts';
import {mayChange} from './checks/availability.ts';
import {check, warning} from './checks/check.ts';
import {isReachable, nodeLocations, type ServerLocation} from './checks/cluster-facts.ts';
import {sqlOnNode} from './commands.ts';
import {byExitStatus} from './run/by-exit-status.ts';
import {parallelSteps} from './run/parallel-steps.ts';

/** Stores a silence, or its early end, on every node that answers. It needs neither the monitor nor a primary. */
export const silence: ActionKind = {
  id: 'silence',
  usage: 'silence DURATION',
  title: 'Silence',
  help: 'send no alerts for 1m to 24h; off ends the silence',
  tier: 'reversible',
  of(request) {
    const {value = ''} = request;
    const ms = millisecondsOf(value);
    return {
      kind: silence,
      request,
      title:
        ms === 0
          ? 'End of the silence'
          : `Silence of alerts for ${ms === undefined ? value : preciseDuration(ms / 1000)}`,
      tier: 'reversible',
      concernsOnlyAlerts: true,
      available: mayChange,
      preflight: situation => guards(situation, value, ms),
      plan: situation => plan(situation, ms),
      verify,
      identity: () => '',
      undo: () => (ms === 0 ? undefined : {kind: silence.id, request: {value: 'off'}}),
    };
  },
};

const typedDuration =
  /^(?:(?<days>[\d.]+)d(?:ays?)?)?(?:(?<hours>[\d.]+)h(?:(?:ou)?rs?)?)?(?:(?<minutes>[\d.]+)(?:m(?:in(?:ute)?s?)?|(?<=[a-z]\d\d)))?$/;

/** 0 for `off`. Undefined unless it is a time of at least a minute, such as `30 min`, `1.5 hours`, `1h30` or `for an hour`. */
function millisecondsOf(typed: string): number | undefined {
  const words = typed.toLowerCase();
  if (words === 'off') return 0;
  const compact = words
    .replace(/\bhalf an? /, '0.5')
    .replace(/\b(?:an?|one) /, '1')
    .replaceAll(/^for |\band |,? (?<!\d )|,? (?!\d)/g, '');
  const {days = 0, hours = 0, minutes = 0} = typedDuration.exec(compact)?.groups ?? {};
  const total = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes);
  return total >= 1 ? Math.round(total * 60) * 1000 : undefined;
}

function answeringNodes(situation: Situation): readonly ServerLocation[] {
  return nodeLocations(situation).filter(
    place => place.identified && isReachable(place) && current(place.host.postgres) !== undefined,
  );
}

/** Storing it takes a reload, which would also put somebody's untested edit of the node's files into effect. */
function hasUnloadedEdit(situation: Situation, {host}: ServerLocation): boolean {
  const server = latest(situation.snapshot.hosts.find(({name}) => name === host.name)?.nodeSetup)?.value.server;
  const waits = Object.values(server?.parameters ?? {}).some(each => each?.waitsFor === 'reload');
  return waits || server?.isAccessUnloaded === true;
}

function unloadedEdits(situation: Situation): Check {
  const answering = answeringNodes(situation);
  const edited = answering.filter(place => hasUnloadedEdit(situation, place)).map(({container}) => container);
  const result = edited.length < answering.length ? warning : check;
  return result('setup-loaded', edited.length === 0, 'no edited file waits for a reload', fewNames(edited) || 'none', {
    fault: `${fewNames(edited)} will not get it: storing it would reload edited files`,
    remedy: `:reload ${typedWord(edited[0])} first`,
  });
}

function guards(situation: Situation, typed: string, ms: number | undefined): readonly Check[] {
  const answering = answeringNodes(situation).map(({container}) => container);
  const missed = nodeLocations(situation).flatMap(({container}) => (answering.includes(container) ? [] : container));
  const required = [
    check('duration', ms !== undefined && ms <= longestSilenceMs, 'the silence lasts at most 24 hours', typed, {
      fault: `${typed} is no time from 1m to 24h`,
      remedy: 'type a time such as 30m or 2h, or off',
    }),
    check('stored', answering.length > 0, 'a node can store it', fewNames(answering) || 'none answers', {
      fault: 'no PostgreSQL answers, and the nodes store the silence',
      remedy: ms === 0 ? 'start a node, or wait for its end' : 'start a node, or mute the receiver itself',
    }),
  ];
  return [
    ...required.map((each): Check => ({...each, absolute: true})),
    unloadedEdits(situation),
    warning(
      'nodes',
      missed.length === 0 || answering.length === 0,
      'every node gets it',
      fewNames(missed) || 'all answer',
      {
        fault: `${fewNames(missed)} will not get it: a watcher that reaches no other node does not learn of it`,
      },
    ),
  ];
}

function plan(situation: Situation, ms: number | undefined): Plan {
  const {snapshot} = situation;
  const usual = {confirmation: snapshot.cluster.name, usualSeconds: 3, budgetSeconds: 30};
  if (ms === undefined || ms > longestSilenceMs) return {...usual, meaning: [], steps: []};
  const at = Math.round(clusterClock(snapshot, situation.now));
  const lasting = silenceInForce(snapshot, situation.now);
  // The time outranks the silence of a node that does not answer now.
  const serial = Math.max(at, (lastSilence(snapshot)?.serial ?? 0) + 1);
  // An early end must have passed by every clock.
  const next: AlertSilence = {
    serial,
    by: situation.operator ?? 'somebody',
    until: ms ? at + ms : 0,
  };
  const steps = answeringNodes(situation).map(place => ({
    ...sqlOnNode(situation, place, silenceStatements(next)),
    title: 'store it on the nodes',
    holds: (now: Situation) => hasUnloadedEdit(now, place),
    // One node is enough.
    tolerates: [1, 2, 3],
  }));
  const replaced =
    lasting === undefined
      ? []
      : [`this ends the silence of ${lasting.by}, which lasts until ${utcText(lasting.until)}`];
  return {
    meaning: ms
      ? [
          `nobody gets an alert until ${utcText(next.until)}, not even if writes stop`,
          'every console shows that; a problem that still stands at the end is then alerted',
          ...replaced,
        ]
      : ['alerts are sent again, and a problem that still stands is alerted now', ...replaced],
    steps: parallelSteps(steps),
    ...usual,
  };
}

/** Done when a node has it, and every leading watcher that can. */
function verify(before: Situation, now: Situation, steps: readonly StepResult[]): Progress {
  const {snapshot} = now;
  const stored = lastSilence(snapshot);
  if (stored === undefined || stored.serial === lastSilence(before.snapshot)?.serial) {
    const isRefused = byExitStatus(steps).state !== 'pending' && steps.every(({exitCode}) => exitCode !== 0);
    return isRefused
      ? {state: 'unchanged', message: 'no node has stored it'}
      : {state: 'pending', waitingFor: 'a node to show it'};
  }
  const late = workingWatchers(snapshot.hosts).find(
    ({lead, silence: known}) => lead !== undefined && known?.serial !== stored.serial,
  );
  const unread = snapshot.hosts.find(
    ({watcher, watching, containers}) =>
      watching === undefined && current(containers)?.some(({name, state}) => name === watcher && state === 'running'),
  );
  const awaited = late?.host ?? unread?.name;
  if (awaited !== undefined) return {state: 'pending', waitingFor: `the watcher on ${awaited} to read it`};
  if (silenceInForce(snapshot, now.now) === undefined) return {state: 'done', message: 'alerts are on'};
  return {state: 'done', message: `alerts are silenced until ${utcText(stored.until)}`};
}
