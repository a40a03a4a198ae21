import {StringDecoder} from 'node:string_decoder';
import {psqlSessionScript, shellScript} from '../../source/exec/container-exec.ts';
import {containerProgram} from '../../source/simulator/container-programs/container-program.ts';
import type {ContainerProgram, ContainerPrograms} from '../../source/simulator/model/machines/program.ts';
import {outputOf} from '../../source/simulator/shell/output.ts';
import {waitFor} from '../../source/simulator/shell/wait.ts';

/** The programs of a simulated container, with a fake in place of the interactive shell and of psql. */
export const withFakeShell: ContainerPrograms = name => {
  const program = containerProgram(name);
  if (program === undefined) return undefined;
  return (process, place) =>
    ([shellScript, psqlSessionScript].includes(process.argv[2] ?? '') ? fakeShell : program)(process, place);
};

/**
 * Has the prompt `[CONTAINER] $ `, echoes each line, and ends at Ctrl-D. Its commands are `echo WORDS`, `printenv NAME`, `size`, `sleep SECONDS`,
 * `exit STATUS`, and `count`, which counts the bytes up to Ctrl-D.
 */
const fakeShell: ContainerProgram = async (process, {world, container}) => {
  const {stdin, signal, terminal, environment} = process;
  const {out} = outputOf(process);
  const prompt = `[${container}] $ `;
  const decoder = new StringDecoder();
  let line = '';
  let isCounting = false;
  signal.addEventListener('abort', () => stdin.destroy());
  await out(prompt);
  try {
    for await (const chunk of stdin) {
      for (const key of decoder.write(chunk)) {
        if (key === '\x04' && !isCounting) return 0;
        if (key === '\x04' || key === '\x03') {
          await out(`${isCounting ? Buffer.byteLength(line) : '^C'}\n${prompt}`);
          [line, isCounting] = ['', false];
        } else if (key !== '\r' || isCounting) {
          line += key;
        } else {
          const [name, ...words] = line.split(' ');
          await out(`${line}\n`);
          [line, isCounting] = ['', name === 'count'];
          if (name === 'exit') return Number(words[0] ?? 0);
          if (name === 'sleep') await waitFor(world, Number(words[0]) * 1000, signal);
          if (name === 'echo') await out(`${words.join(' ')}\n`);
          if (name === 'printenv') await out(`${environment[words[0] ?? ''] ?? 'unset'}\n`);
          if (name === 'size') await out(`${terminal?.rows} ${terminal?.columns}\n`);
          if (!isCounting) await out(prompt);
        }
      }
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  return 0;
};
