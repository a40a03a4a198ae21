/** What an error or a slow statement names. The name of a table is written as in SQL. */
export type NamedObject =
  | {kind: 'table'; name: string; database: string}
  | ({kind: 'privilege'; name: string} & DeniedPrivilege)
  | {kind: 'file'; name: string}
  | {kind: 'address'; name: string};

/** Who was denied what. `object` is the bare name. */
export type DeniedPrivilege = {role: string; database: string; type: 'table' | 'sequence' | 'schema'; object: string};

/** What pgaf has seen in its one look at such an object. */
export type ObjectInspection = {name: string} & (
  | ({kind: 'table'} & TableInspection)
  | ({kind: 'privilege'} & PrivilegeInspection)
  /** `user` is the user ID that the server runs as. */
  | {kind: 'file'; owner: number; mode: string; user: number | undefined}
  /** `network` is the Docker network into which the route leads, if the node's container is not in it. */
  | {kind: 'address'; route: string; network?: string}
);

export type TableInspection = {
  /** Its name with its schema, as in SQL. It is absent in older recordings. */
  fullName?: string | undefined;
  /** The sequence of the named index, if rows already have its next numbers. The names are written as in SQL. */
  behind?: {sequence: string; column: string; last: number; largest: number} | undefined;
  rows: number;
  deadRows: number;
  /** The rows that have changed since the last ANALYZE. */
  changedRows: number;
  indexes: number;
  /** Such as `an invalid index` or `row security`. */
  traits: readonly string[];
  /** Of the tables that a DELETE has to search, the one without an index on its foreign key that sequential scans have read most. `index` is a name for that index. */
  unindexed:
    | {table: string; columns: string; scans: number; schema?: string | undefined; index?: string | undefined}
    | undefined;
};

export type PrivilegeInspection = DeniedPrivilege & {
  /** As in SQL. */
  fullName: string;
  owner: string;
  ownsDatabase: boolean;
  /** False for a partition, a view, and a table of the system or of an extension. */
  isOrdinary: boolean;
  /** Its privileges are not those of a new object, so somebody has used GRANT or REVOKE on it. */
  isChosen: boolean;
  /** The role was given a related table: another one of this owner, one that this sequence fills, or one in this schema. */
  isShared: boolean;
  /** What the role may do with this table, and with most others of its schema. */
  held: readonly string[];
  usual: readonly string[];
  /** If the table has no row security: a column whose name the policy of another table reads. */
  policyColumn: string | undefined;
  /** The sequences in the defaults of the table that the role may not use, as in SQL. */
  sequences: readonly string[];
};
