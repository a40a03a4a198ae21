/** The start of a statement that changes something, as fixes write it. A name of a command in capitals, as in `ALTER ROLE … SET`, cannot be run. */
const change =
  /(?<=^|['"`;:] ?)(?:(?:alter|create|drop) (?:system|table|sequence|database|role|index|extension) |(?:grant|revoke) \w[\w, ]* on |update \S+ set |delete from |truncate |reindex |(?:vacuum|analyze) ?[("`]|\\password |select (?:count\()?(?:setval|pg_(?!is_in_recovery)\w+)\()/g;

/** A placeholder for a name, without the quotes that a name such as `user` needs. */
const bareName = /\b(?:(?:table|sequence|database|role|rename to|alter)|\\password) [A-Z]{3,}\b/;

/** These fail when they run a second time. */
const once = /pg_(?:promote|drop_replication_slot)\([^)]*\)(?! (?:where|from))/;

/** What is wrong with the SQL in the text of a fix, or in one step of an explanation. */
export function sqlFlawsIn(text: string): readonly string[] {
  const commands = text.split(/`|(?<![\w-])[oO]n [\w-]+: /);
  return commands.flatMap(command => {
    const at = command.search(change);
    if (at < 0) return [];
    return [
      ...(command.slice(0, at).includes('set lock_timeout') ? [] : ['no lock_timeout']),
      ...(bareName.test(command) ? ['a name without quotes'] : []),
      ...(once.test(command) ? ['it cannot be repeated'] : []),
    ].map(flaw => `${flaw}: ${command}`);
  });
}
