import {writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {codeTopics, explainedCodes} from '../source/cluster/codes/codes.ts';
import {errorTexts} from '../source/cluster/codes/error-texts.ts';
import type {ExplainedCode} from '../source/cluster/codes/explained-code.ts';
import {symptoms} from '../source/cluster/codes/topics.ts';
import {isRepairedByKey} from '../test/advice/key-repairs.ts';
import {median} from '../test/bench/statistics.ts';
import {firstAnswers} from '../test/cluster/verdict/first-answers.ts';
import {readResults} from '../test/lab/truth/results.ts';

/** Writes docs/findings.md: `npm run generate`. A test fails when it is not current. */
export const findingsPage = fileURLToPath(new URL('../docs/findings.md', import.meta.url));

export function findingsText(): string {
  const topics = codeTopics.flatMap(({title, codes}) => [`## ${title}`, ...codes.map(section)]);
  return `${[title, index(), byMessage(), introduction, ...topics, delays(), onRealCluster()].join('\n\n')}\n`;
}

const title = `<!-- Written by scripts/findings-page.ts from source/cluster/findings/ and source/cluster/codes/. Do not edit it here. -->

# Findings

Look up a code with \`pgaf explain R05\`, or find it here by what you see. [The verdict](#the-verdict) is the first line of the
console. The end of the page says [how soon it is right](#how-soon-the-verdict-is-right).`;

function link({code, name}: ExplainedCode): string {
  const anchor = `${code} ${name}`
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
  return `[${name}](#${anchor})`;
}

function byMessage(): string {
  const rows = explainedCodes.flatMap(code => {
    const messages = errorTexts.filter(each => each.code === code.code).map(({message}) => `\`${message}\``);
    return messages.length === 0 ? [] : `| ${messages.join(', ')} | ${link(code)} |`;
  });
  const lead = '`pgaf explain TEXT` finds a pasted line, or a part of it.';
  return ['## By error message', '', lead, '', '| message | what it can be |', '|---|---|', ...rows].join('\n');
}

function index(): string {
  const rows = Object.entries(symptoms).map(([key, symptom]) => {
    const causes = explainedCodes.filter(code => code.symptoms.some(each => each === key));
    return `| ${symptom} | ${causes.map(link).join('; ')} |`;
  });
  return ['## By symptom', '', '| what you see | what it can be |', '|---|---|', ...rows].join('\n');
}

const introduction = `## The verdict

The first line of the console, and of \`pgaf status\`, says [whether the application can write](troubleshooting.md#can-the-application-write).

| level | meaning | what to do |
|---|---|---|
| healthy | Writes work, and the cluster survives the loss of any one node. The verdict names a VM whose loss it would not survive. | nothing |
| degraded | Writes work. Something reduces the safety: the line says what, and which loss would stop writes. With \`writes ?\`, some writes fail or wait. | follow the first finding, today |
| changing | A change is under way, such as a switchover or a failover. The line says since when, and what it waits for. | wait |
| blocked | The primary runs, and commits wait, because no standby acknowledges them. | follow the first finding, now |
| down | No node accepts writes, or two do. Or the primary refuses the application, or keeps it waiting for a lock. | follow the first finding, now |
| unknown | pgaf cannot see enough to say whether writes work. The cluster may be healthy. | repair what pgaf cannot reach |

\`!!\` marks a finding that stops writes or soon will, \`!\` one that needs work, \`·\` one that is good to know.

## How to read the codes

Each finding ends with a code, and so do many checks of actions. \`:explain R05\` in the console and \`pgaf explain R05\` in a shell
show the same text as this page, without a configuration file. In \`pgaf status --json\` it is the field \`code\`.

- Type \`:container start NODE\` in the console, with the real name in place of NODE. In a shell, type \`pgaf container start NODE\`.
- **\`!\` repairs it** marks the codes that this key and \`pgaf repair\` repair, where the finding names a command or an action.
- CONTAINER is the name of the container on its host, and MONITOR that of the monitor, usually \`pg_monitor\`.
- The replication quorum is the group of standbys that acknowledge commits. An election needs a report from each of them.`;

/** How soon the verdict is correct after a fault, measured in the simulated cluster. */
function delays(): string {
  const rows = firstAnswers().map(({fault, seconds, level}) => `| ${fault} | ${seconds} s | ${level} |`);
  return `## How soon the verdict is right

The table shows how long after a fault the verdict says correctly whether writes work. \`npm run generate\` measures this
once a second in the simulated cluster, with the delays of SSH.

| fault | correct after | verdict after 10 s |
|---|---|---|
${rows.join('\n')}`;
}

/** How soon the verdict is correct after a fault, measured on the lab. */
function onRealCluster(): string {
  const results = readResults();
  const row = (what: string, field: 'wrong' | 'shownAfter' | 'clearedAfter') => {
    const seconds = results.map(each => each[field] ?? Number.POSITIVE_INFINITY);
    return `| ${what} | ${median(seconds)} s | ${Math.max(...seconds)} s |`;
  };
  return `### On a real cluster

\`npm run lab -- truth\` makes [${results.length} faults](../test/lab/truth/measured.json) on the [lab](development.md#the-lab), here on two cores
and with shorter timeouts of the monitor. An application writes five rows a second beside \`pgaf status --watch\`.

| | median | worst |
|---|--:|--:|
${row('the verdict contradicts the application, from the fault to the end of the repair', 'wrong')}
${row('until the first finding names the cause', 'shownAfter')}
${row('the finding stays after the repair', 'clearedAfter')}`;
}

function section({code, name, meaning, effect, whatToDo, avoid = []}: ExplainedCode): string {
  const steps = [...whatToDo, ...avoid].map(step => `- ${step}`).join('\n');
  const key = isRepairedByKey(code) ? ' **`!` repairs it.**' : '';
  return `### ${code}: ${name}\n\n${meaning}${key}\n\nWrites and data: ${effect}\n\n${steps}`;
}

export function writeFindingsPage(): void {
  writeFileSync(findingsPage, findingsText());
}

if (process.argv[1] === fileURLToPath(import.meta.url)) writeFindingsPage();
