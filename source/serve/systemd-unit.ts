export const unitName = 'pgaf.service';

/** The first line of the files that pgaf writes. It replaces no file without this line. */
export const ownMark = '# Written by `pgaf serve --install`';

export type UnitParts = {
  /** `system`: the system's systemd starts the unit as root. `user`: the user's own instance of systemd starts the unit. */
  scope: 'system' | 'user';
  argv: readonly string[];
  directory: string;
  /** The file with the environment variables. They are not in the unit, because they include secrets and every user can read a unit. */
  variablesFile: string;
};

/** The text of the unit (systemd.service(5)). */
export function unitText({scope, argv, directory, variablesFile}: UnitParts): string {
  const isSystem = scope === 'system';
  return [
    `${ownMark}, which replaces this file. For changes of your own, use \`systemctl edit\`.`,
    '[Unit]',
    'Description=pgaf: monitors PostgreSQL clusters and sends alerts about incidents',
    // A user's instance of systemd has no network-online.target.
    ...(isSystem ? ['Wants=network-online.target', 'After=network-online.target'] : []),
    'StartLimitIntervalSec=0',
    '',
    '[Service]',
    'Type=exec',
    ...(isSystem ? ['User=root'] : []),
    `WorkingDirectory=${withoutSpecifiers(directory)}`,
    `EnvironmentFile=${withoutSpecifiers(variablesFile)}`,
    `ExecStart=${argv.map(unitWord).join(' ')}`,
    'ExecReload=/bin/sh -c "kill -HUP $$MAINPID"',
    'Restart=always',
    'RestartSec=5',
    // Only pgaf gets SIGTERM, so that it can close its connections and finish a message.
    'KillMode=mixed',
    'UMask=0077',
    '',
    '[Install]',
    `WantedBy=${isSystem ? 'multi-user' : 'default'}.target`,
    '',
  ].join('\n');
}

export function withoutSpecifiers(text: string): string {
  return text.replaceAll('%', '%%');
}

export function unitWord(word: string): string {
  if (/^[\w/.:=@+-]+$/.test(word)) return word;
  return JSON.stringify(withoutSpecifiers(word).replaceAll('$', '$$$$'));
}

/** The text of an `EnvironmentFile` (systemd.exec(5)). */
export function variablesText(variables: Readonly<Record<string, string>>): string {
  const lines = Object.entries(variables).map(([name, value]) => `${name}="${value.replaceAll(/["\\$`]/g, '\\$&')}"`);
  return `${[`${ownMark}, which keeps the lines NAME="value" that you add.`, ...lines].join('\n')}\n`;
}

export function parseVariables(text: string): Readonly<Record<string, string>> {
  const found = [...text.matchAll(/^(\w+)=(?:"((?:[^"\\]|\\[\s\S])*)"|([^\s"'\\]*))$/gm)];
  return Object.fromEntries(
    found.map(([, name, quoted, plain]) => [name, plain ?? quoted?.replaceAll(/\\(["\\$`])/g, '$1')]),
  );
}

/** Whether a path can stand in a unit without quotes. A control character or a last backslash would change the lines of the unit. */
export function fitsUnit(path: string): boolean {
  return !/[\p{Cc}\u2028\u2029]|[\\\s]$/u.test(path);
}

/** `pgaf install-on`, snapd and Homebrew delete the folder of an old version, so a unit names their link to the present one. The bundled Node needs its launcher. */
export function lastingPath(path: string): string {
  return path
    .replace(/\/node\/libexec\/node$/, '/node/bin/node')
    .replace(/\/lib\/pgaf\/[0-9a-f]{16}\//, '/lib/pgaf/current/')
    .replace(/^((?:\/var\/lib\/snapd)?\/snap\/[^/]+)\/x?\d+\//, '$1/current/')
    .replace(/\/Cellar\/([^/]+)\/[^/]+\//, '/opt/$1/');
}
