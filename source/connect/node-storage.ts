import {configurationLabel} from '../bootstrap/files/compose-project.ts';

/** A `docker inspect` format that prints a container's PGDATA, the word `bootstrap` if pgaf created it, and one line for each mount. */
export const storageFormat = [
  '{{range .Config.Env}}{{if eq (index (split . "=") 0) "PGDATA"}}{{println .}}{{end}}{{end}}',
  `{{if index .Config.Labels "${configurationLabel}"}}{{println "bootstrap"}}{{end}}`,
  '{{range .Mounts}}mount|{{.Destination}}|{{if .Name}}volume|{{.Name}}{{else}}folder|{{.Source}}{{end}}{{println}}{{end}}',
].join('');

/** Where the data of a node is. */
export type NodeStorage = {
  /** PGDATA inside the container; undefined if the container's environment does not set it. */
  pgdata: string | undefined;
  /** The volume or host folder that holds PGDATA; undefined if there is none, so that the data is deleted with the container. */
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
  // If several mounts contain PGDATA, the deepest one holds the data.
  return {
    pgdata,
    place: mounts.toSorted((a, b) => b.inside.length - a.inside.length)[0]?.place,
    isOwn: lines.includes('bootstrap'),
  };
}

function isBelow(folder: string, path: string | undefined): boolean {
  return path !== undefined && `${path}/`.startsWith(`${folder.replace(/\/$/, '')}/`);
}
