import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {encodeObservation, ObservationReader} from '../../source/recording/recording.ts';

/** The same cluster, in which the monitor calls each node like `n2 $(touch x)`. The containers keep their names. */
export function withOddNames(snapshot: Snapshot, nameOf = (number: string) => `n${number} $(touch x)`): Snapshot {
  const line = JSON.stringify(JSON.parse(encodeObservation({at: 0, snapshot}, undefined)), (key, value: unknown) => {
    if (key !== 'monitor' && key !== 'events' && key !== 'identity') return value;
    return JSON.parse(
      JSON.stringify(value).replaceAll(/(?<="(?:name|nodeName)":)"pg_node(\d)"/g, (_, number: string) =>
        JSON.stringify(nameOf(number)),
      ),
    );
  });
  const read = new ObservationReader().read(line);
  if (read === undefined) throw new Error('the snapshot cannot be read back');
  return read.snapshot;
}

/** The places of a text at which a command has such a name outside of quotes. */
export function unquotedNames(text: string): readonly string[] {
  const command =
    /(?:(?<![^\s(`]):|\bpgaf (?=logs|psql|shell|exec|autoctl|sessions|drop|reclone|container|maintenance))[a-z-]+(?: (?:start|stop|restart|on|off|begin|end|drop|--[a-z]+))* n\d \$\(/g;
  return [...text.matchAll(command)].map(([found]) => found);
}

/** Whether a shell would run the `$(…)` in a command line. */
export function expands(line: string): boolean {
  const parts = line.match(/'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^'"\\]+/g) ?? [];
  return parts.some(part => !part.startsWith("'") && part.includes('$(touch'));
}
