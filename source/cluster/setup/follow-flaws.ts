import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {reasonIn} from '../analysis/nodes/log-reasons.ts';
import {execCommand} from '../fixes/exec-command.ts';
import {advice, type Fix, fixAction, fixCommand} from '../fixes/fix.ts';
import {psqlCommand} from '../fixes/psql-command.ts';
import {refusalFix} from '../fixes/resource-fixes.ts';
import {requiredParameters} from './compared-parameters.ts';
import {inFiles, nextValue, type ServerWithSetup, type SetupFlaw, setParameters} from './flaw.ts';
import {startFlaw} from './start-flaws.ts';

/** Finds parameters that are too low: a standby needs at least its primary's values. `promotable` are the standbys that may become primary. */
export function lowValues(
  server: ServerWithSetup,
  primary: ServerWithSetup,
  promotable: readonly ServerWithSetup[],
): readonly SetupFlaw[] {
  const rows = requiredParameters.map(name => {
    const inEffect = Number(primary.setup.server?.parameters[name]?.now);
    const values = [primary, ...promotable].map(each => ({of: each.name, value: Number(nextValue(each, name) ?? 0)}));
    const highest = values.reduce((one, other) => (other.value > one.value ? other : one));
    const [now, next] = [Number(server.setup.server?.parameters[name]?.now), Number(nextValue(server, name))];
    return {name, inEffect, highest, now, next};
  });
  const isStandby = server !== primary;
  const low = rows.filter(({next, inEffect, highest}) => next < highest.value || (isStandby && next < inEffect));
  const paused = rows.find(({now, inEffect}) => now < inEffect);
  const restart = paused === undefined ? '' : advice`. Then: ${fixAction('restart', server.name)}`;
  const values = low.map(
    ({name, inEffect, highest}) => [name, `${Math.max(highest.value, (isStandby && inEffect) || 0)}`] as const,
  );
  const raise = advice`Raise it on ${server.name}, ${setParameters(server, values)}${restart}`;
  const lowering = 'a lower value has to be in effect on the primary first: see :explain would-not-start';

  const belowPrimary = isStandby ? low.find(({next, inEffect}) => next < inEffect) : undefined;
  if (belowPrimary !== undefined) {
    const {name, next, inEffect} = belowPrimary;
    const cause = `${name} is ${next}, lower than ${inEffect} on the primary ${primary.name}`;
    const evidence = [paused === undefined ? lowering : 'it pauses its replay because of that'];
    return [{...startFlaw(server, cause, raise, evidence), parameter: name}];
  }
  if (paused !== undefined) {
    const cause = `${paused.name} is still ${paused.now}, lower than ${paused.inEffect} on the primary ${primary.name}`;
    const fix = advice`Put the higher value into effect: ${fixAction('restart', server.name)}. Do not resume the replay: that stops PostgreSQL`;
    return [
      {
        kind: 'paused',
        code: 'replay-paused',
        name: server.name,
        parameter: paused.name,
        cause,
        evidence: [],
        remedy: fix,
      },
    ];
  }
  return low.slice(0, 1).map(({name, next, highest}) => ({
    kind: 'election',
    code: 'differs-from-primary',
    name: server.name,
    cause: `${name} is ${next} in its files, lower than ${highest.value} in those of ${highest.of}`,
    evidence: [`it could not follow ${highest.of} once that value is in effect there`],
    remedy: raise,
  }));
}

/** Finds a standby whose replay has stopped at CREATE TABLESPACE, because only the primary has the folder. */
export function newTablespaces(standby: ServerWithSetup, primary: ServerWithSetup): readonly SetupFlaw[] {
  return standby.setup.badFiles
    .filter(({need, path}) => need === 'replay' && primary.setup.tablespaces.includes(path))
    .map(({path, fault}) => {
      const create = inFiles(standby, ['install', '-d', '-m', '700', '-o', `${standby.setup.userId}`, path], 'root');
      const isKept = isOnVolume(standby, path) !== false;
      return startFlaw(
        standby,
        `the directory ${path} of a new tablespace ${fault === 'missing' ? 'does not exist' : 'belongs to another user'}`,
        isKept
          ? advice`Create it, ${create}. pg_autoctl then starts PostgreSQL automatically`
          : advice`Mount a volume there, as on ${primary.name}. For now, create it in the container, ${create}`,
        [`${primary.name} has a tablespace there, and a standby needs the same directory`],
      );
    });
}

/** Whether a folder outlives its container; undefined when that is not known. */
export function isOnVolume({container}: Pick<ServerWithSetup, 'container'>, path: string): boolean | undefined {
  return container?.mounts?.some(mount => `${path}/`.startsWith(`${mount.replace(/\/$/, '')}/`));
}

/**
 * Finds a standby whose next replication connection the primary would refuse. Nothing fails until the standby reconnects. `isAlone` means that the
 * primary accepts another standby, so the fault is on this one.
 */
export function refusedReplication(
  evidence: Evidence,
  standby: ServerWithSetup & NodeEvidence,
  primary: string,
  isAlone: boolean,
): readonly SetupFlaw[] {
  const message = standby.setup.replicationRefusal;
  if (message === undefined) return [];
  const known = reasonIn([message], false);
  const passwordFile = '/pgaf/pgpass';
  const ownPassword = standby.container?.mounts?.includes(passwordFile)
    ? advice`Give it the password of the cluster again, ${fixCommand(standby.host?.name, `${execCommand(standby)} sh -c 'install -m 600 ${passwordFile} ~/.pgpass'`)}`
    : 'Give it the password that the other standbys use. :explain R43 shows how';
  const fix =
    known?.reason.code === 'R43' && isAlone
      ? ownPassword
      : (known?.reason.remedy(standby, primary, known.found, evidence) ??
        otherRefusal(
          message,
          evidence.nodes.find(({name}) => name === primary),
        ));
  return [
    {
      kind: 'login',
      code: known?.reason.code ?? 'would-not-start',
      name: standby.name,
      cause: `${primary} refuses a new connection for replication: ${message}`,
      evidence: ['pgaf has tried the login of its WAL receiver'],
      remedy: fix,
    },
  ];
}

/** The fix for an unrecognized refusal of replication. Its ALTER ROLE commits locally, because no standby may be able to connect before. */
function otherRefusal(message: string, primary: NodeEvidence | undefined): Fix {
  if (primary === undefined || !/not permitted to log in|replication role|WAL sender/.test(message))
    return refusalFix(message, primary);
  const statements = ['set synchronous_commit = local', 'alter role pgautofailover_replicator login replication'];
  return advice`Give the role its rights again, ${fixCommand(primary.host?.name, psqlCommand(primary, statements))}`;
}
