import * as z from 'zod';
import {withoutNeedlessQuotes} from '../../config/parsing/needless-quotes.ts';
import {parseYaml} from '../../config/parsing/parse-yaml.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {commands} from '../model/command.ts';

const seconds = z
  .string()
  .regex(/^\d+(\.\d+)?(s|min)$/, 'a time such as 20s or 3min')
  .transform(text => Number.parseFloat(text) * (text.endsWith('min') ? 60 : 1));

const line = z
  .string()
  .refine(text => commands.some(command => command.name === text.trim().split(/\s+/)[0]), 'no such command');

const schema = z.strictObject({
  name: z.string().regex(/^[a-z0-9-]+$/, 'lower case letters, digits and dashes'),
  title: z.string(),
  /** The introduction for the user. It must not give the answer away. */
  story: z.string().optional(),
  /** `settled`: the cluster has run for a day (the default). `empty`: the machines have Docker and nothing else. */
  begin: z.enum(['settled', 'empty']).optional(),
  /** The transactions per second that the simulated application writes. */
  load: z.number().min(0).optional(),
  steps: z.array(
    z.strictObject({
      at: seconds,
      do: line,
      /** Repeats the step at this interval in seconds. `times` limits the number of runs. */
      every: seconds.refine(every => every >= 0.1, 'at least 0.1s').optional(),
      times: z.number().int().min(1).optional(),
    }),
  ),
  /** For a drill: the codes of the findings that name the cause, and the steps of the best repair, in order. */
  answer: z
    .strictObject({
      findings: z.array(z.string()),
      repair: z.array(z.strictObject({after: seconds, do: line})),
    })
    .optional(),
});

/** A list of timed steps to run on the simulated cluster. Times are seconds from the start of the scenario. */
export type Scenario = z.infer<typeof schema>;

const fixes = {
  mistake: 'correct the file; config/scenario.example.yaml is one that works',
  empty: 'start from config/scenario.example.yaml',
};

/** Parses a scenario file that a user has written. A problem names the mistake and its place in the file. */
export function parseScenario(text: string, file: string): Outcome<Scenario> {
  const yaml = parseYaml(text, file, fixes);
  if (!yaml.ok) return yaml;
  const {value} = yaml.value;
  const strict = schema.safeParse(value);
  const result = strict.success ? strict : schema.safeParse(withoutNeedlessQuotes(value, strict.error.issues));
  if (result.success) return good(result.data);
  const [first] = result.error.issues;
  const where = first?.path.join('.') ?? '';
  return bad('configuration', `${file}: ${where === '' ? '' : `${where}: `}${first?.message ?? 'not a scenario'}`, {
    remedy: 'a name, a title, and steps, each with "at" and "do"',
  });
}
