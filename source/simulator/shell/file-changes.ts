import {baseName} from '../model/machines/files.ts';
import type {ContainerProgram} from '../model/machines/program.ts';
import {each, type FileCall, fileTool} from './file-call.ts';

/** The simulated coreutils programs that change files. */
export const fileChanges: Readonly<Record<string, ContainerProgram>> = {
  mkdir: fileTool(mkdir),
  rmdir: fileTool(rmdir),
  rm: fileTool(rm),
  mv: fileTool(call => transfer(call, 'mv')),
  cp: fileTool(call => transfer(call, 'cp')),
  chmod: fileTool(chmod),
  chown: fileTool(chown),
  touch: fileTool(touch),
};

async function mkdir({words, flags, paths, files, owner, at, fail}: FileCall): Promise<number> {
  const given = words.indexOf('-m');
  const mode = given < 0 ? 0o755 : Number.parseInt(words[given + 1] ?? '', 8);
  const wanted = given < 0 ? paths : paths.filter(path => path !== words[given + 1]);
  if (Number.isNaN(mode)) return fail(`invalid mode ‘${words[given + 1] ?? ''}’`);
  if (wanted.length === 0) return fail(`missing operand\nTry 'mkdir --help' for more information.`);
  return each(wanted, path => {
    const target = at(path);
    if (flags.includes('p') || words.includes('--parents')) {
      const parts = target.split('/').slice(1);
      for (const index of parts.keys()) {
        const folder = `/${parts.slice(0, index + 1).join('/')}`;
        if (files.entry(folder)?.kind === 'directory') continue;
        const complaint = files.makeDirectory(folder, {owner, mode: index === parts.length - 1 ? mode : 0o755});
        if (complaint !== undefined) return fail(`cannot create directory ‘${path}’: ${complaint}`);
      }
      return 0;
    }
    const complaint = files.makeDirectory(target, {owner, mode});
    return complaint === undefined ? 0 : fail(`cannot create directory ‘${path}’: ${complaint}`);
  });
}

async function rm(call: FileCall): Promise<number> {
  const recursive = /[rR]/.test(call.flags) || call.words.includes('--recursive');
  const forced = call.flags.includes('f') || call.words.includes('--force');
  if (call.paths.length === 0 && !forced) return call.fail(`missing operand\nTry 'rm --help' for more information.`);
  return each(call.paths, path => {
    const entry = call.files.entry(call.at(path));
    if (entry === undefined) {
      return forced ? 0 : call.fail(`cannot remove '${path}': No such file or directory`);
    }
    if (entry.kind === 'directory' && !recursive) return call.fail(`cannot remove '${path}': Is a directory`);
    const complaint = call.files.remove(call.at(path), recursive);
    return complaint === undefined ? 0 : call.fail(`cannot remove '${path}': ${complaint}`);
  });
}

async function rmdir({paths, files, at, fail}: FileCall): Promise<number> {
  return each(paths, path => {
    const isFile = files.entry(at(path))?.kind === 'file';
    const complaint = isFile ? 'Not a directory' : files.remove(at(path), false);
    return complaint === undefined ? 0 : fail(`failed to remove '${path}': ${complaint}`);
  });
}

async function transfer({words, flags, paths, files, owner, at, fail}: FileCall, name: 'mv' | 'cp'): Promise<number> {
  const target = paths.at(-1) ?? '';
  const sources = paths.slice(0, -1);
  if (paths.length === 0) return fail(`missing file operand\nTry '${name} --help' for more information.`);
  if (sources.length === 0) {
    return fail(`missing destination file operand after '${target}'\nTry '${name} --help' for more information.`);
  }
  const intoFolder = files.entry(at(target))?.kind === 'directory';
  if (sources.length > 1 && !intoFolder) return fail(`target '${target}': Not a directory`);
  const noClobber = flags.includes('n') || words.includes('--no-clobber');
  return each(sources, source => {
    const entry = files.entry(at(source));
    if (entry === undefined) return fail(`cannot stat '${source}': No such file or directory`);
    const place = intoFolder ? `${at(target)}/${baseName(at(source))}` : at(target);
    if (noClobber && files.entry(place) !== undefined) return 0;
    if (name === 'mv') {
      const complaint = files.move(at(source), place);
      return complaint === undefined ? 0 : fail(`cannot move '${source}' to '${target}': ${complaint}`);
    }
    if (entry.kind === 'directory') return fail(`-r not specified; omitting directory '${source}'`);
    const complaint = files.write(place, entry.content, {owner, mode: entry.mode});
    return complaint === undefined ? 0 : fail(`cannot create regular file '${target}': ${complaint}`);
  });
}

async function chmod({paths, words, files, at, fail}: FileCall): Promise<number> {
  const [mode, ...targets] = paths;
  if (mode === undefined) return fail(`missing operand\nTry 'chmod --help' for more information.`);
  if (targets.length === 0) {
    return fail(`missing operand after ‘${mode}’\nTry 'chmod --help' for more information.`);
  }
  const change = modeChange(mode);
  if (change === undefined) return fail(`invalid mode: ‘${mode}’\nTry 'chmod --help' for more information.`);
  return each(targets, path => {
    const entry = files.entry(at(path));
    if (entry === undefined) {
      return words.includes('-f') ? 1 : fail(`cannot access '${path}': No such file or directory`);
    }
    const complaint = files.change(at(path), {mode: change(entry.mode)});
    return complaint === undefined ? 0 : fail(`changing permissions of '${path}': ${complaint}`);
  });
}

/** Parses a chmod mode, such as `600` or `u+x,go-w`, into a function that changes the mode bits. */
function modeChange(text: string): ((mode: number) => number) | undefined {
  if (/^[0-7]{1,4}$/.test(text)) return () => Number.parseInt(text, 8);
  const parts = text.split(',').map(part => /^([ugoa]*)([-+=])([rwx]*)$/.exec(part));
  if (parts.includes(null)) return undefined;
  return mode =>
    parts.reduce((current, part) => {
      const [, who = '', how = '+', what = ''] = part ?? [];
      const bits = [...what].reduce((sum, letter) => sum | {r: 4, w: 2, x: 1}[letter as 'r' | 'w' | 'x'], 0);
      return [...(who === '' || who.includes('a') ? 'ugo' : who)].reduce((each, letter) => {
        const shift = letter === 'u' ? 6 : letter === 'g' ? 3 : 0;
        const cleared = how === '=' ? each & ~(7 << shift) : each;
        return how === '-' ? cleared & ~(bits << shift) : cleared | (bits << shift);
      }, current);
    }, mode);
}

async function chown({paths, files, at, fail}: FileCall): Promise<number> {
  const [who = '', ...targets] = paths;
  if (targets.length === 0) return fail(`missing operand\nTry 'chown --help' for more information.`);
  return each(targets, path => {
    const complaint = files.change(at(path), {owner: who.split(':')[0] || 'root'});
    return complaint === undefined ? 0 : fail(`cannot access '${path}': ${complaint}`);
  });
}

async function touch({paths, files, owner, at, fail}: FileCall): Promise<number> {
  return each(paths, path => {
    const entry = files.entry(at(path));
    if (entry?.kind === 'directory') return 0;
    const complaint = files.write(at(path), entry?.content ?? '', {owner, mode: 0o644});
    return complaint === undefined ? 0 : fail(`cannot touch '${path}': ${complaint}`);
  });
}
