import {writeTables} from '../../../scripts/readme-tables.ts';
import {openLab} from '../lab.ts';
import {builtProgram} from '../program/built-program.ts';
import {measure, type VerdictMeasurement} from './measure.ts';
import {keepResults, resultTable} from './results.ts';
import {troublesNamed} from './troubles.ts';

/** `npm run lab -- truth`: prints the table, and puts its rows into docs/findings.md. `say` receives pgaf's reports during each failure. */
export async function runTruth(name: string, words: readonly string[], say: (line: string) => void): Promise<void> {
  const chosen = troublesNamed(words);
  const lab = openLab(name);
  const program = await builtProgram(say);
  const measured: VerdictMeasurement[] = [];
  for (const trouble of chosen) {
    say(trouble.name);
    try {
      const result = await measure(lab, trouble, program);
      measured.push(result);
      // Each result is saved at once, because the run may be interrupted.
      keepResults([result]);
      for (const line of result.story) say(`  ${line}`);
      say(
        `  wrong ${result.wrong} s, shown after ${result.shownAfter} s, gone ${result.clearedAfter} s after the repair`,
      );
    } catch (error) {
      say(`  not measured: ${error instanceof Error ? error.message : String(error)}`);
      await lab.rebuild();
    }
  }
  await lab.restore();
  writeTables();
  console.log(resultTable(measured));
}
