import {typedWord} from '../../text/quoting.ts';
import {safeLine} from '../../text/safe-line.ts';
import {containerAt} from '../analysis/evidence.ts';
import type {NodeAssessment} from '../assessment.ts';
import type {HostSnapshot} from '../snapshot.ts';
import {type Fix, withFixSteps} from './fix.ts';

type NodeNames = Pick<NodeAssessment, 'name' | 'container' | 'host'>;

/**
 * Returns an unambiguous name for each node, for use in commands. A node's name may also be the name of another node's container or host. pgaf refuses
 * such a name, so the command then uses the node's container and host. It also does for a name that looks like an option, or cannot be printed.
 * The monitor is named by its container.
 */
function uniqueNames(
  nodes: readonly NodeNames[],
  hosts: readonly Pick<HostSnapshot, 'name' | 'monitor'>[],
): ReadonlyMap<string, string> {
  const monitors = hosts.flatMap(({name: host, monitor}) =>
    monitor === undefined ? [] : [{name: monitor.container, container: monitor.container, host}],
  );
  const all = [...nodes, ...monitors];
  /** The number of nodes that each name matches. */
  const meanings = new Map<string | null, number>();
  for (const {name, container, host} of all)
    for (const word of new Set([name, container, host])) meanings.set(word, (meanings.get(word) ?? 0) + 1);
  // If two nodes have the same name, the entry of the first one wins.
  return new Map(
    all
      .toReversed()
      .flatMap(({name, container, host}) =>
        container === null || host === null || (meanings.get(name) === 1 && isTypable(name))
          ? []
          : [[name, containerAt(container, host)]],
      ),
  );
}

function isTypable(name: string): boolean {
  return !name.startsWith('-') && safeLine(name) === name;
}

/** Returns a function that replaces ambiguous node names in the commands of a text, so that the user can type the commands as shown. */
export function typableNames(...cluster: Parameters<typeof uniqueNames>): (text: string) => string {
  const replacements = [...uniqueNames(...cluster)].map(([name, unique]) => {
    const typed = new RegExp(`((?:^|[^\\w:]):[a-z][a-z -]* )${RegExp.escape(typedWord(name))}(?![\\w@-])`, 'g');
    return {typed, unique};
  });
  return text =>
    replacements.reduce(
      (written, {typed, unique}) => written.replaceAll(typed, (_, command: string) => command + unique),
      text,
    );
}

/** Rewrites the names in the actions of a fix, so that they can be typed as they stand. */
export function typableFix(...cluster: Parameters<typeof uniqueNames>): (fix: Fix) => Fix {
  const names = uniqueNames(...cluster);
  return fix =>
    withFixSteps(fix, move => {
      const unique = move.kind === 'action' ? names.get(move.node ?? '') : undefined;
      return unique === undefined ? move : {...move, node: unique};
    });
}
