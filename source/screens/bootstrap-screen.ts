import type {ClusterIdentity} from '../cluster/snapshot.ts';
import {bootstrapConfirmation, isDone} from '../console/bootstrap/bootstrap-keys.ts';
import {
  type BootstrapPage,
  type BootstrapProgress,
  type BootstrapQuestion,
  refusalOf,
} from '../console/bootstrap/bootstrap-state.ts';
import type {ConsoleState} from '../console/store.ts';
import type {Tone} from '../terminal/style.ts';
import {fewNames} from '../text/words.ts';
import type {KeyHint} from '../widgets/key-bar.ts';
import {stopwatchText} from './measures.ts';
import {nodeTableHeight, nodeTableRows} from './node-table.ts';
import {blankRow, painted, paragraph, type Row} from './row.ts';

/** Rows of the window that are not the screen's: header, notice and footer. */
const chromeRows = 5;
const leastColumns = 60;

/** The forms of the plan, from the richest to the leanest. What would happen, what is wrong and how to answer always show. */
const forms = [
  {blanks: true, matrix: 'full'},
  {blanks: true, matrix: 'short'},
  {blanks: false, matrix: 'short'},
  // The steps as one paragraph, below what is wrong.
  {blanks: false, matrix: undefined},
] as const;

/** Creating a cluster: the look at its hosts, the plan with its question, then how far it is. At most `height` rows. */
export function bootstrapRows(state: ConsoleState, columns: number, height: number): readonly Row[] {
  const {bootstrap} = state;
  if (bootstrap === undefined) return [];
  if (bootstrap.phase === 'plan') return questionRows(bootstrap, state, columns, height);
  if (bootstrap.phase !== 'looking') return progressRows(bootstrap, state, columns, height);
  const words = `Checking ${fewNames(bootstrap.hosts)}: SSH, Docker, ports, disks, memory, clocks and network`;
  return paragraph(words, columns - 1, ' ', height).map(text => [painted(text, 'dim')]);
}

/** Whether everything that has to be read before confirming fits a window of this size. */
export function bootstrapFits(columns: number, rows: number, page: BootstrapPage): boolean {
  return columns >= leastColumns && forms.some(form => pageRows(page, columns, form).length + 2 <= rows - chromeRows);
}

export function bootstrapHints({bootstrap}: Pick<ConsoleState, 'bootstrap'>): readonly KeyHint[] {
  switch (bootstrap?.phase) {
    case 'plan':
      return [
        {key: 'esc', label: 'leave: nothing was started'},
        {key: 'tab', label: 'files and commands'},
      ];
    case 'running':
      return [
        {key: 'esc', label: 'leave it running'},
        {key: 'tab', label: 'all lines'},
      ];
    case 'ended':
      return [
        ...(isDone(bootstrap) ? [{key: 'c', label: 'how to connect'}] : []),
        {key: 'esc', label: 'back'},
        {key: 'tab', label: 'all lines'},
      ];
    default:
      return [{key: 'esc', label: 'back'}];
  }
}

function questionRows(
  question: BootstrapQuestion,
  {snapshot}: ConsoleState,
  columns: number,
  height: number,
): readonly Row[] {
  const refusal = refusalOf(question, snapshot);
  const answer =
    refusal === undefined
      ? [promptRow(question, snapshot.cluster)]
      : paragraph(refusal, columns - 1, ' ').map((text): Row => [painted(text, 'bold')]);
  const fitting = forms
    .map(form => [...pageRows(question, columns, form), ...(form.blanks ? [blankRow] : []), ...answer])
    .find(rows => rows.length <= height);
  if (fitting !== undefined && (refusal !== undefined || columns >= leastColumns)) return fitting;
  if (refusal !== undefined) {
    const rows = pageRows(question, columns, forms[2]).slice(0, Math.max(0, height - answer.length - 1));
    return [...rows, [painted(' … tab shows all of it', 'dim')], ...answer].slice(-height);
  }
  const words =
    'This window is too small to show the whole plan, and nothing can be confirmed here: make it larger, or run `pgaf bootstrap`.';
  return paragraph(words, columns - 1, ' ', height).map(text => [painted(text, 'warning')]);
}

