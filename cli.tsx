import {main} from './source/commands/main.ts';

process.exitCode = await main(process.argv.slice(2), new URL('cli.js', import.meta.url));
