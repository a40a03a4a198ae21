import {formatPlaces, isRestorable} from '../../cluster/readings/backups/backup-list.ts';
import {latest} from '../../cluster/sample.ts';
import {frameworks} from '../../connect/frameworks.ts';
import {explainedCodes} from '../../explanations/explained-codes.ts';
import {duration} from '../../text/duration.ts';
import {typedWord} from '../../text/quoting.ts';
import {size} from '../../text/size.ts';
import type {ConsoleState} from '../store.ts';

/** A question for the missing argument of a command. Each choice is text for the command line, and a note. The user may type any other answer. */
export type ArgumentQuestion = {
  title: string;
  choices: readonly (readonly [answer: string, note?: string])[];
  /** The answer, if there is no need to ask. */
  known?: string | undefined;
  /** A typed answer is one word, also with blanks. */
  isText?: true;
};

type QuestionInput = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now'>;

/** The newest major version for which pgaf builds an image. */
const newestMajor = 17;

/** The question for a placeholder of a task. */
export function questionFor(placeholder: string, {snapshot, assessment, now}: QuestionInput): ArgumentQuestion {
  const day = new Date(now).toISOString().slice(0, 10);
  const nodes = assessment.nodes.map(({name, host}) => [typedWord(name), host ?? ''] as const);
  switch (placeholder) {
    case 'NODE':
      return {title: 'Which node?', choices: nodes};
    case 'NAME':
      return {title: 'Which node?', choices: [...nodes, ['monitor']]};
    case 'BACKUP':
      return {title: 'Which backup?', choices: [['latest', 'the newest one'], ...backupChoices({snapshot, now})]};
    case 'FRAMEWORK':
      return {title: 'What is the application written with?', choices: frameworks.map(({name}) => [name])};
    case 'CODE': {
      const shown = new Set<string>(assessment.findings.map(({code}) => code));
      const codes = explainedCodes().toSorted(
        (one, other) => Number(shown.has(other.code)) - Number(shown.has(one.code)),
      );
      return {title: 'Which code? Or paste an error message', choices: codes.map(({code, name}) => [code, name])};
    }
    case 'FILE':
      return {title: 'Into which new file?', choices: [[`incident-${day}.md`]]};
    case 'BUNDLE':
      return {title: 'Into which new file?', choices: [[`support-${day}.tar.gz`]]};
    case 'TIME':
      return {title: `To which time? Such as "${day} 03:00"`, choices: ['10m', '1h'].map(age => [age, `${age} ago`])};
    case 'VERSION': {
      const versions = snapshot.hosts.flatMap(
        ({nodeSetup}) => latest(nodeSetup)?.value.server?.software?.version ?? [],
      );
      const isNewest = versions.some(version => version >= newestMajor * 10_000);
      return {title: 'To which major version?', choices: isNewest ? [] : [[`${newestMajor}`]]};
    }
    case 'SOURCE':
      return {title: 'Which password? Or type a file that has it', choices: [['new', 'pgaf chooses one']]};
    case 'DUMP':
      return {
        title: 'Which dump file? Or postgresql://USER@HOST/DATABASE',
        choices: [[typedWord(`${snapshot.cluster.name}.dump`)]],
      };
    case 'CLUSTER':
      return {title: 'Which cluster?', choices: [[typedWord(snapshot.cluster.name)]]};
    case 'PRIORITY':
      return {
        title: 'Which priority?',
        choices: [
          ['50', 'the default'],
          ['100', 'promoted first'],
          ['0', 'never promoted'],
        ],
      };
    case 'COUNT':
      return {title: 'How many standbys?', choices: nodes.slice(1).map((_, count) => [`${count}`])};
    case 'MINUTES':
      return {title: 'Idle for how many minutes?', choices: [['10'], ['60']]};
    case 'DURATION':
      return {title: 'For how long? At most 24h', choices: [['30m'], ['2h'], ['8h']]};
    case 'PROGRAM':
      return {title: 'Which program?', choices: [['df -h'], ['pg_autoctl show state']]};
    default:
      return placeholder.includes('|')
        ? {title: 'Which value?', choices: placeholder.split('|').map(word => [word])}
        : {title: `Type ${placeholder}`, choices: []};
  }
}

function backupChoices({snapshot, now}: Omit<QuestionInput, 'assessment'>): ArgumentQuestion['choices'] {
  return (snapshot.localBackups?.list ?? [])
    .filter(isRestorable)
    .map(({name, takenAt, bytes, places = []}) => [
      typedWord(name),
      `${duration((now - takenAt) / 1000)} ago, ${size(bytes)}, on ${formatPlaces(places)}`,
    ]);
}
