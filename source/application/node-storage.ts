import {madeOfLabel} from '../bootstrap/files/compose-project.ts';

/** Prints the PGDATA of a container, a line if a bootstrap created it, and one for each of its folders that is kept on the host. */
export const storageFormat = [
  '{{range .Config.Env}}{{if eq (index (split . "=") 0) "PGDATA"}}{{println .}}{{end}}{{end}}',
  `{{if index .Config.Labels "${madeOfLabel}"}}{{println "bootstrap"}}{{end}}`,
  '{{range .Mounts}}mount|{{.Destination}}|{{if .Name}}volume|{{.Name}}{{else}}folder|{{.Source}}{{end}}{{println}}{{end}}',
].join('');

/** Where the data of a node is. */
export type NodeStorage = {
  /** The folder in the container; undefined: its environment does not say. */
  pgdata: string | undefined;
  /** What of the host holds it; undefined: the container itself, so that the data is deleted with it. */
  place: {volume: string} | {folder: string} | undefined;
  /** `pgaf bootstrap` created the container. */
  isOwn: boolean;
};

export function parseStorage(output: string): NodeStorage {
  const lines = output.split('\n').map(line => line.trim());
  const pgdata = lines.find(line => line.startsWith('PGDATA='))?.slice('PGDATA='.length);
  const mounts = lines.flatMap(line => {
    const [, inside, kind, name] = /^mount\|([^|]+)\|(volume|folder)\|(.+)$/.exec(line) ?? [];
    if (inside === undefined || name === undefined || !isBelow(inside, pgdata)) return [];
    return [{inside, place: kind === 'volume' ? {volume: name} : {folder: name}}];
  });
  // Of several the deepest holds it.
  return {
    pgdata,
    place: mounts.toSorted((a, b) => b.inside.length - a.inside.length)[0]?.place,
    isOwn: lines.includes('bootstrap'),
  };
}

function isBelow(folder: string, path: string | undefined): boolean {
  return path !== undefined && `${path}/`.startsWith(`${folder.replace(/\/$/, '')}/`);
}
