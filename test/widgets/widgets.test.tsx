import * as fc from 'fast-check';
import {createRef, type ReactNode, useState} from 'react';
import {describe, expect, test} from 'vitest';
import type {Column} from '../../source/terminal/columns.ts';
import {createStyle} from '../../source/terminal/style.ts';
import {displayWidth} from '../../source/terminal/width.ts';
import {AppearanceContext} from '../../source/widgets/appearance.ts';
import {Area, Stack, Tail} from '../../source/widgets/area.tsx';
import {Dialog} from '../../source/widgets/dialog.tsx';
import {KeyBar} from '../../source/widgets/key-bar.tsx';
import {Label, Line} from '../../source/widgets/label.tsx';
import {Hanging, Paragraph, Section, WrappedLines} from '../../source/widgets/paragraph.tsx';
import {type ScrollPosition, ScrollView} from '../../source/widgets/scroll-view.tsx';
import {Sparkline} from '../../source/widgets/sparkline.tsx';
import {type KeyAtRow, rowsAround, Table} from '../../source/widgets/table.tsx';
import {TextField} from '../../source/widgets/text-field.tsx';
import {TextTable} from '../../source/widgets/text-table.tsx';
import {runsOf} from '../effort.ts';
import {mount} from '../screens/fixtures/show.tsx';
import {harmful, hostileLines} from '../text/hostile-lines.ts';

const inArea = (element: ReactNode, columns: number, rows: number) => (
  <Area columns={columns} rows={rows}>
    {element}
  </Area>
);
const drawn = (element: ReactNode, columns = 40, rows = 1) => mount(inArea(element, columns, rows)).lines();
const inAscii = (element: ReactNode) => (
  <AppearanceContext value={{style: createStyle(0, false), unicode: false}}>{element}</AppearanceContext>
);
const numbered = (count: number, word = 'row') => Array.from({length: count}, (_, index) => `${word} ${index + 1}`);

describe('Line', () => {
  test('is cut between words, also across its labels, and keeps what stands aside', () => {
    const line = (
      <Line aside="end">
        <Label tone="bold">one two</Label> three four
      </Line>
    );
    expect(drawn(line, 20)).toEqual(['one two three …  end']);
    expect(drawn(<Line cutsWords>one two three</Line>, 10)).toEqual(['one two t…']);
  });

  test('has the tones of its labels inside its own', () => {
    const line = (
      <Line tone="danger">
        a<Label tone="bold">b</Label>
      </Line>
    );
    const [text] = drawn(<AppearanceContext value={{style: createStyle(16), unicode: true}}>{line}</AppearanceContext>);
    expect(text).toBe('\u001B[31ma\u001B[1mb\u001B[22m\u001B[39m');
  });

  test('has only ASCII where the terminal has no more', () => {
    expect(drawn(inAscii(<Line>▶ データ → a long text</Line>), 14)).toEqual(['> ?????? > a ~']);
  });

  test.each(hostileLines)('cannot be harmed by %s, and neither can a label or a paragraph', (_, text) => {
    const all = (
      <>
        <Line>{text}</Line>
        <Line>
          {text}
          <Label>{text}</Label>
        </Line>
        <Paragraph limit={3}>{text}</Paragraph>
      </>
    );
    const lines = drawn(all, 40, 5);
    expect(lines).toHaveLength(5);
    for (const line of lines) {
      expect(line).not.toMatch(harmful);
      expect(displayWidth(line)).toBeLessThanOrEqual(40);
    }
  });
});

test('a paragraph wraps within its margins, and its last allowed row is cut', () => {
  const text = 'one two three four five six seven';
  expect(
    drawn(
      <Paragraph left={2} right={1} limit={2}>
        {text}
      </Paragraph>,
      16,
      3,
    ),
  ).toEqual(['  one two three', '  four five …', '']);
});

test('a text continues beside its lead, below the heading of its section', () => {
  const section = (
    <Section title="KEYS">
      <Hanging lead="q" left={1} width={3}>
        <Paragraph>go back or quit</Paragraph>
      </Hanging>
    </Section>
  );
  expect(drawn(section, 14, 3)).toEqual([' KEYS', ' q  go back or', '    quit']);
});

test('an area hides what is below it, and a stack narrows its children', () => {
  expect(
    drawn(
      <Stack left={2} right={2}>
        <Paragraph>aa bb cc dd ee</Paragraph>
      </Stack>,
      9,
      2,
    ),
  ).toEqual(['  aa bb', '  cc dd']);
});

test('a tail shows the end of what is too long, and fills up what is too short', () => {
  const tail = (count: number) => (
    <>
      <Line>title</Line>
      <Tail after={<WrappedLines lines={numbered(9, 'later')} />}>
        <WrappedLines lines={numbered(count)} />
      </Tail>
    </>
  );
  expect(drawn(tail(9), 20, 3)).toEqual(['title', 'row 8', 'row 9']);
  expect(drawn(tail(1), 20, 3)).toEqual(['title', 'row 1', 'later 1']);
});

