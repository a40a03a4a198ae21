import type {ContainerChecks} from '../../cluster/readings/containers/container-checks.ts';
import {listedCommits} from '../../cluster/readings/notes/kept-commits.ts';
import {programText} from '../../programs/program-text.ts';

/** The last step of a reclone. Its arguments are PGDATA, the old data, and the timeline of a known fork. */
export const retireOldDataScript = programText('recovery/retire-old-data.sh', {LISTED_COMMITS: listedCommits});

/** Prints `kept COMMITS SECONDS FILES FOLDER` for all that the server in `data` has kept. */
export const keptCommitsLine = `for list in "$data".kept/timeline-*/commits; do
  [ -r "$list" ] || continue
  files=-; for file in read.sh waited; do [ ! -e "\${list%/*}/$file" ] || files=$files$file; done
  [ ! -s "\${list%/*}/waited" ] || files=\${files}proof
  echo "kept $(wc -l <"$list") $(($(date +%s) - $(stat -c %Y "$list"))) $files \${list%/*}"
done`;

export function parseKeptCommits(output: string): Pick<ContainerChecks, 'keptCommits'> {
  const keptCommits = [...output.matchAll(/^kept (\d+) (-?\d+) (\S+) (\/.*\.kept\/timeline-[\dA-F-]+)$/gm)].map(
    ([, commits, seconds, files = '', folder = '']) => ({
      folder,
      commits: Number(commits),
      ageSeconds: Math.max(0, Number(seconds)),
      hasData: files.includes('read.sh'),
      waitedForStandby: files.includes('waited'),
      hasProof: files.includes('proof'),
    }),
  );
  return keptCommits.length === 0 ? {} : {keptCommits};
}
