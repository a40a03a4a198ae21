/** The number of attempts for a command that found pg_autoctl's configuration empty. Each `docker exec` outlasts a rewrite of that file. */
export const readingTries = 4;

/**
 * True when pg_autoctl ended because its configuration file was just being rewritten, as after a reload: up to 2.2 it is empty for a moment
 * (keeper_config_write_file in keeper_config.c, BAD_CONFIG in defaults.h). The command has done nothing then.
 */
export function couldNotReadConfiguration(exitCode: number | null, output: string): boolean {
  return exitCode === 2 && /Failed to find section pg_autoctl in "/.test(output);
}
