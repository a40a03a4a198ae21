import type {ContainerProgram} from '../model/machines/program.ts';
import {type FileCall, fileTool, printed} from './file-call.ts';
import {takeLines} from './input.ts';
import {outputOf} from './output.ts';

/** Programs that read the lines of a file or of their input. */
export const textTools: Readonly<Record<string, ContainerProgram>> = {
  head: fileTool(call => someLines(call, (lines, count) => lines.slice(0, count))),
  tail: fileTool(call => someLines(call, (lines, count) => lines.slice(-count))),
  wc: fileTool(wc),
  grep: fileTool(grep),
};

async function someLines(
  call: FileCall,
  choose: (lines: readonly string[], count: number) => readonly string[],
): Promise<number> {
  const {words} = call;
  const flag = words.indexOf('-n');
  const attached = words.map(word => /^-n?(\d+)$/.exec(word)?.[1]).find(number => number !== undefined);
  const count = Number(attached ?? (flag < 0 ? 10 : words[flag + 1])) || 10;
  const path = words.find((word, index) => !word.startsWith('-') && (flag < 0 || index !== flag + 1));
  const lines = await linesOf(call, path, 1);
  return typeof lines === 'number' ? lines : printed(call, textOf(choose(lines, count)));
}

/** Simulates `wc`: counts lines, words and bytes, or only what -l, -w and -c select. */
async function wc(call: FileCall): Promise<number> {
  const {flags, paths} = call;
  const [path] = paths;
  const lines = await linesOf(call, path, 1);
  if (typeof lines === 'number') return lines;
  const text = textOf(lines);
  const counts = {l: lines.length, w: text.split(/\s+/).filter(word => word !== '').length, c: Buffer.byteLength(text)};
  const asked = Object.entries(counts).filter(([letter]) => !/[lwc]/.test(flags) || flags.includes(letter));
  const shown = asked.map(([, count]) => (asked.length > 1 ? String(count).padStart(7) : String(count))).join(' ');
  return printed(call, `${shown}${path === undefined ? '' : ` ${path}`}\n`);
}

async function grep(call: FileCall): Promise<number> {
  const {flags, paths} = call;
  const [pattern = '', path] = paths;
  const lines = await linesOf(call, path, 2);
  if (typeof lines === 'number') return lines;
  const fold = (text: string) => (flags.includes('i') ? text.toLowerCase() : text);
  // Match plain text only, because a regular expression from the user could take forever.
  const found = lines.filter(line => fold(line).includes(fold(pattern)) !== flags.includes('v'));
  await printed(call, textOf(found));
  return found.length > 0 ? 0 : 1;
}

function textOf(lines: readonly string[]): string {
  return lines.map(line => `${line}\n`).join('');
}

/** Reads the lines of a file or of standard input. On failure returns an exit status: `missing` for a file error, or that of Ctrl-C. */
async function linesOf(
  {process, files, at, fail}: FileCall,
  path: string | undefined,
  missing: number,
): Promise<readonly string[] | number> {
  if (path !== undefined && path !== '-') {
    const file = files.entry(at(path));
    if (file === undefined) return fail(`${path}: No such file or directory`, missing);
    return file.content.replace(/\n$/, '').split('\n');
  }
  const lines: string[] = [];
  const whole = await takeLines(process, outputOf(process), line => {
    lines.push(line);
  });
  return whole ? lines : 130;
}