function pageRows(page: BootstrapPage, columns: number, {blanks, matrix}: (typeof forms)[number]): readonly Row[] {
  const gap = blanks ? [blankRow] : [];
  const steps =
    matrix === undefined
      ? listed(' ', page.sentences.join(' '), columns)
      : page.sentences.flatMap((sentence, index) => listed(`${String(index + 1).padStart(3)}. `, sentence, columns));
  return [
    ...(matrix === undefined ? [] : page.matrix[matrix]).map((line): Row => [{text: ` ${line}`}]),
    ...page.wrong.flatMap(line => wrongRows(line, columns)),
    ...gap,
    ...steps,
    ...page.later.flatMap(sentence => listed('  -  ', sentence, columns)),
  ];
}

/** What is wrong is coloured by its mark; what to do about it stands below. */
function wrongRows(line: string, columns: number): readonly Row[] {
  const tones: readonly Tone[] = line.startsWith('✖') ? ['danger'] : line.startsWith('!') ? ['warning'] : [];
  const indent = line.startsWith(' ') ? '   ' : ' ';
  return paragraph(line.trim(), columns - 1, indent).map(text => [painted(text, ...tones)]);
}

function listed(mark: string, sentence: string, columns: number): readonly Row[] {
  return paragraph(sentence, columns - mark.length - 1).map(
    (text, index): Row => [painted(index === 0 ? mark : ' '.repeat(mark.length), 'dim'), {text}],
  );
}

function promptRow({typed, armed}: BootstrapQuestion, cluster: ClusterIdentity): Row {
  const expected = bootstrapConfirmation(cluster);
  const isWrong = !expected.startsWith(typed);
  const note = isWrong ? '  does not match' : typed === '' && !armed ? '  (read it first)' : '';
  return [
    {text: ' Type '},
    painted(expected, 'bold'),
    {text: ' and press enter to start it: '},
    painted(typed, isWrong ? 'warning' : 'bold'),
    painted(' ', 'inverse'),
    painted(note, isWrong ? 'warning' : 'dim'),
  ];
}

/** The nodes as they appear, then the newest lines. */
function progressRows(
  {startedAt, endedAt, lines, outcome}: BootstrapProgress,
  state: ConsoleState,
  columns: number,
  height: number,
): readonly Row[] {
  const elapsed = stopwatchText((endedAt ?? state.now) - startedAt);
  const title: Row =
    outcome === undefined
      ? [painted(' Bootstrap running', 'bold'), {text: `  ${elapsed}`}]
      : [
          painted(outcome.ok ? ' ✔ done' : ' ✖ failed', 'bold', outcome.ok ? 'ok' : 'danger'),
          {text: ` after ${elapsed}`},
        ];
  const words =
    outcome === undefined
      ? []
      : outcome.ok
        ? outcome.value.split('\n')
        : [outcome.problem.message, ...(outcome.problem.remedy === undefined ? [] : [outcome.problem.remedy])];
  const table = nodeTableRows(state, columns, Math.min(nodeTableHeight(state), Math.max(2, Math.floor(height / 2))));
  const above: readonly Row[] = [
    title,
    ...words.flatMap(line => paragraph(line, columns - 1, ' ', 4)).map((text): Row => [{text}]),
    blankRow,
    ...table,
    blankRow,
  ];
  const room = Math.max(1, height - above.length);
  const newest = lines.slice(-room).flatMap(line => {
    const [time = ''] = /^ *[\d.]+ s +(?:│ )?/.exec(line) ?? [];
    return listed(time, line.slice(time.length), columns);
  });
  return [...above, ...newest.slice(-room)].slice(0, height);
}
