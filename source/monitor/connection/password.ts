import {execFile} from 'node:child_process';
import {legacyHookDecode} from '@exodus/bytes/encoding-lite.js';
import {shownVariable} from '../../cluster/secrets/pasted-key.ts';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {undecodable} from '../../text/safe-line.ts';

const deadlineMs = 30_000;

/**
 * Gets a password on demand: from an environment variable, or from the first output line of a local command. A failed command or an unset variable is a
 * problem. No message contains the password.
 */
export function monitorPassword(
  source: {environment: string} | {command: readonly string[]},
): () => Promise<Outcome<string | undefined>> {
  if ('environment' in source) {
    const {environment} = source;
    return async () => {
      // A password that was read from a Windows text file ends with a carriage return.
      const value = process.env[environment]?.replace(/[\r\n]+$/, '');
      if (value !== undefined && value !== '') return good(value);
      return bad('configuration', `the environment variable ${shownVariable(environment)} is not set`, {
        remedy: 'set it to the password of the monitor',
      });
    };
  }
  return () => runCommand(source.command);
}

function runCommand([file, ...argv]: readonly string[]): Promise<Outcome<string | undefined>> {
  const {promise, resolve} = Promise.withResolvers<Outcome<string | undefined>>();
  if (file === undefined) {
    resolve(bad('configuration', 'the command for the password of the monitor is empty'));
    return promise;
  }
  execFile(file, argv, {timeout: deadlineMs, windowsHide: true, encoding: 'buffer'}, (error, stdout, stderr) => {
    const [password = ''] = legacyHookDecode(stdout).split(/[\r\n]/, 1);
    if (error === null && undecodable.test(password)) {
      const message = `the password of the monitor that ${file} prints is not UTF-8`;
      resolve(bad('configuration', message, {remedy: 'save the password as UTF-8'}));
      return;
    }
    if (error === null && password !== '') {
      resolve(good(password));
      return;
    }
    const reason =
      error === null
        ? 'it printed nothing'
        : stderr.toString().trim().split('\n', 1)[0] || errorText(error).split('\n', 1)[0];
    resolve(
      bad('configuration', `the command for the password of the monitor failed: ${file}: ${reason}`, {
        remedy: 'run it manually',
      }),
    );
  });
  return promise;
}