describe('Table', () => {
  const columns: readonly Column<string>[] = [
    {header: 'NAME', gap: 0, width: 5, cell: text => ({text})},
    {header: 'SIZE', gap: 2, width: 6, align: 'right', cell: ({length}) => ({text: `${length} B `})},
  ];
  const props = {columns, rows: ['one', 'seventeen'], keyOf: (row: string) => row};

  test('aligns its cells, cuts them, and marks the selected row', () => {
    expect(drawn(<Table {...props} selected="one" />, 40, 3)).toEqual([
      ' NAME     SIZE',
      '▶one      3 B',
      ' seve…    9 B',
    ]);
  });

  test('ends at the edge of the window', () => {
    expect(drawn(<Table {...props} />, 4, 2)).toEqual([' NA…', ' one']);
  });

  test('finds the item in a row of the window', () => {
    const ref = createRef<KeyAtRow>();
    drawn(
      <Stack top={2}>
        <Table {...props} ref={ref} />
      </Stack>,
      40,
      6,
    );
    expect([2, 3, 4, 5].map(row => ref.current?.(row, 5))).toEqual([undefined, 'one', 'seventeen', undefined]);
    expect(ref.current?.(3, 40)).toBeUndefined();
  });

  test('shows the rows around the selected one', () => {
    expect(rowsAround(numbered(9), 4, 3)).toEqual({
      shown: ['row 4', 'row 5', 'row 6'],
      hidden: ['3 more above', '3 more below'],
    });
    expect(rowsAround(numbered(9), 8, 3).hidden).toEqual(['6 more above']);
  });
});

test('a table of words wraps its widest column', () => {
  const table = <TextTable header={['NODE', 'SAYS']} rows={[[{text: 'one'}, {text: 'accepts no writes'}]]} />;
  expect(drawn(table, 17, 3)).toEqual(['NODE  SAYS', 'one   accepts no', '      writes']);
});

function Scrolling({scroll, above, places}: {scroll: number; above: number; places: ScrollPosition[]}) {
  const [place, setPlace] = useState<ScrollPosition>({scroll});
  const onPlace = (next: ScrollPosition) => {
    places.push(next);
    setPlace(next);
  };
  return inArea(
    <ScrollView title="Title" place={place} onPlace={onPlace}>
      <WrappedLines lines={numbered(above, 'above')} />
      <WrappedLines lines={numbered(6)} />
    </ScrollView>,
    24,
    4,
  );
}

describe('ScrollView', () => {
  test('counts the rows below, and keeps its top row when a part above grows', async () => {
    const view = mount(<Scrolling scroll={3} above={2} places={[]} />);
    await view.shows(/^ Title {5}3 more below\n\nrow 2\nrow 3$/);
    const places: ScrollPosition[] = [];
    view.rerender(<Scrolling scroll={3} above={7} places={places} />);
    await expect.poll(() => places.at(-1)?.scroll).toBe(8);
    expect(view.lines().slice(2)).toEqual(['row 2', 'row 3']);
  });

  test('stops at its end, and says where that is', async () => {
    const places: ScrollPosition[] = [];
    await mount(<Scrolling scroll={999} above={2} places={places} />).shows(/^ Title\n\nrow 5\nrow 6$/);
    expect(places.map(({scroll}) => scroll)).toEqual([6]);
  });
});

describe('Sparkline', () => {
  test('scales to the largest value, the newest at the right', () => {
    expect(drawn(<Sparkline values={[0, 1, 4, 8]} columns={6} />)).toEqual(['  ▁▂▅█']);
    expect(drawn(<Sparkline values={[8, 0, 1, 4]} columns={3} />)).toEqual(['▁▃█']);
  });

  test('leaves what is not known blank, and keeps noise below the ceiling low', () => {
    expect(drawn(<Sparkline values={[0, null, 3]} columns={3} />)).toEqual(['▁ █']);
    expect(drawn(<Sparkline values={[0, 1, 2]} columns={3} ceiling={1000} />)).toEqual(['▁▂▂']);
  });

  test('has a form in ASCII', () => {
    expect(drawn(inAscii(<Sparkline values={[0, 4, 8]} columns={3} />))).toEqual(['_=#']);
  });
});

test('a key bar drops whole keys, those with the least weight first', () => {
  const hints = [
    {key: 'enter', label: 'node'},
    {key: 'l', label: 'logs'},
    {key: 'S', label: 'switchover', disabled: true},
    {key: '?', label: 'help', weight: 1},
  ];
  expect([80, 30, 8, 3].flatMap(columns => drawn(<KeyBar hints={hints} />, columns))).toEqual([
    ...['enter node  l logs  S switchover  ? help', 'enter node  l logs  ? help', '? help', ''],
  ]);
});

test('a text field keeps the end of what is typed in sight, and its help while there is space', () => {
  const field = (value: string) => <TextField prompt={[{text: 'find: '}]} value={value} help="a word" />;
  expect(drawn(field('ab'), 20)).toEqual(['find: ab      a word']);
  expect(drawn(field('abcdefghijklmnopqrstuvwxyz'), 20)).toEqual(['find: opqrstuvwxyz']);
});

describe('Dialog', () => {
  const over = (title: string, columns: number) => (
    <>
      <WrappedLines lines={Array.from({length: 7}, () => '#'.repeat(columns))} />
      <Dialog title={title} keys="y yes" columns={14} rows={2}>
        <Line>to pg_node2</Line>
      </Dialog>
    </>
  );

  test('stands a little above the middle, and covers what is behind it', () => {
    expect(drawn(inAscii(over('Promote', 22)), 22, 7).slice(0, 6)).toEqual([
      '######################',
      '  +- Promote ------+',
      '  | to pg_node2    |',
      '  |                |',
      '  +- y yes --------+',
      '######################',
    ]);
  });

  test('stays inside the window, whatever its title is', async () => {
    await fc.assert(
      fc.property(
        fc.string({unit: 'grapheme-ascii', maxLength: 40}),
        fc.integer({min: 8, max: 60}),
        (title, columns) => {
          for (const row of drawn(over(title, columns), columns, 7))
            expect(displayWidth(row)).toBeLessThanOrEqual(columns);
        },
      ),
      {numRuns: runsOf(30)},
    );
  });
});
