import {join} from 'node:path';
import {replaceFile, textOfFile} from '../config/state-files.ts';
import type {LoginMemory, PasswordSource} from '../monitor/connection/login-memory.ts';
import {parseJsonObject} from '../text/json.ts';

/** Remembers how the last login to the monitor worked, in the folder with the recordings of the cluster. */
export function lastLoginIn(folder: string): LoginMemory {
  const file = join(folder, 'login.json');
  let known = readPlace(file);
  return {
    passwordPlace: () => known,
    keep(place) {
      if (place === known) return;
      known = place;
      // If this fails, the next console only takes longer to log in.
      replaceFile(file, `${JSON.stringify({format: 1, passwordPlace: place})}\n`);
    },
  };
}

function readPlace(file: string): PasswordSource | undefined {
  const place = parseJsonObject(textOfFile(file))?.passwordPlace;
  return place === 'host' || place === 'container' ? place : undefined;
}
