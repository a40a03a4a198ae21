import type {BootstrapRecord} from '../../../source/bootstrap/apply/bootstrap-record.ts';
import {good} from '../../../source/cluster/problem.ts';
import type {BootstrapProgram} from '../../../source/console/bootstrap/bootstrap-run.ts';
import {ownDocker} from '../../../source/docker/own-docker.ts';

/** What a bootstrap needs of the program, with an audit log that the test reads. */
export function bootstrapProgram(
  random: BootstrapProgram['random'],
  architectureOf: (image: string) => Promise<string | undefined> = async () => undefined,
): {program: BootstrapProgram; records: readonly BootstrapRecord[]} {
  const records: BootstrapRecord[] = [];
  return {
    records,
    program: {
      random,
      elapsed: () => performance.now(),
      // With an empty PATH, no Docker is found.
      ownDocker: {...ownDocker({PATH: ''}), architectureOf},
      record(record) {
        records.push(record);
        return good(undefined);
      },
    },
  };
}
