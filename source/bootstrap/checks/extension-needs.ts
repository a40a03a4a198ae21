import type {BootstrapSettings} from '../../config/configuration.ts';
import type {Problem} from '../../outcome/outcome.ts';
import {builtImageAdvice, builtImageNamed} from '../files/built-image.ts';
import {extensionsOf, librariesIn, preloadParameter} from '../files/extensions.ts';
import type {ImageSoftware} from '../survey/image/software.ts';
import type {NodeSurvey} from '../survey/node-surveys.ts';

/** An extension of the list, an extension that a database has, or a library without which PostgreSQL does not start. */
export type ExtensionRequirement =
  {kind: 'listed' | 'library'; name: string} | {kind: 'used'; name: string; database: string};

/** What an image has to have. What the present containers lack too is not asked of it, unless the list names it. */
export function extensionNeeds(
  settings: BootstrapSettings,
  nodes: readonly NodeSurvey[],
): readonly ExtensionRequirement[] {
  const listed = extensionsOf(settings).flatMap(({name, preload, databases}): readonly ExtensionRequirement[] => [
    ...(databases.length === 0 ? [] : [{kind: 'listed', name} as const]),
    ...(preload === undefined ? [] : [{kind: 'library', name: preload} as const]),
  ]);
  const present = nodes.flatMap(({server, software}) => {
    if (server?.extensions === undefined || software === undefined) return [];
    const set = librariesIn(server.parameters.get(preloadParameter));
    const isReset = set.join() === librariesIn(server.noted.get(preloadParameter) ?? '').join();
    const {parameters} = settings;
    const libraries = preloadParameter in parameters || isReset ? librariesIn(parameters[preloadParameter]) : set;
    return [
      ...[...server.extensions.installed].flatMap(([database, names]) =>
        names.map((name): ExtensionRequirement => ({kind: 'used', name, database})),
      ),
      ...libraries.map((name): ExtensionRequirement => ({kind: 'library', name})),
    ].filter(need => !lacks(software, need));
  });
  return [...new Map([...listed, ...present].map(need => [`${need.kind} ${need.name}`, need])).values()];
}

/** An image without pg_config does not say what it has. PostgreSQL then refuses the parameter or the statement. */
export function lacks({extensions, libraries}: ImageSoftware, {kind, name}: ExtensionRequirement): boolean {
  return (kind === 'library' ? libraries : extensions)?.includes(name) === false;
}

export function extensionMistake(
  software: ImageSoftware,
  {image, extensions = []}: {image: string; extensions?: readonly ExtensionRequirement[]},
): Required<Pick<Problem, 'message' | 'remedy'>> | undefined {
  const need = extensions.find(each => lacks(software, each));
  if (need === undefined) return undefined;
  const {name} = need;
  const add = builtImageNamed(image)
    ? `name its Debian package postgresql-${software.postgres}-PACKAGE in \`bootstrap.extensions\`: \`{name: ${name}, package: PACKAGE}\``
    : `add it to your image, or ${builtImageAdvice}`;
  switch (need.kind) {
    case 'listed':
      return {message: `the image ${image} lacks the extension ${name}`, remedy: `check its spelling, or ${add}`};
    case 'used':
      return {
        message: `the image ${image} lacks the extension ${name}, which the database ${need.database} has`,
        remedy: `drop the extension first, or ${add}`,
      };
    case 'library':
      return {
        message: `the image ${image} lacks the preloaded library ${name}, so PostgreSQL would not start`,
        remedy: `remove it from \`preload\` and ${preloadParameter}, or ${add}`,
      };
  }
}
