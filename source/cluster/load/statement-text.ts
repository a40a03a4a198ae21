import {maskPasswords} from '../secrets/mask-passwords.ts';

/** pgaf reads this many bytes of a statement. */
export const statementBytes = 400;

/** A quoted name, a comment, or a value. A value or a comment may have lost its end, because the text is cut. */
const tokens =
  /"[^"]*"|--[^\n]*|\/\*.*?(?:\*\/|$)|\$([a-z_]\w*|)\$.*?(?:\$\1\$|$)|\be'(?:[^'\\]|\\.?|'')*(?:'|$)|'(?:[^']|'')*(?:'|$)|\$\d+|(?<![\w$])\d[\d.]*(?:e[+-]?\d+)?/gis;

/** A statement on one line, with `?` for each value. So a session and pg_stat_statements show the same text, and a recording has no row's data. */
export function withoutValues(statement: string): string {
  const replaced = statement.replaceAll(tokens, token => (token[0] === '"' ? token : /^[-/]/.test(token) ? ' ' : '?'));
  return maskPasswords(replaced)
    .replaceAll(/\s+/g, ' ')
    .replace(/[ ;]+$/, '')
    .trim();
}

export function isWrite(text: string): boolean {
  return /^(?:insert|update|delete|merge|commit|end|copy .* from|with .*\b(?:insert into|update|delete from))\b/i.test(
    text,
  );
}

/** Whether a statement only frames the work of others, as BEGIN does, and all that a pool runs to reset a session. */
export function isFraming(text: string): boolean {
  return /^(?:begin|start|discard|deallocate|set|reset|show|close|unlisten|select (?:pg_catalog\.)?pg_advisory_unlock_all)\b/i.test(
    text,
  );
}

/** The command of a statement that changes the schema, the statistics or a setting, such as `DROP INDEX`. Undefined for any other statement. */
export function changeCommand(text: string): string | undefined {
  const [, verb, object, alone] =
    /^(?:(create|drop|alter)(?: or replace| unique| constraint| unlogged)* (?!temp|global|local)(materialized view|\w+)|(reindex|truncate|analyze|vacuum|cluster))\b/i.exec(
      text,
    ) ?? [];
  return (alone ?? (verb && `${verb} ${object}`))?.toUpperCase();
}

/** pg_autoctl, pgaf and the start script keep their notes in parameters, set those of replication, and have roles and a schema of their own. */
const ofCluster =
  /\b(?:pgaf[._]|pgautofailover|autoctl_node)|^alter system (?:re)?set (?:synchronous_standby_names|default_transaction_read_only|max_slot_wal_keep_size|wal_sender_timeout)\b|^alter system reset primary_(?:conninfo|slot_name)\b/i;

/** Whether the cluster's own programs run such a statement. An administrator has the same role, so that alone does not tell. */
export function isClusterUpkeep(text: string): boolean {
  return ofCluster.test(text);
}

/** These are a change only if one call writes much. */
export const massCommands = ['DELETE', 'UPDATE'] as const;

/** The tables that a statement names, as it writes them. It may also find the name of a function or of a CTE. */
export function tablesIn(text: string): readonly string[] {
  const named =
    /\b(?:from|join|into|(?<!\b(?:do|for|key|then) )update) (?:only )?((?:(?:"[^"]+"|[\p{L}_][\p{L}\d_$]*)\.)?(?:"[^"]+"|[\p{L}_][\p{L}\d_$]*))/giu;
  return [...new Set([...text.matchAll(named)].map(([, name = '']) => name))];
}

/** Whether a text names one of the tables of a statement, also as a part of the name of an index or a constraint. */
export function namesTableOf(text: string, statement: string): boolean {
  const wordsOf = (words: string) => ` ${words.toLowerCase()} `.replaceAll(/[^\p{L}\p{N}]+/gu, ' ');
  return tablesIn(statement).some(table => wordsOf(text).includes(wordsOf(table.split('.').at(-1) ?? '')));
}
