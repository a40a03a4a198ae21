import {askOnTerminal} from '../../../source/commands/io/ask-on-terminal.ts';

// Run in a terminal by the test of ask-on-terminal.ts.
const answer = await askOnTerminal().password('ubuntu', 'vm1', false);
process.stdout.write(`answered ${answer?.length ?? 0} characters\n`);
