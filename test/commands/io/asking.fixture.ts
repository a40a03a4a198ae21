import {askOnTerminal} from '../../../source/commands/io/ask-on-terminal.ts';

// The test of ask-on-terminal.ts runs this program in a terminal.
const answer = await askOnTerminal().password('ubuntu', 'vm1', false);
process.stdout.write(`answered ${answer?.length ?? 0} characters\n`);
