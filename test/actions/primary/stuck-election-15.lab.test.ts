import {endsStuckElections} from './stuck-elections.ts';

endsStuckElections('bookworm');
