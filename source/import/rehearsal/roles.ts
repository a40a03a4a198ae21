import * as z from 'zod';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {identifier, literal, typedWord} from '../../text/quoting.ts';

export const sourceRole = z.object({
  name: z.string(),
  canLogin: z.boolean(),
  isSuperuser: z.boolean(),
  bypassesPolicies: z.boolean(),
  inherits: z.boolean(),
  memberOf: z.array(z.string()),
  /** Each is `name=value`. A later one wins. */
  settings: z.array(z.string()),
});

export const roleRights = sourceRole.extend({
  /** It owns something in the database, or a grant or a policy names it. */
  isUsed: z.boolean(),
  /** It has the rights of a table's owner. */
  owns: z.boolean(),
  reads: z.boolean(),
  writes: z.boolean(),
  /** Row security limits what it gets from a table. */
  isUnderPolicies: z.boolean(),
});

export type SourceRole = z.infer<typeof sourceRole>;
export type RoleRights = z.infer<typeof roleRights>;

/** The role that owns what a dump without owners creates. */
export const dumpOwner = 'pgaf_dump_owner';

/** `user` is the login of the application here, `given` the role that the user has named, and `login` the user of the source's URL. */
type RoleEvidence = {user: string; given: string | undefined; login: string | undefined};

/** Finds the role as which the application has logged in. It does not guess between roles that have different rights. */
export function applicationRole(all: readonly RoleRights[], {user, given, login}: RoleEvidence): Outcome<RoleRights> {
  const roles = all.filter(each => each.name === login || isConcerned(all, each));
  const able = roles.filter(each => each.reads || each.writes);
  const named = given === undefined ? able.find(({name}) => name === user) : all.find(({name}) => name === given);
  if (named !== undefined) return good(named);
  const logins = able.filter(each => each.canLogin && !each.isSuperuser);
  const guarded = logins.filter(each => each.isUnderPolicies);
  const limited = guarded.length > 0 ? guarded : all.filter(each => each.name === 'public' && each.isUnderPolicies);
  const candidates =
    [
      limited.filter(each => each.writes),
      limited.length === 0 ? [] : [...limited, ...able.filter(each => each.owns && !limited.includes(each))],
      logins.filter(each => each.writes),
      roles.filter(each => each.owns),
      roles,
    ].find(each => each.length > 0) ?? [];
  // People take the URL of the application, unless that cannot read everything.
  const ofUrl = candidates.find(({name}) => name === login);
  const [only, other] = ofUrl && candidates.every(each => each === ofUrl || each.owns) ? [ofUrl] : candidates;
  if (given === undefined && only !== undefined && other === undefined) return good(only);
  const names = (given === undefined ? candidates : able).map(({name}) => name);
  return bad(
    'configuration',
    given === undefined
      ? `as which role does the application log in? ${names.join(' and ')} have different rights`
      : `the source has no role ${given}; its tables are open to ${names.join(', ')}`,
    {remedy: `repeat this with ${names.map(each => `--role ${typedWord(each)}`).join(' or ')}`},
  );
}

/** A role and all roles that it is a member of, directly or not. */
function withGroups(all: readonly RoleRights[], role: RoleRights): ReadonlySet<RoleRights> {
  const found = new Set([role]);
  for (const {memberOf} of found) for (const each of all) if (memberOf.includes(each.name)) found.add(each);
  return found;
}

function isConcerned(all: readonly RoleRights[], role: RoleRights): boolean {
  return [...withGroups(all, role)].some(({isUsed}) => isUsed);
}

/** The cluster's roles. `own` are those that may get rights in this database: its reader, and those of an earlier import. */
export type TargetRoles = {
  database: string;
  user: string;
  taken: readonly string[];
  own: readonly string[] /** The database has policies, and the source has said who bypasses them. */;
  keepsBypass: boolean;
};

/** The roles of the new database. */
export type RolePlan = {
  /** The name of each role of the source in the cluster. */
  names: ReadonlyMap<string, string>;
  /** The names of those that the cluster lacks. */
  created: readonly string[];
  creating: readonly string[];
  /** Changes the application's user, so these run only with the last step. */
  granting: readonly string[];
};

export function importedRoleComment(database: string): string {
  return `imported with the database ${database}`;
}

/**
 * The application's user takes the place of its role. The others keep their names, unless the cluster has a stranger of that name. None can log in,
 * and a superuser becomes a member of the other roles instead.
 */
export function planRoles(all: readonly RoleRights[], application: RoleRights, target: TargetRoles): RolePlan {
  const {database, user, taken, own} = target;
  const reached = [application, ...all.filter(({isUsed}) => isUsed)].flatMap(each => [...withGroups(all, each)]);
  const kept = all.filter(each => reached.includes(each) && (each === application || isConcerned(all, each)));
  const names = new Map<string, string>();
  const isFree = (name: string) => name !== user && (own.includes(name) || !taken.includes(name));
  for (const {name} of kept.filter(each => each.name !== 'public')) {
    let fresh = name === dumpOwner ? `${database}_owner` : name;
    const isOthers = () =>
      fresh !== name && (all.some(each => each.name === fresh) || names.values().toArray().includes(fresh));
    for (let count = 1; !isFree(fresh) || isOthers(); count += 1)
      fresh = `${database.slice(0, 20)}_${name.slice(0, 12)}${count === 1 ? '' : count}`;
    names.set(name, name === application.name ? user : fresh);
  }
  const nameOf = (role: RoleRights) => names.get(role.name) ?? user;
  const isNew = (role: RoleRights) => !taken.includes(nameOf(role));
  const options = ({bypassesPolicies, inherits}: RoleRights) =>
    `${bypassesPolicies ? '' : 'no'}bypassrls ${inherits ? '' : 'no'}inherit`;
  const members = kept.filter(({name}) => names.has(name));
  // No role is a member of a superuser, and only one superuser owns objects.
  const mayJoin = (member: RoleRights, group: RoleRights) =>
    member.memberOf.includes(group.name) || (member.isSuperuser && !group.isSuperuser && group.isUsed);
  return {
    names,
    created: members.filter(isNew).map(nameOf),
    creating: members
      .filter(isNew)
      .flatMap(role => [
        `create role ${identifier(nameOf(role))} ${options(role)}`,
        `comment on role ${identifier(nameOf(role))} is ${literal(importedRoleComment(database))}`,
      ]),
    granting: [
      ...members.flatMap(member =>
        members
          .filter(group => mayJoin(member, group))
          .map(group => `grant ${identifier(nameOf(group))} to ${identifier(nameOf(member))}`),
      ),
      ...(application.inherits ? [] : [`alter role ${identifier(user)} noinherit`]),
      ...(application.bypassesPolicies && target.keepsBypass ? [`alter role ${identifier(user)} bypassrls`] : []),
    ],
  };
}
