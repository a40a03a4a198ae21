import {readFileSync} from 'node:fs';
import {registerHooks} from 'node:module';
import {transformSync} from 'esbuild';

// Node strips types itself, but does not know JSX.
registerHooks({
  load(url, context, nextLoad) {
    const file = new URL(url);
    if (!file.pathname.endsWith('.tsx')) return nextLoad(url, context);
    const options = {loader: 'tsx', jsx: 'automatic', sourcefile: url, sourcemap: 'inline'} as const;
    return {format: 'module', source: transformSync(readFileSync(file, 'utf8'), options).code, shortCircuit: true};
  },
});
