import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {nodeClientsOf} from '../../application/node-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import {current} from '../../sample.ts';

/** Reports libraries that functions need and that the primary lacks too, so that no comparison of the nodes shows them. */
export function libraryFindings(evidence: Evidence, {group: {primary, nodes}}: GroupSituation): readonly RuleFinding[] {
  const installed = current(primary?.host?.nodeSetup)?.libraries;
  if (primary === undefined || installed === undefined) return [];
  const lacking = nodes
    .flatMap(({host}) => current(host?.nodeSetup)?.badFiles ?? [])
    .flatMap(({need, path}) =>
      need === 'function' ? (/^(?:\$libdir\/)?([^/]+?)(?:\.so)?$/.exec(path)?.[1] ?? []) : [],
    );
  const missing = [...new Set(lacking)].filter(library => !installed.includes(library));
  if (missing.length === 0) return [];
  const {errors = []} = nodeClientsOf(evidence, primary).clients;
  const isCalled = errors.some(({text}) => missing.some(library => text.includes(library)));
  return [
    {
      code: 'missing-library',
      severity: isCalled ? 'warning' : 'info',
      node: primary.name,
      title: `${primary.name} lacks the library ${fewNames(missing)}: functions that need it fail`,
      evidence: ['a database has functions in that library, and the container has no such file'],
      remedy: 'Give every node an image with that extension. If nothing uses the extension any more, drop it',
    },
  ];
}
